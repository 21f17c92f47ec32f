/** String commands: GET, SET and their variants. */

import type { Answer } from '../key-values';
import {
  type Call,
  type Command,
  CommandError,
  keyOf,
  SYNTAX_ERROR,
  wordOf,
  wrongNumber,
} from './command';
import { type ExpiryOption, isExpiryOption, expiryOf } from './expiry';
import { readProblem, writeProblem, writesProblem } from './outcomes';
import { refusalOfOption } from './refused-commands';
import { array, bulk, integer, nothing, OK, type Protocol } from './reply';

/** Limit on the total size of the values in one MGET reply. */
const ANSWER_BYTES_MAX = 67_108_864;
const TOO_MUCH: Answer = {
  outcome: 'failed',
  reason: `the values exceed ${ANSWER_BYTES_MAX} bytes in total; request fewer keys at a time`,
};

function valueReply(answer: Answer, protocol: Protocol): string {
  if (answer.outcome === 'ok') return bulk(answer.value);
  return readProblem(answer) ?? nothing(protocol);
}

function get({ words, protocol, store, answer }: Call): void {
  store.read(keyOf(words[1]!), (found) => {
    answer(valueReply(found, protocol));
  });
}

function strlen({ words, store, answer }: Call): void {
  store.read(keyOf(words[1]!), (found) => {
    const length = found.outcome === 'ok' ? found.value.length : 0;
    answer(readProblem(found) ?? integer(length));
  });
}

function mget({ words, protocol, store, hold, answer }: Call): void {
  let bytes = 0;
  store.forEach<Answer>(
    words.slice(1).map(keyOf),
    (key, done) => {
      if (bytes > ANSWER_BYTES_MAX) {
        done(TOO_MUCH);
        return;
      }
      store.read(key, (found) => {
        const length = found.outcome === 'ok' ? found.value.length : 0;
        bytes += length;
        if (bytes <= ANSWER_BYTES_MAX) hold(length);
        done(bytes > ANSWER_BYTES_MAX ? TOO_MUCH : found);
      });
    },
    (found) => {
      const problem = found.find((one) => readProblem(one) !== undefined);
      answer(
        problem === undefined
          ? array(found.map((one) => valueReply(one, protocol)))
          : valueReply(problem, protocol),
      );
    },
  );
}

/** @param expiresAt undefined for no expiry; a time in the past deletes the key */
function write(call: Call, value: Buffer, expiresAt: number | undefined): void {
  const { words, store, answer } = call;
  const key = keyOf(words[1]!);
  const done = (written: Answer) => {
    answer(writeProblem(written) ?? OK);
  };
  if (expiresAt !== undefined && expiresAt <= Date.now()) store.remove(key, done);
  else store.put(key, value, expiresAt, done);
}

function set(call: Call): void {
  const [, , value, ...options] = call.words;
  let expiresAt: number | undefined;
  while (options.length > 0) {
    const option = wordOf(options.shift());
    const refusal = refusalOfOption(option);
    if (refusal !== undefined) throw new CommandError(refusal);
    const time = options.shift();
    if (!isExpiryOption(option) || time === undefined || expiresAt !== undefined) {
      throw new CommandError(SYNTAX_ERROR);
    }
    expiresAt = expiryOf(option, time, 'set');
  }
  write(call, value!, expiresAt);
}

/** Creates the handler for SETEX or PSETEX, which take a key, a TTL and a value. */
function setWith(option: ExpiryOption): Command['run'] {
  return (call) => {
    const [, , time, value] = call.words;
    write(call, value!, expiryOf(option, time!, call.name));
  };
}

function mset({ words, store, answer }: Call): void {
  if (words.length % 2 === 0) throw new CommandError(wrongNumber('mset'));
  const keys = words.filter((_, i) => i % 2 === 1).map(keyOf);
  store.forEach<Answer>(
    keys,
    (key, done, place) => {
      store.put(key, words[2 * place + 2]!, undefined, done);
    },
    (written) => {
      answer(writesProblem(keys, written) ?? OK);
    },
  );
}

export const STRING_COMMANDS: readonly Command[] = [
  {
    name: 'get',
    arity: 2,
    summary: 'Returns the value of a key.',
    group: 'string',
    keys: [1, 1, 1],
    run: get,
  },
  {
    name: 'set',
    arity: -3,
    summary: 'Sets the value of a key, with an optional expiry (EX, PX, EXAT or PXAT).',
    group: 'string',
    isWrite: true,
    keys: [1, 1, 1],
    run: set,
  },
  {
    name: 'setex',
    arity: 4,
    summary: 'Sets the value of a key with a TTL in seconds.',
    group: 'string',
    isWrite: true,
    keys: [1, 1, 1],
    run: setWith('ex'),
  },
  {
    name: 'psetex',
    arity: 4,
    summary: 'Sets the value of a key with a TTL in milliseconds.',
    group: 'string',
    isWrite: true,
    keys: [1, 1, 1],
    run: setWith('px'),
  },
  {
    name: 'mget',
    arity: -2,
    summary: 'Returns the values of several keys.',
    group: 'string',
    keys: [1, -1, 1],
    run: mget,
  },
  {
    name: 'mset',
    arity: -3,
    summary: 'Sets the values of several keys; not atomic.',
    group: 'string',
    isWrite: true,
    keys: [1, -1, 2],
    run: mset,
  },
  {
    name: 'strlen',
    arity: 2,
    summary: 'Returns the length of a value in bytes.',
    group: 'string',
    keys: [1, 1, 1],
    run: strlen,
  },
];
