/** String commands: GET, SET and their variants. */

import type { StoreResult } from '../../key-value-store';
import {
  type CommandCall,
  type RespCommand,
  CommandError,
  parseKey,
  SYNTAX_ERROR,
  parseKeyword,
  arityError,
} from './command';
import { type ExpiryOption, isExpiryOption, parseExpiry } from './expiry-options';
import { readError, writeError, multiWriteError } from './error-replies';
import { unsupportedOptionError } from './unsupported-commands';
import { array, bulk, integer, nullReply, OK, type RespVersion } from '../reply';

/** Limit on the total size of the values in one MGET reply. */
const REPLY_BYTES_MAX = 67_108_864;
const REPLY_TOO_LARGE: StoreResult = {
  outcome: 'failed',
  reason: `the values exceed ${REPLY_BYTES_MAX} bytes in total; request fewer keys at a time`,
};

function valueReply(answer: StoreResult, protocol: RespVersion): string {
  if (answer.outcome === 'ok') return bulk(answer.value);
  return readError(answer) ?? nullReply(protocol);
}

function get({ args, protocol, store, respond }: CommandCall): void {
  store.read(parseKey(args[1]!), (found) => {
    respond(valueReply(found, protocol));
  });
}

/** Returns a value and its expiry time from one read, so that both belong to the same write. */
function getRecord({ args, protocol, store, respond }: CommandCall): void {
  store.read(parseKey(args[1]!), (found) => {
    if (found.outcome === 'ok') respond(array([bulk(found.value), integer(found.expiresAt ?? -1)]));
    else respond(valueReply(found, protocol));
  });
}

function strlen({ args, store, respond }: CommandCall): void {
  store.read(parseKey(args[1]!), (found) => {
    const length = found.outcome === 'ok' ? found.value.length : 0;
    respond(readError(found) ?? integer(length));
  });
}

function mget({ args, protocol, store, hold, respond }: CommandCall): void {
  let bytes = 0;
  store.forEach<StoreResult>(
    args.slice(1).map(parseKey),
    (key, done) => {
      if (bytes > REPLY_BYTES_MAX) {
        done(REPLY_TOO_LARGE);
        return;
      }
      store.read(key, (found) => {
        const length = found.outcome === 'ok' ? found.value.length : 0;
        bytes += length;
        if (bytes <= REPLY_BYTES_MAX) hold(length);
        done(bytes > REPLY_BYTES_MAX ? REPLY_TOO_LARGE : found);
      });
    },
    (found) => {
      const problem = found.find((one) => readError(one) !== undefined);
      respond(
        problem === undefined
          ? array(found.map((one) => valueReply(one, protocol)))
          : valueReply(problem, protocol),
      );
    },
  );
}

/**
 * Stores a value under the command's key and sends the reply.
 * @param expiresAt undefined for no expiry; a time in the past deletes the key
 */
function write(call: CommandCall, value: Buffer, expiresAt: number | undefined): void {
  const { args, store, respond } = call;
  const key = parseKey(args[1]!);
  const done = (written: StoreResult) => {
    respond(writeError(written) ?? OK);
  };
  if (expiresAt !== undefined && expiresAt <= Date.now()) store.remove(key, done);
  else store.put(key, value, expiresAt, done);
}

function set(call: CommandCall): void {
  const [, , value, ...options] = call.args;
  let expiresAt: number | undefined;
  while (options.length > 0) {
    const option = parseKeyword(options.shift());
    const unsupported = unsupportedOptionError(option);
    if (unsupported !== undefined) throw new CommandError(unsupported);
    const time = options.shift();
    if (!isExpiryOption(option) || time === undefined || expiresAt !== undefined) {
      throw new CommandError(SYNTAX_ERROR);
    }
    expiresAt = parseExpiry(option, time, 'set');
  }
  write(call, value!, expiresAt);
}

/** Creates the handler for SETEX or PSETEX, which take a key, a TTL and a value. */
function setWith(option: ExpiryOption): RespCommand['run'] {
  return (call) => {
    const [, , time, value] = call.args;
    write(call, value!, parseExpiry(option, time!, call.name));
  };
}

function mset({ args, store, respond }: CommandCall): void {
  if (args.length % 2 === 0) throw new CommandError(arityError('mset'));
  const keys = args.filter((_, i) => i % 2 === 1).map(parseKey);
  store.forEach<StoreResult>(
    keys,
    (key, done, index) => {
      store.put(key, args[2 * index + 2]!, undefined, done);
    },
    (written) => {
      respond(multiWriteError(keys, written) ?? OK);
    },
  );
}

export const STRING_COMMANDS: readonly RespCommand[] = [
  {
    name: 'get',
    arity: 2,
    summary: 'Returns the value of a key.',
    group: 'string',
    keys: [1, 1, 1],
    run: get,
  },
  {
    name: 'getrecord',
    arity: 2,
    summary: 'Returns the value of a key and its expiry time in Unix milliseconds, or -1.',
    group: 'string',
    keys: [1, 1, 1],
    run: getRecord,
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
