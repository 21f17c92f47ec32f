/** Generic key commands: deletion, existence, expiry and scanning. */

import { CURSOR_MAX } from './command-store';
import { NO_EXPIRY } from '../../../hash-table/data/record';
import {
  type CommandCall,
  type RespCommand,
  type DataCall,
  type DataCommand,
  CommandError,
  parseInteger,
  parseKey,
  requireShortPatterns,
  SYNTAX_ERROR,
  parseKeyword,
} from './command';
import { affordableKeys, matchesGlob } from './glob';
import { KEYS_UNKNOWN, readError, multiWriteError } from './error-replies';
import { toByteString } from '../protocol/byte-string';
import { array, bulk, integer, simple } from '../protocol/reply';
import type { Result } from '../../../hash-table/requests/command';

const COUNT_DEFAULT = 10;
/** Upper limit for the COUNT hint of SCAN, because a larger page would delay other clients. */
const COUNT_MAX = 10_000;
const CURSOR = /^[0-9]{1,16}$/;

function remove({ args, store, respond }: DataCall): void {
  const keys = args.slice(1).map(parseKey);
  store.removeEach(keys, (removed) => {
    const count = removed.filter(({ existed }) => existed).length;
    respond(multiWriteError(keys, removed) ?? integer(count));
  });
}

function exists({ args, store, respond }: DataCall): void {
  store.forEach<{ problem: string | undefined; isFound: boolean }>(
    args.slice(1).map(parseKey),
    (key, done) => {
      store.read(key, (found) => {
        done({ problem: readError(found), isFound: found.existed });
      });
    },
    (found) => {
      const problem = found.find((one) => one.problem !== undefined)?.problem;
      respond(problem ?? integer(found.filter(({ isFound }) => isFound).length));
    },
  );
}

function type({ args, store, respond }: DataCall): void {
  store.read(parseKey(args[1]!), (found) => {
    respond(readError(found) ?? simple(found.existed ? 'string' : 'none'));
  });
}

/**
 * Creates the handler for a command that reports a key's expiry, such as TTL.
 * @param convert maps the expiry time to the value to report, both in milliseconds
 */
function expiryCommand(
  convert: (expiresAt: number, now: number) => number,
  unitMs: number,
): DataCommand['run'] {
  return ({ args, store, now, respond }) => {
    store.read(parseKey(args[1]!), (found) => {
      const ms = convert(found.expiresAt, now());
      respond(readError(found) ?? integer(expiryNumber(found, ms, unitMs)));
    });
  };
}

/** As in Redis, returns -2 if the key does not exist and -1 if it has no expiry. */
function expiryNumber(found: Result, ms: number, unitMs: number): number {
  if (!found.existed) return -2;
  if (found.expiresAt === NO_EXPIRY) return -1;
  return Math.round(Math.max(ms, 0) / unitMs);
}

const asTtl = (expiresAt: number, now: number) => expiresAt - now;
const asTimestamp = (expiresAt: number) => expiresAt;

interface ScanOptions {
  pattern: string | undefined;
  type: string;
  count: number;
}

function parseScanOptions(words: readonly string[]): ScanOptions {
  const options: ScanOptions = { pattern: undefined, type: 'string', count: COUNT_DEFAULT };
  for (let i = 0; i < words.length; i += 2) {
    const value = words[i + 1];
    const name = parseKeyword(words[i]);
    if (value === undefined) throw new CommandError(SYNTAX_ERROR);
    if (name === 'match') {
      requireShortPatterns([value]);
      options.pattern = value;
    } else if (name === 'type') options.type = parseKeyword(value);
    else if (name === 'count') options.count = Math.min(parseInteger(value), COUNT_MAX);
    else throw new CommandError(SYNTAX_ERROR);
  }
  if (options.count < 1) throw new CommandError(SYNTAX_ERROR);
  return options;
}

function scan({ args, store, respond }: CommandCall): void {
  const cursor = args[1]!;
  if (!CURSOR.test(cursor) || Number(cursor) > CURSOR_MAX)
    throw new CommandError('ERR invalid cursor');
  const { pattern, type, count } = parseScanOptions(args.slice(2));
  store.scan(Number(cursor), Math.min(count, affordableKeys(pattern ?? '')), (page) => {
    if (page === undefined) {
      respond(KEYS_UNKNOWN);
      return;
    }
    const found = page.keys
      .map(toByteString)
      .filter((key) => pattern === undefined || matchesGlob(key, pattern));
    // All values are strings, so any other TYPE filter matches no keys.
    const shown = type === 'string' ? found : [];
    respond(array([bulk(String(page.next)), array(shown.map(bulk))]));
  });
}

function dbsize({ store, respond }: CommandCall): void {
  store.count((keys) => {
    respond(keys === undefined ? KEYS_UNKNOWN : integer(keys));
  });
}

export const KEY_COMMANDS: readonly DataCommand[] = [
  {
    name: 'del',
    arity: -2,
    summary: 'Deletes one or more keys; not atomic.',
    group: 'generic',
    isWrite: true,
    keys: [1, -1, 1],
    run: remove,
  },
  {
    name: 'unlink',
    arity: -2,
    summary: 'Deletes one or more keys, like DEL.',
    group: 'generic',
    isWrite: true,
    keys: [1, -1, 1],
    run: remove,
  },
  {
    name: 'exists',
    arity: -2,
    summary: 'Returns how many of the given keys exist.',
    group: 'generic',
    keys: [1, -1, 1],
    run: exists,
  },
  {
    name: 'touch',
    arity: -2,
    summary: 'Returns how many of the given keys exist, like EXISTS; access times are not tracked.',
    group: 'generic',
    keys: [1, -1, 1],
    run: exists,
  },
  {
    name: 'type',
    arity: 2,
    summary: 'Returns the type of a key: string, or none if it does not exist.',
    group: 'generic',
    keys: [1, 1, 1],
    run: type,
  },
  {
    name: 'ttl',
    arity: 2,
    summary: 'Returns the remaining TTL of a key in seconds.',
    group: 'generic',
    keys: [1, 1, 1],
    run: expiryCommand(asTtl, 1000),
  },
  {
    name: 'pttl',
    arity: 2,
    summary: 'Returns the remaining TTL of a key in milliseconds.',
    group: 'generic',
    keys: [1, 1, 1],
    run: expiryCommand(asTtl, 1),
  },
  {
    name: 'expiretime',
    arity: 2,
    summary: 'Returns the expiry time of a key as a Unix timestamp in seconds.',
    group: 'generic',
    keys: [1, 1, 1],
    run: expiryCommand(asTimestamp, 1000),
  },
  {
    name: 'pexpiretime',
    arity: 2,
    summary: 'Returns the expiry time of a key as a Unix timestamp in milliseconds.',
    group: 'generic',
    keys: [1, 1, 1],
    run: expiryCommand(asTimestamp, 1),
  },
];

export const SCAN_COMMANDS: readonly RespCommand[] = [
  {
    name: 'scan',
    arity: -2,
    summary: 'Iterates over the keys; returns a batch of keys and the next cursor.',
    group: 'generic',
    run: scan,
  },
  {
    name: 'dbsize',
    arity: 1,
    summary: 'Returns the approximate number of keys.',
    group: 'generic',
    run: dbsize,
  },
];
