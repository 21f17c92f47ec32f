/** Renewal and expiry of TLS files. */

import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { TlsFiles } from '../../../src/cli/flags/tls-files';
import { PROTO_FILE } from '../../../src/io/bundled-proto';
import { RespClient } from '../../../src/server/client/resp-client';
import { Metrics } from '../../../src/server/metrics/metrics';
import { Dialer } from '../../../src/server/net/dialer';
import { CA, NODE_TLS, SERVER_ONLY_TLS, UNTRUSTED_TLS } from '../../support/certificates';
import { freePort } from '../../support/free-port';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';

const DAY_MS = 86_400_000;
const EXPIRY = Date.parse(new X509Certificate(NODE_TLS.cert).validTo);
const directory = mkdtempSync(join(tmpdir(), 'ringsim-tls-'));
const [tlsCert, tlsKey, tlsCa] = ['cert', 'key', 'ca'].map((name) => join(directory, name));
let files: TlsFiles;
let logged: string[];
let hangUp: () => void;

function write(pems: Partial<typeof NODE_TLS>): void {
  for (const [name, pem] of Object.entries(pems)) writeFileSync(join(directory, name), pem);
}

beforeEach(() => {
  jest.useFakeTimers({ now: EXPIRY - 1000 * DAY_MS, doNotFake: ['nextTick', 'setImmediate'] });
  write(NODE_TLS);
  logged = [];
  files = new TlsFiles({ tlsCert, tlsKey, tlsCa }, 'node');
  const on = jest.spyOn(process, 'on').mockReturnValue(process);
  files.watch((event, text) => logged.push(`${event} ${text}`));
  hangUp = on.mock.calls.find(([signal]) => signal === 'SIGHUP')![1];
  on.mockRestore();
});

afterEach(() => {
  jest.useRealTimers();
  jest.restoreAllMocks();
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

const otherKey = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' });

test.each([
  [{ cert: SERVER_ONLY_TLS.cert }, 'the key does not match'],
  [{ key: Buffer.from(otherKey) }, 'the key does not match'],
  [{ key: NODE_TLS.key.subarray(0, 100) }, 'cannot be used'],
  [{ cert: Buffer.alloc(0) }, 'does not contain a PEM'],
  [{ ca: Buffer.concat([CA, CA.subarray(0, 200)]) }, 'incomplete or damaged'],
  [{ ca: NODE_TLS.key }, 'contains no certificate'],
  [UNTRUSTED_TLS, 'not signed by a CA in --tls-ca'],
])('bad renewal %# is logged once and ignored until it is complete', (pems, problem) => {
  write(pems);
  jest.advanceTimersByTime(30_000);
  expect(logged).toEqual([expect.stringMatching(`^tlsReloadFailed .*${problem}`)]);
  expect(files.certificates).toEqual(NODE_TLS);
  write(SERVER_ONLY_TLS);
  jest.advanceTimersByTime(30_000);
  expect(logged.slice(1)).toEqual([expect.stringMatching(/^tlsReloaded/)]);
  expect(files.certificates).toEqual(SERVER_ONLY_TLS);
});

test('a renewed certificate is loaded once it is valid', () => {
  jest.setSystemTime(Date.parse(new X509Certificate(SERVER_ONLY_TLS.cert).validFrom) - 15_000);
  write(SERVER_ONLY_TLS);
  jest.advanceTimersByTime(10_000);
  expect(logged).toEqual([expect.stringContaining('not valid until')]);
  jest.advanceTimersByTime(10_000);
  expect(files.certificates).toEqual(SERVER_ONLY_TLS);
});

test('the log warns daily before expiry, and at expiry', () => {
  const eventsAt = (unixMs: number) => {
    jest.setSystemTime(unixMs);
    jest.advanceTimersByTime(20_000);
    return logged.splice(0).filter((line) => line.includes('--tls-cert'));
  };
  const expiring = [
    'tlsExpiring warning: the certificate in --tls-cert expires at 2126-11-29T12:37:43Z; renew it',
  ];
  expect(eventsAt(EXPIRY - 31 * DAY_MS)).toEqual([]);
  expect(eventsAt(EXPIRY - 29.5 * DAY_MS)).toEqual(expiring);
  expect(eventsAt(EXPIRY - 29.2 * DAY_MS)).toEqual([]);
  expect(eventsAt(EXPIRY - 60_000)).toEqual(expiring);
  expect(files.healthProblem()).toBeUndefined();
  expect(eventsAt(EXPIRY)).toEqual([expect.stringMatching(/^tlsExpired/)]);
});

test("the CA's expiry is that of the issuer, not of others in the bundle", () => {
  write({ ca: Buffer.concat([SERVER_ONLY_TLS.ca, CA]) });
  hangUp();
  expect(logged).toEqual([expect.stringMatching(/^tlsReloaded/)]);
  expect(Object.fromEntries(files.expiries())).toEqual({ cert: EXPIRY, ca: EXPIRY });
});

test('after SIGHUP, new connections of a node use the renewed files, and old ones stay', async () => {
  jest.useRealTimers();
  const nodes = new RealNodes();
  const { certificates } = files;
  const grpc = { port: await freePort(), protoFile: PROTO_FILE };
  const createMetrics = () => new Metrics();
  const node = await nodes.start(1, { certificates, tlsFiles: files, grpc, createMetrics });
  const address = { host: LOOPBACK, port: nodes.ports[0]! };
  const dialer = new Dialer(certificates);
  try {
    const old = await RespClient.connect(address, { ca: CA });
    expect(await node.metrics()).toContain(`_timestamp_seconds{file="cert"} ${EXPIRY / 1000}\n`);
    const now = jest.spyOn(Date, 'now').mockReturnValue(EXPIRY + 1);
    expect(node.healthProblem()).toBe('the TLS certificate expired at 2126-11-29T12:37:43Z');
    now.mockRestore();
    write(SERVER_ONLY_TLS);
    hangUp();
    const { ca } = SERVER_ONLY_TLS;
    for (const open of [
      () => connect({ ...address, ca }),
      () => connect({ ...address, port: grpc.port, ca, ALPNProtocols: ['h2'] }),
      () => dialer.connect(address),
    ]) {
      const socket = open();
      await once(socket, 'secureConnect');
      socket.destroy();
    }
    expect(String((await old.send('PING')).bytes)).toBe('PONG');
  } finally {
    await nodes.end();
  }
});
