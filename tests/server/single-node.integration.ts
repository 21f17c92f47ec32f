/** A single node on a real socket and data directory. */

import { mkdirSync, statSync } from 'node:fs';
import { readSettings } from '../../src/server/config/settings';
import { writeIdentity } from '../../src/server/host/identity-file';
import { tempDirectoryPerTest } from '../support/cli-program';
import { call } from '../support/node-client';
import { RealNodes } from '../support/real-nodes';

const a = tempDirectoryPerTest();
let nodes: RealNodes;

beforeEach(() => {
  nodes = new RealNodes();
});

afterEach(() => nodes.end());

const send = (name: string, ...args: string[]) => call(nodes.ports.at(-1)!, name, ...args);

test('values, TTLs and deletes survive a restart', async () => {
  await nodes.start(1);
  for (const key of ['k', 'deleted']) expect(await send('SET', key, 'v')).toBe('OK');
  expect(await send('SET', 'short', 'v', 'PX', '60000')).toBe('OK');
  expect(await send('DEL', 'deleted')).toBe(1);
  await nodes.stop();

  await nodes.start(1);
  expect(await send('GET', 'k')).toBe('v');
  expect(await send('TTL', 'k')).toBe(-1);
  expect(await send('TTL', 'short')).toBeGreaterThan(0);
  expect(await send('DBSIZE')).toBe(2);
  const [, keys] = (await send('SCAN', '0', 'COUNT', '100')) as [string, string[]];
  expect(keys.sort()).toEqual(['k', 'short']);
});

test.each([
  ['{}', 'fsync:always', 'atomic_operations:on'],
  [
    '{ storage: { fsync: never }, replication: { r: 1, w: 3 } }',
    'fsync:never',
    'atomic_operations:off',
  ],
])('INFO shows the guarantees of %s', async (cluster, ...fields) => {
  await nodes.start(1, { settings: readSettings('c', Buffer.from(`cluster: ${cluster}`)) });
  const lines = String(await send('INFO')).split('\r\n');
  expect(lines).toEqual(expect.arrayContaining(['storage_engine:log', 'loading:0', ...fields]));
});

test('only the owner can read the data directory and its files', async () => {
  await nodes.start(1, { directory: a.here.at('data') });
  await nodes.stop();
  const paths = ['.', 'node.json', 'log', 'watermark'].map((name) => a.here.at('data', name));
  expect(paths.map((path) => statSync(path).mode & 0o777)).toEqual([0o700, 0o600, 0o600, 0o600]);
});

test('startup fails on a locked directory, an unreadable directory or a port in use', async () => {
  await nodes.start(1);
  await expect(nodes.start(1)).rejects.toThrow('is locked by another process');
  mkdirSync(a.here.at('bad', 'log'), { recursive: true });
  await writeIdentity(a.here.at('bad'), { id: 'node1', storageId: 1, rejoin: [] });
  await expect(nodes.start(1, { directory: a.here.at('bad') })).rejects.toThrow('cannot be read');
  const taken = { directory: a.here.at('other'), port: nodes.ports[0]! };
  await expect(nodes.start(1, taken)).rejects.toThrow('address already in use');
});
