/** KEYS and FLUSHDB, which scan the whole cluster page by page and are therefore not atomic. */

import { toByteString } from '../protocol/byte-string';
import { array, bulk, error, OK } from '../protocol/reply';
import {
  type CommandCall,
  CommandError,
  parseKeyword,
  requireShortPatterns,
  type RespCommand,
  SYNTAX_ERROR,
} from './command';
import { type Ending, flushError, KEYS_UNKNOWN, SCAN_FAILED } from './error-replies';
import { affordableKeys, matchesGlob } from './glob';

const PAGE_KEYS = 1_000;
/** The limits of KEYS: the number of keys that it examines, and the size of its reply. */
const EXAMINED_MAX = 100_000;
const REPLY_BYTES_MAX = 16_777_216;
const TOO_MANY_KEYS = error(
  `ERR KEYS is limited to clusters of ${EXAMINED_MAX} keys and replies of ${REPLY_BYTES_MAX} bytes; use SCAN`,
);

function keys({ args, store, hold, respond }: CommandCall): void {
  requireShortPatterns([args[1]!]);
  const pattern = args[1]!;
  const found: string[] = [];
  let examined = 0;
  let bytes = 0;
  store.scanAll(
    Math.min(PAGE_KEYS, affordableKeys(pattern)),
    (page, proceed) => {
      const matches = page.map(toByteString).filter((key) => matchesGlob(key, pattern));
      const added = matches.reduce((sum, key) => sum + bulk(key).length, 0);
      found.push(...matches);
      examined += page.length;
      bytes += added;
      hold(added);
      proceed(examined <= EXAMINED_MAX && bytes <= REPLY_BYTES_MAX);
    },
    (end) => {
      if (end === 'complete') respond(array(found.map(bulk)));
      else respond(end === 'stopped' ? TOO_MANY_KEYS : KEYS_UNKNOWN);
    },
  );
}

/** Replies only once the keys are deleted, even with ASYNC, so that later commands miss them. */
function flush({ args, store, respond }: CommandCall): void {
  const mode = args.length === 1 ? 'sync' : parseKeyword(args[1]);
  if (args.length > 2 || (mode !== 'sync' && mode !== 'async'))
    throw new CommandError(SYNTAX_ERROR);
  let deleted = 0;
  let problem: Ending | undefined;
  store.scanAll(
    PAGE_KEYS,
    (page, proceed) => {
      store.removeEach(page, (removed) => {
        const failures = removed.filter(({ outcome }) => outcome !== 'ok');
        deleted += removed.filter(({ existed }) => existed).length;
        problem = failures.find(({ outcome }) => outcome === 'unknown') ?? failures[0];
        proceed(problem === undefined);
      });
    },
    (end) => {
      const cause = problem ?? { outcome: 'fail', reason: SCAN_FAILED };
      respond(end === 'complete' ? OK : flushError(cause, deleted));
    },
  );
}

export const KEYSPACE_COMMANDS: readonly RespCommand[] = [
  {
    name: 'keys',
    arity: 2,
    summary: 'Returns the keys that match a pattern; not atomic.',
    group: 'generic',
    run: keys,
  },
  ...['flushdb', 'flushall'].map((name): RespCommand => ({
    name,
    arity: -1,
    summary: 'Deletes all keys; not atomic.',
    // Unlike in Redis, this is not a server command, so a failed SELECT blocks it.
    group: 'generic',
    isWrite: true,
    run: flush,
  })),
];
