/** Scripts and transactions where ringsim differs from Redis, or where order and failures matter. */

import { readFileSync } from 'node:fs';
import { sha1Hex } from '../../../src/host/base/sha1';
import { NO_VERSION } from '../../../src/hash-table/data/record';
import { evaluateProcedure } from '../../../src/node/redis/sandbox/procedure';
import { encodeList, encodeScript } from '../../../src/node/redis/procedures/procedure-encoding';
import { ScriptCache } from '../../../src/node/redis/commands/script-cache';
import { bulk } from '../../../src/node/redis/protocol/reply';
import { APPLIED, failure, type Result, success } from '../../../src/hash-table/requests/command';
import type { RespOptions } from '../../../src/server/resp/resp-server';
import { exchange, request, withServer } from '../../support/resp-servers';
import { FailingStore } from '../../support/stub-stores';

type Line = string | string[];

const PER_KEY = { multiKeyTransactions: true };
const SET_OTHER = "redis.call('set', KEYS[1], 'x') pcall(redis.pcall, 'set', 'other', 'x')";
const evalOn = (key: string, source: string) => ['EVAL', source, '1', key];
const times = (count: number, line: Line) => new Array<Line>(count).fill(line);

function storeAnswering(result: Result): FailingStore {
  const store = new FailingStore();
  store.write = (_, done) => {
    queueMicrotask(() => {
      done(result);
    });
  };
  return store;
}

/** Pipelines the commands. The replies are joined by spaces, without those to MULTI and queuing. */
async function replies(
  lines: readonly Line[],
  options: RespOptions = {},
  store = new FailingStore(),
): Promise<string> {
  const requests = lines.map((line) => request(...(Array.isArray(line) ? line : line.split(' '))));
  let text = '';
  await withServer(
    store,
    async (port) => {
      text = await exchange(port, Buffer.concat(requests));
    },
    options,
  );
  return text
    .replace(/(\+OK\r\n)?(\+QUEUED\r\n)+/g, '')
    .replaceAll('\r\n', ' ')
    .trim();
}

describe('transactions', () => {
  test.each<[string, Line[], RegExp]>([
    [
      'run in pipeline order',
      ['SET a 1', 'MULTI', 'INCR a', 'APPEND a x', 'INCR a', 'PING', 'EXEC', 'GET a'],
      /^\+OK \*4 :2 :2 -ERR value is not an integer or out of range \+PONG \$2 2x$/,
    ],
    [
      'reject several keys, and name the setting',
      ['MULTI', 'SET a 1', 'DEL a b', 'EXEC', 'GET a'],
      /^-EXECABORT .*multiKeyTransactions.*--multi-key-transactions \$-1$/,
    ],
    [
      'are aborted by a command that cannot be queued',
      ['MULTI', 'SET a 1', 'FLUSHDB', 'EXEC', 'GET a'],
      /^-ERR FLUSHDB is not allowed inside a transaction -EXECABORT .* \$-1$/,
    ],
    ['end with RESET', ['MULTI', 'SET a 1', 'RESET', 'GET a'], /^\+RESET \$-1$/],
    [
      'see a write that follows a pipelined WATCH',
      ['WATCH a', 'SET a 1', 'DEL a', 'WATCH a', 'MULTI', 'SET a 2', 'EXEC', 'GET a'],
      /^\+OK \+OK :1 \+OK \*-1 \$-1$/,
    ],
    [
      'are aborted once by a WATCH of two keys',
      ['WATCH a', 'WATCH b', 'MULTI', 'INCR a', 'EXEC', 'MULTI', 'INCR a', 'EXEC'],
      /^\+OK -ERR WATCH supports only one key.* -EXECABORT .* failed WATCH\. \*1 :1$/,
    ],
    [
      'are aborted by a WATCH without a quorum',
      ['WATCH unknown', 'MULTI', 'PING', 'EXEC'],
      /^-UNAVAILABLE .* -EXECABORT .* failed WATCH\.$/,
    ],
    [
      'have an unknown outcome only if they write',
      ['MULTI', 'INCR unknown', 'EXEC', 'MULTI', 'GET unknown', 'EXEC'],
      /^-UNKNOWN .* -UNAVAILABLE /,
    ],
    [
      'have no effect if a script accesses another key',
      ['MULTI', 'SET a 1', evalOn('a', SET_OTHER), 'EXEC', 'EXISTS a other'],
      /^-EXECABORT .* the script had no effect.* :0$/,
    ],
    [
      'have a bounded queue',
      ['MULTI', ...times(17, ['SET', 'a', 'x'.repeat(1_000_000)]), 'EXEC', 'GET a'],
      /^-ERR the transaction exceeds 16777216 bytes.* -EXECABORT .* \$-1$/,
    ],
    [
      'have a bounded size',
      ['MULTI', ...times(2, ['SET', 'a', 'x'.repeat(600_000)]), 'EXEC', 'GET a'],
      /^-EXECABORT .* must not exceed 1048576 bytes \$-1$/,
    ],
    [
      'have a bounded reply',
      ['MULTI', 'SETRANGE a 600000 x', 'GET a', 'GET a', 'EXEC', 'GET a'],
      /^-EXECABORT .* its reply exceeds 1048576 bytes \$-1$/,
    ],
    [
      'do bounded work',
      ['MULTI', 'SETRANGE a 1000000 x', ...times(70, 'APPEND a x'), 'EXEC', 'GET a'],
      /^-EXECABORT .* too many commands .* \$-1$/,
    ],
    [
      'run few scripts',
      ['MULTI', 'SET a 1', ...times(5, evalOn('a', 'return 1')), 'EXEC', 'GET a'],
      /^-EXECABORT .* more than 4 scripts .* \$-1$/,
    ],
  ])('%s', async (_, lines, expected) => {
    expect(await replies(lines)).toMatch(expected);
  });
});

describe('with atomicity per key, transactions', () => {
  test.each<[string, Line[], RegExp]>([
    [
      'split commands by key and combine the replies',
      ['MULTI', 'MSET a 1 b 2', 'INCR b', 'PING', 'MGET b c a', 'DEL a b a c', 'EXEC'],
      /^\*5 \+OK :3 \+PONG \*3 \$1 3 \$-1 \$1 1 :2$/,
    ],
    [
      'name the keys that were not written',
      ['MULTI', 'MSET a 1 failed 2', evalOn('b', SET_OTHER), 'EXEC', 'MGET a b'],
      /^-PARTIAL these keys were not changed: "failed" "b";.* \*2 \$1 1 \$-1$/,
    ],
    [
      'do not report a partial write if they only read',
      ['MULTI', 'MGET a failed unknown', 'EXEC'],
      /^-UNAVAILABLE the key could not be read: no quorum$/,
    ],
    [
      'still cannot guard one key with a WATCH of another',
      ['WATCH a', 'MULTI', 'SET b 1', 'EXEC', 'GET b'],
      /^\+OK -EXECABORT .*WATCH guards one key \$-1$/,
    ],
  ])('%s', async (_, lines, expected) => {
    expect(await replies(lines, PER_KEY)).toMatch(expected);
  });

  test('start no further keys once the replies are too large', async () => {
    const previous = encodeList([bulk('x'.repeat(1_000_000))]);
    const store = storeAnswering(success({ ...APPLIED, previous }, NO_VERSION));
    const lines = Array.from({ length: 200 }, (_, i) => `GETDEL k${i}`);
    const reply = await replies(['MULTI', ...lines, 'EXEC'], PER_KEY, store);
    expect(reply.slice(0, 2_000)).toMatch(/^-PARTIAL .* "k199";.* replies exceed 67108864 bytes/);
  });
});

test.each(['not atomic', 'upgrade pending'] as const)(
  'EXEC replies with EXECABORT if the reason is "%s"',
  async (reason) => {
    const store = storeAnswering(failure('fail', reason));
    for (const line of ['SET a 1', 'GET a', 'MSET a 1 b 2', 'MGET a b']) {
      const reply = await replies(['MULTI', line, 'EXEC'], PER_KEY, store);
      expect(reply).toMatch(new RegExp(`^-EXECABORT .*: ${reason} `));
    }
  },
);

describe('MSET', () => {
  test('of several keys writes nothing, unless transactions may have several keys', async () => {
    const lines = ['mSet a 1 b 2', 'MGET a b'];
    expect(await replies(lines)).toMatch(/^-ERR .*multiKeyTransactions.* \*2 \$-1 \$-1$/);
    expect(await replies(lines, PER_KEY)).toBe('+OK *2 $1 1 $1 2');
  });

  test('of a repeated key writes only the last value', async () => {
    const store = new FailingStore();
    const write = jest.spyOn(store, 'write');
    expect(await replies(['MSET a 1 a 2', 'GET a'], {}, store)).toBe('+OK $1 2');
    expect(write).toHaveBeenCalledTimes(1);
  });
});

describe('scripts', () => {
  const digest = sha1Hex('return 7');

  test.each<[string, Line[], RegExp]>([
    [
      'are cached by a pipelined SCRIPT LOAD until SCRIPT FLUSH',
      [
        ['SCRIPT', 'LOAD', 'return 7'],
        `EVALSHA ${digest} 0`,
        'SCRIPT FLUSH',
        `EVALSHA ${digest} 0`,
      ],
      new RegExp(`^\\$40 ${digest} :7 \\+OK -NOSCRIPT `),
    ],
    [
      'are cached by a pipelined EVAL',
      [['EVAL', 'return 7', '0'], `EVALSHA_RO ${digest.toUpperCase()} 0`],
      /^:7 :7$/,
    ],
    [
      'are not cached if they do not compile',
      ['SCRIPT LOAD (', `SCRIPT EXISTS ${sha1Hex('(')}`],
      /^-ERR Error compiling script.* \*1 :0$/,
    ],
    [
      'may repeat their key, but not declare two',
      [
        ['EVAL', 'return #KEYS', '2', 'a', 'a'],
        ['EVAL', 'return #KEYS', '2', 'a', 'b'],
      ],
      /^:2 -ERR a script can declare only one key/,
    ],
    [
      'have no effect if they access another key, even in pcall',
      [evalOn('a', SET_OTHER), 'EXISTS a other'],
      /^-ERR the script had no effect.* :0$/,
    ],
    [
      'without a key cannot access the key that routes them',
      [['EVAL', "return redis.call('get', 'ringsim:no-key')", '0']],
      /^-ERR the script had no effect/,
    ],
    [
      'have no effect if they exceed a limit',
      [evalOn('a', "redis.call('set', KEYS[1], 1) while true do end"), 'GET a'],
      /^-ERR Script aborted .* \$-1$/,
    ],
  ])('%s', async (_, lines, expected) => {
    expect(await replies(lines)).toMatch(expected);
  });

  test('can be disabled, which leaves transactions working', async () => {
    const lines = [evalOn('a', 'return 1'), 'SCRIPT LOAD x', 'MULTI', 'INCR a', 'EXEC'];
    expect(await replies(lines, { scripting: false })).toMatch(
      /^(-ERR scripting is disabled[^-]*){2}\*1 :1$/,
    );
  });

  test('that are forwarded do not run on a node that disables them', () => {
    const input = {
      program: encodeScript('return 1', ['a'], []),
      key: 'a',
      entry: undefined,
      now: 1,
    };
    expect(evaluateProcedure(input, undefined).reply).toMatch(/^-ERR scripting is disabled/);
  });

  test.each([
    ['number', 10_000, 8],
    ['size', 16, 1_000_000],
  ])('are evicted by %s, least recently used first', (_, capacity, length) => {
    const cache = new ScriptCache();
    const add = (i: number) => cache.add(String(i).padEnd(length));
    const digests = Array.from({ length: capacity }, (_, i) => add(i));
    cache.get(digests[0]!);
    add(capacity);
    expect(digests.filter((each) => !cache.has(each))).toEqual([digests[1]]);
  });
});

test.each(['', 'x', '$7\r\ncommand\r\n$1\r\n2\r\n', '$4\r\npart\r\n$999\r\n'])(
  'the malformed procedure %j gets an error',
  (procedure) => {
    const output = evaluateProcedure(
      { program: procedure, key: 'a', entry: undefined, now: 1 },
      undefined,
    );
    expect(output).toMatchObject({
      status: 'stopped',
      reply: expect.stringMatching(/^-ERR/) as string,
    });
  },
);

describe('the documented number of commands', () => {
  const script = (count: number, call: string) => [
    evalOn('a', `for i = 1, ${count} do redis.call(${call}) end return 1`),
  ];
  const transaction = (count: number) => ['MULTI', ...times(count, 'INCR a'), 'EXEC'];
  const SET = "'set', KEYS[1], i";
  const FLOAT = "'incrbyfloat', KEYS[1], 1";

  test.each<[string, Line[], Line[]]>([
    ['About 1,400 with', script(1400, SET), script(1500, SET)],
    ['; 250 INCRBYFLOAT', script(250, FLOAT), script(260, FLOAT)],
    ['of its scripts | 8,000 on', transaction(8000), transaction(8200)],
  ])('%s', async (claim, allowed, tooMany) => {
    expect(readFileSync('docs/reference/redis.md', 'utf8')).toContain(claim);
    expect(await replies(allowed)).toMatch(/^(:1$|\*8000 )/);
    expect(await replies(tooMany)).toMatch(/^-.* (without|no) effect/);
  });
});
