/** Three nodes on real sockets and files. Each test continues from the previous one. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { readIdentity } from '../../src/server/host/identity-file';
import { RunningNode, type ServeOptions } from '../../src/server/running-node';
import { defaultSettings } from '../../src/server/config/settings';
import { freePort } from '../support/free-port';
import { until } from '../support/node-client';

const HOST = '127.0.0.1';
const folder = mkdtempSync(join(tmpdir(), 'ringsim-nodes-'));
const ports: number[] = [];
const running = new Map<number, RunningNode>();

async function start(
  number: number,
  data = `data ${number}`,
  log: ServeOptions['log'] = () => undefined,
): Promise<RunningNode> {
  const node = await RunningNode.start({
    id: `node${number}`,
    host: HOST,
    port: ports[number]!,
    directory: join(folder, data),
    join: number === 1 ? [] : [{ host: HOST, port: ports[1]! }],
    settings: defaultSettings(),
    log,
    onPeerFailure: () => undefined,
    onExit: () => undefined,
  });
  running.set(number, node);
  return node;
}

async function stop(number: number): Promise<void> {
  await running.get(number)!.stop();
  running.delete(number);
}

async function ask<T>(number: number, what: (client: Redis) => Promise<T>): Promise<T> {
  const client = new Redis(ports[number]!, HOST);
  try {
    return await what(client);
  } finally {
    client.disconnect();
  }
}

const ownersOf = (number: number) => running.get(number)?.status().ring?.owners.join(' ');

beforeAll(async () => {
  for (let i = 0; i < 4; i++) ports.push(await freePort());
});

afterAll(async () => {
  for (const number of running.keys()) await stop(number);
  rmSync(folder, { recursive: true });
});

test('joining nodes become owners and receive the existing data', async () => {
  await start(1);
  expect(await ask(1, (client) => client.set('k', 'v'))).toBe('OK');
  await Promise.all([start(2), start(3)]);
  await until(() => [1, 2, 3].every((number) => ownersOf(number) === 'n1 n2 n3'));
  expect(await ask(3, (client) => client.get('k'))).toBe('v');
  expect(await ask(2, (client) => client.set('k', 'w'))).toBe('OK');
  expect(await ask(1, (client) => client.get('k'))).toBe('w');
});

test('concurrent writes of one key through all nodes succeed', async () => {
  // A pipeline would also run one write at a time, but all of them would share one deadline.
  const write = (number: number) =>
    ask(number, async (client) => {
      for (let i = 0; i < 100; i++) expect(await client.set('hot', `${number} ${i}`)).toBe('OK');
    });
  await Promise.all([1, 2, 3].map(write));
  await ask(1, (client) => client.del('hot'));
});

test('a restarted node returns a write that it missed', async () => {
  await stop(3);
  expect(await ask(1, (client) => client.set('k', 'x'))).toBe('OK');
  await start(3);
  expect(await ask(3, (client) => client.get('k'))).toBe('x');
  expect(ownersOf(3)).toBe('n1 n2 n3');
});

test('after a full restart, the first node keeps trying to join its peers', async () => {
  await until(() => readIdentity(join(folder, 'data 3'))!.isMember);
  for (const number of [1, 2, 3]) await stop(number);
  const kinds: string[] = [];
  await start(3, 'data 3', ({ kind }) => kinds.push(kind));
  // A node that formed its own group would look for peers only about once a minute.
  expect(kinds).toContain('joinTried');
  await Promise.all([start(1), start(2)]);
  await until(() => running.get(3)!.status().members.length === 3);
});

test('a node that lost its data directory rebuilds from its peers', async () => {
  await stop(2);
  const node = await start(2, 'new data');
  await until(() => node.status().store?.isRebuilding === false && node.status().store?.keys === 1);
  await stop(3);
  expect(await ask(2, (client) => client.get('k'))).toBe('x');
});

test.each([
  ['node1', 1, 'another node1 is running'],
  // node2 must detect the duplicate from its list of peers.
  ['node1', 2, 'another node1 is running'],
])('a duplicate %s is rejected by node%d: %s', async (id, asked, problem) => {
  const twin = RunningNode.start({
    id,
    host: HOST,
    port: await freePort(),
    directory: join(folder, 'twin'),
    join: [{ host: HOST, port: ports[asked]! }],
    settings: defaultSettings(),
    log: () => undefined,
    onPeerFailure: () => undefined,
    onExit: () => undefined,
  });
  // If the duplicate starts after all, afterAll must stop it.
  void twin.then(
    (node) => running.set(0, node),
    () => undefined,
  );
  await expect(twin).rejects.toThrow(problem);
});

test('TTL, DBSIZE and SCAN work across the cluster', async () => {
  const replies = await ask(1, async (client) => {
    await client.set('short', 'v', 'PX', 60_000);
    await client.set('gone', 'v');
    await client.del('gone');
    return [await client.ttl('short'), await client.ttl('k'), await client.dbsize()];
  });
  expect(replies[0]).toBeGreaterThan(55);
  expect(replies.slice(1)).toEqual([-1, 2]);
  const [, keys] = await ask(1, (client) => client.scan(0, 'COUNT', 100));
  expect(keys.sort()).toEqual(['k', 'short']);
});
