/** Sends the same random commands to redis-server, to a cluster and to its proxy, and compares the replies. */

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { ProxyServer } from '../../../src/server/proxy/proxy-server';
import { RandomRoot } from '../../../src/simulation/random';
import { freePort } from '../../support/free-port';
import { call } from '../../support/node-client';
import { FAR_FUTURE_MS, RandomCommands, TTL_STEP_MS } from '../support/random-commands';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';
import { startRedis } from '../../support/redis-server';
import {
  exchange,
  openConnection,
  readUntilClose,
  request,
  splitReplies,
} from '../../support/resp-servers';
import { sweep } from '../../support/trials';

const COMMANDS_PER_SEED = 400;
const TRANSACTIONS_PER_SEED = 60;
/** Redis 7.0 lacks IFEQ and DELIFEQ, so it runs these scripts, which follow Valkey's manual. */
const DELIFEQ = `return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0`;
const SET_IFEQ = `
  local old = redis.call('GET', KEYS[1])
  local reply = old == ARGV[3] and redis.call('SET', KEYS[1], ARGV[1])
  if ARGV[4] == 'GET' then return old else return reply end`;

const nodes = new RealNodes();
let redis: ChildProcess;
let proxy: ProxyServer;
let redisPort: number;
let proxyPort: number;

beforeAll(async () => {
  redisPort = await freePort();
  redis = await startRedis(redisPort);
  await nodes.startSettled(3);
  proxyPort = await freePort();
  proxy = await ProxyServer.start({
    host: LOOPBACK,
    port: proxyPort,
    seeds: () => [`${LOOPBACK}:${nodes.ports[0]}`],
    version: '',
    redis: { multiKeyTransactions: true },
    onNodeStatus: () => undefined,
  });
});

afterAll(async () => {
  redis.kill();
  await Promise.all([once(redis, 'exit'), proxy.close()]);
  await nodes.end();
});

function forRedis(words: string[]): string[] {
  const script = words[0] === 'DELIFEQ' ? DELIFEQ : words[3] === 'IFEQ' ? SET_IFEQ : undefined;
  return script === undefined ? words : ['EVAL', script, '1', ...words.slice(1)];
}

/** Removes what may differ: the order of keys, and the moment from which a TTL counts. */
function normalize([name]: readonly string[], reply: string): string {
  if (name === 'KEYS') return reply.split('\r\n').sort().join(' ');
  const time = name === 'PEXPIRETIME' ? Number(reply.slice(1)) : 0;
  const isRelative = time > 0 && time < FAR_FUTURE_MS;
  return isRelative ? `in ${Math.round((time - Date.now()) / TTL_STEP_MS)} steps` : reply;
}

/** Pipelines the commands on an empty database, and returns a line for each command and its reply. */
async function transcript(port: number, protocol: number, commands: string[][]): Promise<string[]> {
  const sent = [['HELLO', String(protocol)], ['FLUSHALL'], ...commands, ['QUIT']];
  const requests = sent.map((words) => request(...(port === redisPort ? forRedis(words) : words)));
  // Redis drops its unsent replies if the client half-closes the connection.
  const socket = await openConnection(port);
  socket.write(Buffer.concat(requests));
  const replies = splitReplies(await readUntilClose(socket)).slice(2);
  return commands.map((words, i) => JSON.stringify([...words, normalize(words, replies[i]!)]));
}

/** The proxy with RESP2, and a node with RESP3. */
const PINNED_SEEDS = [0, 3];
const SEEDS = sweep(
  PINNED_SEEDS,
  [...Array(60).keys()].filter((seed) => !PINNED_SEEDS.includes(seed)),
);

test.each(SEEDS)('commands, seed %i', async (seed) => {
  const random = new RandomCommands(new RandomRoot(String(seed)).stream('commands'));
  const commands = Array.from({ length: COMMANDS_PER_SEED }, () => random.next()).flatMap(
    (words) => {
      const key = words[1] ?? '';
      return /^[abc]$/.test(key) ? [words, ['GET', key], ['PEXPIRETIME', key]] : [words];
    },
  );
  await expectSameReplies(seed, commands);
});

test.each(SEEDS)('transactions, seed %i', async (seed) => {
  const random = new RandomCommands(new RandomRoot(String(seed)).stream('transactions'));
  // Only the proxy allows several keys.
  const commands = Array.from({ length: TRANSACTIONS_PER_SEED }, (_, i) => [
    ...random.transaction(portOf(seed) !== proxyPort || i % 2 === 0),
    ['MGET', 'a', 'b', 'c'],
    ...['a', 'b', 'c'].map((key) => ['PEXPIRETIME', key]),
  ]).flat();
  await expectSameReplies(seed, commands);
});

test('GETDEL of a missing key is no change for its WATCH', async () => {
  await expectSameReplies(3, [['WATCH', 'a'], ['GETDEL', 'a'], ['MULTI'], ['GET', 'a'], ['EXEC']]);
});

function portOf(seed: number): number {
  return [proxyPort, ...nodes.ports][Math.floor(seed / 2) % 4]!;
}

async function expectSameReplies(seed: number, commands: string[][]): Promise<void> {
  const protocol = 2 + (seed % 2);
  const expected = await transcript(redisPort, protocol, commands);
  const actual = await transcript(portOf(seed), protocol, commands);
  // Every reply after the first difference may differ too.
  const end = actual.findIndex((line, i) => line !== expected[i]) + 1 || actual.length;
  expect(actual.slice(0, end).slice(-10)).toEqual(expected.slice(0, end).slice(-10));
}

test('KEYS and FLUSHDB cover many pages', async () => {
  const keys = Array.from({ length: 2_500 }, (_, i) => `key:${i}`);
  await call(proxyPort, 'MSET', ...keys.flatMap((key) => [key, 'v']));
  const found = (await call(proxyPort, 'KEYS', 'key:*')) as string[];
  expect(found.sort()).toEqual(keys.sort());
  expect(await exchange(nodes.ports[1]!, 'FLUSHDB\r\nSET key:7 v\r\nKEYS *\r\n')).toBe(
    '+OK\r\n+OK\r\n*1\r\n$5\r\nkey:7\r\n',
  );
});
