/** String commands: GET, SET and their variants. */

import type { StoredRecord } from '../../../host/stored-record';
import { decodeContext, encodeContext, INVALID_CONTEXT } from './context-token';
import { deleteCommand, putCommand, type Result } from '../../../hash-table/requests/command';
import {
  type DataCall,
  type DataCommand,
  CommandError,
  parseKey,
  SYNTAX_ERROR,
  parseInt64,
  arityError,
} from './command';
import { type ExpiryOption, expiryTimeOf, parseExpiry } from './expiry-options';
import { readError, writeError, multiWriteError, withAdvice } from './error-replies';
import { type ChangeReply, previousValue, runChange } from './run-change';
import { conditionOf, expiryOf, parseOptions, SET_GRAMMAR } from './set-options';
import { array, bulk, error, integer, nullReply, OK, type RespVersion } from '../protocol/reply';

/** Limit on the total size of the values in one MGET reply. */
const REPLY_BYTES_MAX = 67_108_864;
const REPLY_TOO_LARGE = readError({
  outcome: 'fail',
  reason: `the values exceed ${REPLY_BYTES_MAX} bytes in total; request fewer keys at a time`,
})!;

function valueReply(answer: Result, protocol: RespVersion): string {
  if (answer.existed) return bulk(answer.previous);
  return readError(answer) ?? nullReply(protocol);
}

export function get({ args, protocol, store, respond }: DataCall): void {
  store.read(parseKey(args[1]!), (found) => {
    respond(valueReply(found, protocol));
  });
}

/**
 * Returns a value and its expiry time from one read, so that both belong to the same write. With
 * vector clocks, another pair follows for each older sibling.
 */
function getRecord({ args, protocol, store, respond }: DataCall): void {
  store.read(parseKey(args[1]!), (found) => {
    if (!found.existed) {
      respond(valueReply(found, protocol));
      return;
    }
    const values = found.siblings?.values ?? [
      { value: found.previous, expiresAt: found.expiresAt },
    ];
    respond(
      array(values.flatMap(({ value, expiresAt }) => [bulk(value), integer(expiresAt || -1)])),
    );
  });
}

function getSiblings({ args, store, respond }: DataCall): void {
  const key = parseKey(args[1]!);
  store.read(key, (found) => {
    const { siblings } = found;
    if (siblings === undefined) {
      respond(readError(found) ?? error(`ERR ${withAdvice('no vector clocks')}`));
      return;
    }
    const values = siblings.values.map(({ value }) => value);
    respond(array([encodeContext(key, siblings.context), ...values].map(bulk)));
  });
}

function strlen({ args, store, respond }: DataCall): void {
  store.read(parseKey(args[1]!), (found) => {
    respond(readError(found) ?? integer(found.previous.length));
  });
}

function getRange({ args, store, respond }: DataCall): void {
  const start = parseInt64(args[2]!);
  const end = parseInt64(args[3]!);
  store.read(parseKey(args[1]!), (found) => {
    const value = found.previous;
    // As in Redis, an offset before the start of the value selects its first byte.
    const indexOf = (offset: bigint) =>
      Math.max(Number(offset) + (offset < 0 ? value.length : 0), 0);
    const isReversed = start < 0 && start > end;
    respond(
      readError(found) ?? bulk(isReversed ? '' : value.slice(indexOf(start), indexOf(end) + 1)),
    );
  });
}

function mget({ args, protocol, store, hold, respond }: DataCall): void {
  let bytes = 0;
  store.forEach<Result | undefined>(
    args.slice(1).map(parseKey),
    (key, done) => {
      if (bytes > REPLY_BYTES_MAX) {
        done(undefined);
        return;
      }
      store.read(key, (found) => {
        const { length } = found.previous;
        bytes += length;
        if (bytes <= REPLY_BYTES_MAX) hold(length);
        done(bytes > REPLY_BYTES_MAX ? undefined : found);
      });
    },
    (found) => {
      const problem = found.map((one) => (one ? readError(one) : REPLY_TOO_LARGE)).find(Boolean);
      respond(problem ?? array(found.map((one) => valueReply(one!, protocol))));
    },
  );
}

/**
 * Stores a value under the command's key and sends the reply.
 * @param expiresAt undefined for no expiry; a time in the past deletes the key, unless there is a context
 */
function write(
  call: DataCall,
  value: string,
  expiresAt: number | undefined,
  context?: StoredRecord,
): void {
  const { args, store, respond } = call;
  const key = parseKey(args[1]!);
  const done = (written: Result) => {
    respond(writeError(written) ?? OK);
  };
  const isExpired = expiresAt !== undefined && expiresAt <= call.now();
  if (isExpired && context === undefined) store.submit(deleteCommand(key), done);
  else store.submit(putCommand(key, value, expiresAt, 'at', context), done);
}

function set(call: DataCall): void {
  const [, key, value] = call.args;
  const options = parseOptions(call.args.slice(3), SET_GRAMMAR);
  const now = call.now();
  const expiry = expiryOf(options, 'set', now);
  const token = options.context?.argument;
  if ((options.condition ?? options.get) === undefined && expiry.expiry !== 'keep') {
    const context = token === undefined ? undefined : parseContext(parseKey(key!), token);
    write(call, value!, expiryTimeOf(expiry, now), context);
    return;
  }
  if (token !== undefined) throw new CommandError(SYNTAX_ERROR);
  const operand = value!;
  const change = { action: 'set', operand, ...conditionOf(options), ...expiry } as const;
  if (options.get === undefined) runChange(call, change, okIfApplied);
  else runChange(call, { ...change, returns: 'previous' }, previousValue);
}

const okIfApplied: ChangeReply = ({ status }, protocol) =>
  status === 'applied' ? OK : nullReply(protocol);

function parseContext(key: string, token: string): StoredRecord {
  const context = decodeContext(key, token);
  if (context === undefined) throw new CommandError(`ERR CONTEXT ${INVALID_CONTEXT}`);
  return context;
}

/** Creates the handler for SETEX or PSETEX, which take a key, a TTL and a value. */
function setWith(option: ExpiryOption): DataCommand['run'] {
  return (call) => {
    const [, , time, value] = call.args;
    const now = call.now();
    write(call, value!, expiryTimeOf(parseExpiry(option, time!, call.name, now), now));
  };
}

function mset({ args, store, respond }: DataCall): void {
  if (args.length % 2 === 0) throw new CommandError(arityError('mset'));
  // Only the last value of a repeated key is written, so that no client sees an earlier one.
  const values = new Map<string, string>();
  for (let i = 1; i < args.length; i += 2) values.set(parseKey(args[i]!), args[i + 1]!);
  const keys = [...values.keys()];
  store.forEach<Result>(
    keys,
    (key, done) => {
      store.submit(putCommand(key, values.get(key)!), done);
    },
    (written) => {
      respond(multiWriteError(keys, written) ?? OK);
    },
  );
}

export const STRING_COMMANDS: readonly DataCommand[] = [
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
    name: 'getsiblings',
    arity: 2,
    summary: 'With vector clocks, returns the context of a key and then all of its values.',
    group: 'string',
    keys: [1, 1, 1],
    run: getSiblings,
  },
  {
    name: 'set',
    arity: -3,
    summary: 'Sets the value of a key, with an optional condition and expiry time.',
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
    summary: 'Sets the values of keys; more than one needs multiKeyTransactions.',
    group: 'string',
    isWrite: true,
    keys: [1, -1, 2],
    run: mset,
  },
  {
    name: 'getrange',
    arity: 4,
    summary: 'Returns the bytes of a value between two offsets, inclusive.',
    group: 'string',
    keys: [1, 1, 1],
    run: getRange,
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
