/**
 * Every command with boundary arguments, on a three-node cluster with real sockets and files. The nodes run in this
 * process, so an uncaught exception in any of them fails the test.
 */

import type { RespCommand } from '../../../src/node/redis/commands/command';
import { COMMANDS } from '../../../src/node/redis/command-table';
import { RandomRoot, type Stream } from '../../../src/simulation/random';
import { RealNodes } from '../../support/real-nodes';
import { exchange, request, splitReplies } from '../../support/resp-servers';
import { scaledTrials, sweep } from '../../support/trials';

type Word = string | Buffer;

const around = (limit: bigint) => [limit - 1n, limit, limit + 1n];
const BOUNDARIES: readonly Word[] = [
  ...[0n, 1000n, 10_000n, -(2n ** 63n)].flatMap(around).map(String),
  ...[16n, 31n, 32n, 48n, 53n, 63n].flatMap((bits) => around(2n ** bits)).map(String),
  // Near the longest accepted TTL, in seconds and in milliseconds.
  ...['9000000000000', '9000000000000000'],
  ...['', ' ', '-0', '01', '1.5', '1e3', 'NaN', '9'.repeat(400), '\0', 'a\0', '\r\n+OK', '\ufeff'],
  ...['__proto__', 'constructor', '*', '[', '[^', '[a-', '\\', '😀'.repeat(256)],
  ...['ff', 'c080', 'eda080'].map((invalidUtf8) => Buffer.from(invalidUtf8, 'hex')),
  ...[1024, 1025, 65_535].map((length) => 'k'.repeat(length)),
];
const LARGEST = [1_048_576, 1_048_577].map((length) => Buffer.alloc(length, 0xff));

/** FLUSHDB and FLUSHALL take no data, and would delete the key that shows the store to be intact. */
const FUZZED = [...COMMANDS.values()].filter(({ name }) => !name.startsWith('flush'));

/** Options and subcommands, which the command table does not describe. */
const OPTIONS: Readonly<Record<string, readonly string[]>> = {
  set: ['k v EX 100', 'k v PX 1', 'k v EXAT 4102444800', 'k v PXAT 1', 'k v IFEQ v GET PX 100'],
  eval: ['return{KEYS,ARGV} 1 k v', "return(redis.call('set',KEYS[1],ARGV[1])) 1 k v"],
  script: ['LOAD return', 'EXISTS 1', 'FLUSH SYNC'],
  getex: ['1 EX 100'],
  mset: ['k v l w'],
  scan: ['0 MATCH * COUNT 10 TYPE string'],
  hello: ['3 AUTH default password SETNAME name'],
  client: ['SETNAME name', 'SETINFO LIB-NAME name', 'NO-EVICT ON', 'INFO'],
  command: ['INFO get', 'DOCS get', 'COUNT'],
  config: ['GET *'],
  ring: [
    'STATUS',
    'ADD node1',
    'REMOVE node9',
    'REPLACE node1 node9',
    'FORCE-REMOVE PLAN node2',
    'FORCE-REMOVE CONFIRM node9',
    'RESET-VOTES PLAN',
    'RESET-VOTES CONFIRM',
  ],
};

/** Well-formed argument lists to mutate. "1" is a valid key, value, cursor and TTL. */
function examplesOf({ name, arity }: RespCommand): string[][] {
  const counts = arity > 0 ? [arity - 1] : [-arity - 1, -arity];
  const plain = counts.map((count) => new Array<string>(count).fill('1'));
  return [...plain, ...(OPTIONS[name] ?? []).map((line) => line.split(' '))];
}

function pick<Item>(items: readonly Item[], random: Stream): Item {
  return items[random.below(items.length)]!;
}

/** Returns a random eighth of the words. `make test-slow` gets all of them. */
function sample(words: readonly Word[], random: Stream): Word[] {
  const left = [...words];
  while (left.length > scaledTrials(words.length)) left.splice(random.below(left.length), 1);
  return left;
}

/** An example with up to three arguments inserted, replaced or removed. */
function randomRequest(random: Stream): Word[] {
  const command = pick(FUZZED, random);
  const words: Word[] = pick(examplesOf(command), random);
  for (let edits = random.below(4); edits > 0; edits--) {
    const word = pick(random.below(200) === 0 ? LARGEST : BOUNDARIES, random);
    words.splice(
      random.below(words.length + 1),
      random.below(2),
      ...(random.below(4) === 0 ? [] : [word]),
    );
  }
  return [command.name, ...words];
}

const cluster = new RealNodes();
let connections = 0;

function send(bytes: Buffer | string): Promise<string> {
  return exchange(cluster.ports[connections++ % cluster.ports.length]!, bytes);
}

async function expectOneReplyEach(requests: readonly (readonly Word[])[]): Promise<void> {
  const quit = requests.findIndex(([name]) => name === 'quit');
  const sent = quit < 0 ? requests : requests.slice(0, quit + 1);
  const text = await send(Buffer.concat(sent.map((words) => request(...words))));
  expect(splitReplies(text)).toHaveLength(sent.length);
}

beforeAll(async () => {
  await cluster.startSettled(3);
  await send('SET canary intact\r\n');
});

afterEach(async () => {
  for (const port of cluster.ports) {
    expect(await exchange(port, 'SET 1 1\r\nGET canary\r\n')).toBe('+OK\r\n$6\r\nintact\r\n');
  }
});

afterAll(() => cluster.end());

test.each(FUZZED)('$name with boundaries in every position', async (command) => {
  const random = new RandomRoot(command.name).stream('positions');
  for (const example of examplesOf(command)) {
    const words: Word[] = [command.name, ...example];
    await expectOneReplyEach([words, [...words, '']]);
    for (let position = 1; position < words.length; position++) {
      await expectOneReplyEach(
        sample([...BOUNDARIES, ...LARGEST], random).map((word) => words.with(position, word)),
      );
    }
  }
});

test.each(FUZZED)('$name with boundaries inside a transaction', async (command) => {
  const random = new RandomRoot(command.name).stream('transactions');
  for (const example of examplesOf(command)) {
    const words: Word[] = [command.name, ...example];
    const variants = example.flatMap((_, i) =>
      sample(BOUNDARIES, random).map((word) => words.with(i + 1, word)),
    );
    await expectOneReplyEach([words, ...variants].flatMap((each) => [['multi'], each, ['exec']]));
  }
});

const SEEDS = [...Array(64).keys()];

describe.each(sweep(SEEDS.slice(0, 2), SEEDS.slice(2)))('seed %i', (seed) => {
  test('concurrent random pipelines', async () => {
    const random = new RandomRoot(String(seed)).stream('pipelines');
    for (let round = 0; round < scaledTrials(16); round++) {
      const pipeline = () => Array.from({ length: 20 }, () => randomRequest(random));
      await Promise.all(Array.from({ length: 6 }, pipeline).map(expectOneReplyEach));
    }
  });

  test('corrupted and truncated requests', async () => {
    const random = new RandomRoot(String(seed)).stream('corruption');
    for (let round = 0; round < scaledTrials(100); round++) {
      const bytes = request(...randomRequest(random)).subarray(0, random.integer(1, 200));
      bytes[random.below(bytes.length)] = pick([...Buffer.from('\0\r\n"$*-09é')], random);
      splitReplies(await send(bytes));
    }
  });
});
