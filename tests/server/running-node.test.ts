/** Nodes on sockets and files, with clients of Redis: the same code as in simulations. */

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { readIdentity } from '../../src/server/host/identity-file';
import { RunningNode, type ServeOptions } from '../../src/server/running-node';
import { defaultSettings } from '../../src/server/config/settings';
import { freePort } from '../support/free-port';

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

/** Looks until it is so. */
async function until(isSo: () => boolean): Promise<void> {
  while (!isSo()) await new Promise((resolve) => setTimeout(resolve, 20));
}

const ownersOf = (number: number) => running.get(number)?.status().ring?.owners.join(' ');

beforeAll(async () => {
  for (let i = 0; i < 4; i++) ports.push(await freePort());
});

afterAll(async () => {
  for (const number of running.keys()) await stop(number);
  rmSync(folder, { recursive: true });
});

test('a node alone serves clients, and keeps what it was given', async () => {
  await start(1);
  expect(await ask(1, (client) => client.set('k', 'v'))).toBe('OK');
  await stop(1);
  await start(1);
  expect(await ask(1, (client) => client.get('k'))).toBe('v');
});

test('others join, become owners one after the other, and have what there is', async () => {
  await Promise.all([start(2), start(3)]);
  await until(() => [1, 2, 3].every((number) => ownersOf(number) === 'n1 n2 n3'));
  expect(await ask(3, (client) => client.get('k'))).toBe('v');
  expect(await ask(2, (client) => client.set('k', 'w'))).toBe('OK');
  expect(await ask(1, (client) => client.get('k'))).toBe('w');
}, 30_000);

test('writes of one key through all nodes at the same time take effect, all of them', async () => {
  const write = (number: number) =>
    ask(number, (client) =>
      Promise.all(Array.from({ length: 100 }, (_, i) => client.set('hot', `${number} ${i}`))),
    );
  const told = await Promise.all([1, 2, 3].map(write));
  expect(new Set(told.flat())).toEqual(new Set(['OK']));
  await ask(1, (client) => client.del('hot'));
}, 30_000);

test('one of three may be down: what it missed it has once it is back', async () => {
  await stop(3);
  expect(await ask(1, (client) => client.set('k', 'x'))).toBe('OK');
  await start(3);
  expect(await ask(3, (client) => client.get('k'))).toBe('x');
  expect(ownersOf(3)).toBe('n1 n2 n3');
}, 30_000);

test('of nodes that start together the first goes on looking for the others', async () => {
  await until(() => readIdentity(join(folder, 'data 3'))!.isMember);
  for (const number of [1, 2, 3]) await stop(number);
  const kinds: string[] = [];
  await start(3, 'data 3', ({ kind }) => kinds.push(kind));
  // A node with a group of its own looks for others every minute or so.
  expect(kinds).toContain('joinTried');
  await Promise.all([start(1), start(2)]);
  await until(() => running.get(3)!.status().members.length === 3);
}, 30_000);

test('one that has lost its folder does not pass for a new one, and is given all again', async () => {
  await stop(2);
  const node = await start(2, 'new data');
  await until(() => node.status().store?.isRebuilding === false && node.status().store?.keys === 1);
  await stop(3);
  expect(await ask(2, (client) => client.get('k'))).toBe('x');
}, 30_000);

test.each([
  ['node1', 1, 'another node1 is running'],
  // That one knows of node1 and is not it.
  ['node1', 2, 'another node1 is running'],
])('%s is refused by node%d: %s', async (id, asked, problem) => {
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
  // One that starts after all is to end with the others.
  void twin.then(
    (node) => running.set(0, node),
    () => undefined,
  );
  await expect(twin).rejects.toThrow(problem);
});

test('values expire, and keys are counted and listed', async () => {
  const told = await ask(1, async (client) => {
    await client.set('short', 'v', 'PX', 60_000);
    await client.set('gone', 'v');
    await client.del('gone');
    return [await client.ttl('short'), await client.ttl('k'), await client.dbsize()];
  });
  expect(told[0]).toBeGreaterThan(55);
  expect(told.slice(1)).toEqual([-1, 2]);
  const [, keys] = await ask(1, (client) => client.scan(0, 'COUNT', 100));
  expect(keys.sort()).toEqual(['k', 'short']);
});

test('a folder serves one process, and one that cannot be read none', async () => {
  const of = (number: number, data: string) => ({
    id: `node${number}`,
    host: HOST,
    port: ports[0]!,
    directory: join(folder, data),
    join: [],
    settings: defaultSettings(),
    log: () => undefined,
    onPeerFailure: () => undefined,
    onExit: () => undefined,
  });
  await expect(RunningNode.start(of(1, 'data 1'))).rejects.toThrow('another process stores there');
  mkdirSync(join(folder, 'bad', 'log'), { recursive: true });
  await expect(RunningNode.start(of(9, 'bad'))).rejects.toThrow('cannot be read');
  mkdirSync(join(folder, 'other'));
  const taken = { ...of(9, 'other'), port: ports[1]! };
  await expect(RunningNode.start(taken)).rejects.toThrow('another program listens there');
});
