/** Peer authentication with the password, for nodes that have no cluster secret. */

import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { encodeFrame } from '../../../src/server/net/frames';
import { MAGIC_BYTES } from '../../../src/server/net/handshake';
import type { RunningNode } from '../../../src/server/running-node';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { freePort } from '../../support/free-port';
import { until } from '../../support/node-client';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';
import { openConnection, readUntilClose } from '../../support/resp-servers';

const a = tempDirectoryPerTest();
const keysFile = (number: number) => a.here.at(String(number), 'peer-keys.json');
let nodes: RealNodes;
let notices: string[];
const running = new Map<number, { node: RunningNode; port: number }>();

beforeEach(() => {
  nodes = new RealNodes();
  notices = [];
  running.clear();
});

afterEach(() => nodes.end());

/** Starts a node, or restarts it with the same port and data directory. */
async function start(number: number, password: string | undefined): Promise<void> {
  const previous = running.get(number);
  await previous?.node.stop();
  const port = previous?.port ?? (await freePort());
  const node = await nodes.start(number, {
    password,
    removePassword: password === undefined,
    port,
    directory: a.here.at(String(number)),
    join: number === 1 ? [] : [{ host: LOOPBACK, port: running.get(1)!.port }],
    onNotice: (event) => notices.push(`${number} ${event}`),
  });
  running.set(number, { node, port });
}

const untilHealthy = () =>
  until(() =>
    [...running.values()].every(
      ({ node }) => node.status().ring?.owners.length === 2 && node.healthProblem() === undefined,
    ),
  );

/** Connects to node1 as a node2 that has no password. */
async function connectWithoutProof() {
  const socket = await openConnection(running.get(1)!.port);
  const sender = {
    id: 'node2',
    host: LOOPBACK,
    port: running.get(2)!.port,
    session: 1,
    storageId: 1,
    settings: {},
  };
  const hello = { id: 'node2', greeting: { sender, sentAt: 0, wantsPeers: true, isListed: false } };
  socket.write(Buffer.concat([MAGIC_BYTES, encodeFrame(Buffer.from(JSON.stringify(hello)))]));
  return socket;
}

test('only a node with the same password joins, and it joins no other cluster', async () => {
  await start(1, 'right');
  await expect(start(2, undefined)).rejects.toThrow('node2 did not prove the password');
  await expect(start(2, 'wrong')).rejects.toThrow('the passwords do not match');
  expect(statSync(keysFile(1)).mode & 0o077).toBe(0);
  expect(readFileSync(keysFile(1), 'utf8')).not.toContain('right');
  await start(1, undefined);
  await expect(start(2, 'right')).rejects.toThrow('the peer did not prove the password');
});

test.each([
  ['set', undefined, 'new'],
  ['changed', 'old', 'new'],
  ['removed', 'old', undefined],
])('the password is %s one node at a time', async (_, before, after) => {
  for (const number of [1, 2]) await start(number, before);
  await untilHealthy();
  // The second start shows that the previous key is stored.
  for (const number of [1, 1]) await start(number, after);
  await untilHealthy();
  expect(notices).not.toContain('1 passwordChanged');
  expect(notices.filter((notice) => notice.endsWith('passwordDiffers'))).toEqual(
    before === undefined || after === undefined ? [] : ['1 passwordDiffers'],
  );
  if (after !== undefined) await expect(start(3, before)).rejects.toThrow('password');
  await start(2, after);
  await until(() => notices.includes('1 passwordChanged') && notices.includes('2 passwordChanged'));
  await untilHealthy();
  expect(JSON.parse(readFileSync(keysFile(1), 'utf8'))).toHaveProperty('keys.length', 1);
});

test('after an upgrade, members need no proof until all of them have given one', async () => {
  for (const number of [1, 2]) await start(number, 'password');
  await untilHealthy();
  await nodes.stop();
  for (const number of [1, 2]) rmSync(keysFile(number));
  await start(1, 'password');
  expect(notices).toEqual(['1 passwordPending']);
  const early = await connectWithoutProof();
  expect(String(await once(early, 'data'))).toContain('"peers"');
  await Promise.all([once(early, 'close'), start(2, 'password')]);
  await running.get(2)!.node.stop();
  await start(1, 'password');
  expect(await readUntilClose(await connectWithoutProof())).toContain('did not prove the password');
});

test.each(['', '{"format":1,"keys":[]}'])(
  'a damaged key file (%j) stops the node',
  async (text) => {
    await start(1, 'password');
    writeFileSync(keysFile(1), text);
    await expect(start(1, 'password')).rejects.toThrow('peer-keys.json: the file is damaged');
    expect(readFileSync(keysFile(1), 'utf8')).toBe(text);
  },
);
