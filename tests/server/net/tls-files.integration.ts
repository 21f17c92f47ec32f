/** Renewal and expiry of TLS files. */

import { execFileSync } from 'node:child_process';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import fs, { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { readPem } from '../../../src/cli/flags/credentials';
import { TlsFiles } from '../../../src/server/net/tls-files';
import { PROTO_FILE } from '../../../src/inputs/bundled-proto';
import { RespClient } from '../../../src/server/client/resp-client';
import { Metrics } from '../../../src/server/metrics/metrics';
import { Dialer } from '../../../src/server/net/dialer';
import { CA, NODE_TLS, UNTRUSTED_TLS } from '../../support/certificates';
import { freePort } from '../../support/free-port';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';

const DAY_MS = 86_400_000;
const EXPIRY = Date.parse(new X509Certificate(NODE_TLS.cert).validTo);
const directory = mkdtempSync(join(tmpdir(), 'ringsim-tls-'));
const [tlsCert, tlsKey, tlsCa] = ['cert', 'key', 'ca'].map((name) => join(directory, name));
const openssl = (words: string) =>
  execFileSync('openssl', words.split(' '), { cwd: directory, stdio: 'pipe' });
const read = (name: string) => readFileSync(join(directory, name));
openssl(
  'req -x509 -newkey ed25519 -nodes -days 40000 -subj /CN=new -addext subjectAltName=IP:127.0.0.1 -keyout new.key -out new.crt',
);
const RENEWED = { cert: read('new.crt'), key: read('new.key'), ca: read('new.crt') };
let files: TlsFiles;
let logged: string[];
let hangUp: () => void;

function write(pems: Partial<typeof NODE_TLS>): void {
  for (const [name, pem] of Object.entries(pems)) writeFileSync(join(directory, name), pem);
}

async function advance(ms: number): Promise<void> {
  jest.advanceTimersByTime(ms);
  await files.polled;
}

function watch(role: 'node' | 'proxy', ca: string | undefined): void {
  logged = [];
  files = new TlsFiles({ tlsCert, tlsKey, tlsCa: ca }, role, readPem);
  const on = jest.spyOn(process, 'on').mockReturnValue(process);
  files.watch((event, text) => logged.push(`${event} ${text}`));
  hangUp = on.mock.calls.find(([signal]) => signal === 'SIGHUP')![1];
  on.mockRestore();
}

beforeEach(() => {
  jest.useFakeTimers({ now: EXPIRY - 1000 * DAY_MS, doNotFake: ['nextTick', 'setImmediate'] });
  write(NODE_TLS);
  watch('node', tlsCa);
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
  [{ cert: RENEWED.cert }, 'the key does not match'],
  [{ key: Buffer.from(otherKey) }, 'the key does not match'],
  [{ key: NODE_TLS.key.subarray(0, 100) }, 'cannot be used'],
  [{ cert: Buffer.alloc(0) }, 'does not contain a PEM'],
  [{ ca: Buffer.concat([CA, CA.subarray(0, 200)]) }, 'incomplete or damaged'],
  [{ ca: NODE_TLS.key }, 'contains no certificate'],
  [UNTRUSTED_TLS, 'not signed by a CA in --tls-ca'],
])('bad renewal %# is logged once and ignored until it is complete', async (pems, problem) => {
  write(pems);
  await advance(30_000);
  expect(logged).toEqual([expect.stringMatching(`^tlsReloadFailed .*${problem}`)]);
  expect(files.certificates).toEqual(NODE_TLS);
  write(RENEWED);
  await advance(30_000);
  expect(logged.slice(1)).toEqual([expect.stringMatching(/^tlsReloaded/)]);
  expect(files.certificates).toEqual(RENEWED);
});

test('a renewed certificate is loaded once it is valid', async () => {
  jest.setSystemTime(Date.parse(new X509Certificate(RENEWED.cert).validFrom) - 15_000);
  write(RENEWED);
  await advance(10_000);
  expect(logged).toEqual([expect.stringContaining('not valid until')]);
  await advance(10_000);
  expect(files.certificates).toEqual(RENEWED);
});

test('the log warns daily before expiry, and at expiry', async () => {
  const eventsAt = async (unixMs: number) => {
    jest.setSystemTime(unixMs);
    await advance(20_000);
    return logged.splice(0).filter((line) => line.includes('--tls-cert'));
  };
  const expiring = [
    'tlsExpiring warning: the certificate in --tls-cert expires at 2126-11-29T12:37:43Z; renew it',
  ];
  expect(await eventsAt(EXPIRY - 31 * DAY_MS)).toEqual([]);
  expect(await eventsAt(EXPIRY - 29.5 * DAY_MS)).toEqual(expiring);
  expect(await eventsAt(EXPIRY - 29.2 * DAY_MS)).toEqual([]);
  expect(await eventsAt(EXPIRY - 60_000)).toEqual(expiring);
  expect(files.healthProblem()).toBeUndefined();
  expect(await eventsAt(EXPIRY)).toEqual([expect.stringMatching(/^tlsExpired/)]);
});

test("the CA's expiry is that of the issuer, not of others in the bundle", async () => {
  write({ ca: Buffer.concat([RENEWED.ca, CA]) });
  hangUp();
  await files.polled;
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
    write(RENEWED);
    hangUp();
    await files.polled;
    const { ca } = RENEWED;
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

describe('the chain of a renewal', () => {
  const CONFIG = `[ca]\ndefault_ca=own
[own]\ndatabase=index\nnew_certs_dir=.\nrand_serial=yes\ndefault_md=sha256\npolicy=names
[names]\ncommonName=supplied
[authority]\nbasicConstraints=critical,CA:true
[leaf]\nbasicConstraints=CA:false
[server]\nextendedKeyUsage=serverAuth`;
  const bundle = (names: string) =>
    Buffer.concat(names.split(' ').map((name) => read(`${name}.crt`)));

  /** OpenSSL ignores fake timers, so the default years cover both the real and the fake time. */
  function issue(name: string, ca: string, kind: string, from = 2000, to = 2200): void {
    openssl(`req -new -newkey ed25519 -nodes -keyout ${name}.key -out request -subj /CN=${name}`);
    const signer = `${ca === name ? '-selfsign' : `-cert ${ca}.crt`} -keyfile ${ca}.key`;
    const dates = `-startdate ${from}0101000000Z -enddate ${to}0101000000Z`;
    openssl(
      `ca -batch -notext -config config -extensions ${kind} ${signer} ${dates} -in request -out ${name}.crt`,
    );
  }

  function pemsOf(chain: string) {
    return {
      cert: bundle(chain),
      key: read(`${chain.split(' ')[0]!}.key`),
      ca: bundle('root oldRoot'),
    };
  }

  beforeAll(() => {
    writeFileSync(join(directory, 'config'), CONFIG);
    writeFileSync(join(directory, 'index'), '');
    issue('root', 'root', 'authority');
    issue('oldRoot', 'oldRoot', 'authority', 2000, 2001);
    issue('first', 'root', 'authority');
    issue('second', 'root', 'authority');
    issue('expired', 'root', 'authority', 2000, 2001);
    issue('future', 'root', 'authority', 2199);
    issue('plain', 'root', 'leaf');
    issue('serverOnly', 'root', 'server');
    for (const ca of ['oldRoot', 'first', 'second', 'expired', 'future', 'plain'])
      issue(`${ca}Leaf`, ca, 'leaf');
  });

  describe.each([
    ['a node', 'node', tlsCa],
    ['a node without a CA', 'node', undefined],
    ['a proxy', 'proxy', tlsCa],
  ] as const)('of %s', (name, role, ca) => {
    const ifRootIsKnown = (problem: string) => (name === 'a node' ? problem : '');

    async function renew(from: string, to: string): Promise<void> {
      write(pemsOf(from));
      watch(role, ca);
      write(pemsOf(to));
      hangUp();
      await files.polled;
    }

    test.each([
      ['secondLeaf second', ''],
      ['secondLeaf second root', ''],
      ['secondLeaf expired second', ''],
      ['plain', ''],
      ['root', ''],
      ['expiredLeaf expired', 'CERT_HAS_EXPIRED'],
      ['futureLeaf future', 'CERT_NOT_YET_VALID'],
      ['secondLeaf first', 'UNABLE_TO_VERIFY_LEAF_SIGNATURE'],
      ['plainLeaf plain', 'INVALID_'],
      ['firstLeaf', 'intermediate'],
      ['secondLeaf', ifRootIsKnown('intermediate')],
      ['oldRootLeaf', ifRootIsKnown('CERT_HAS_EXPIRED')],
      ['serverOnly', ifRootIsKnown('INVALID_PURPOSE')],
    ])('[%s] has the problem "%s"', async (chain, problem) => {
      await renew('firstLeaf first', chain);
      expect(logged[0]).toMatch(problem || 'tlsReloaded');
      expect(files.pems.cert).toEqual(bundle(problem ? 'firstLeaf first' : chain));
    });

    test('may have a flaw that the chain in use also has', async () => {
      await renew('firstLeaf second', 'secondLeaf first');
      expect(files.pems.cert).toEqual(bundle('secondLeaf first'));
    });
  });
});

test('a poll waits for a stalled disk off the main thread', async () => {
  let resume!: (error: Error) => void;
  const stalled = new Promise<never>((_, reject) => (resume = reject));
  const open = jest.spyOn(fs.promises, 'open').mockReturnValueOnce(stalled);
  write(RENEWED);
  hangUp();
  await new Promise(setImmediate);
  expect(files.pems.cert).toEqual(NODE_TLS.cert);
  expect(open).toHaveBeenCalledTimes(1);
  resume(new Error('timed out'));
  await files.polled;
  expect(files.pems.cert).toEqual(RENEWED.cert);
  open.mockRestore();
});
