/** Lets offline tools read the records of a stopped node. */

import { HashTrie } from '../../host/base/hash-trie';
import { IDENTITY_KEY, isDataComplete, recordsDamage } from '../data/loss-marker';
import { INTERNAL_KEY_PREFIX } from '../data/record';
import type { StoredRecord } from '../../host/stored-record';
import type { DiskTask } from './disk-task';
import { TABLE_FORMAT_VERSION } from './file-header';
import { findNewerFormat, openFiles } from './recovery';
import { Replay } from './replay';

/**
 * Why the records cannot be read: a file has a `newer` format or is `damaged`, or the data is
 * `incomplete` because the node lost its storage and has not finished rebuilding. If that
 * storage was in this directory, the data is `setAside` instead. A directory of `lsm` storage must
 * be read with `readTableRecords`.
 */
export type StoredRecordsProblem = 'newer' | 'damaged' | 'incomplete' | 'setAside' | 'lsm';

/** The problem that a data loss marker reveals, if any. */
export function lossOf(marker: StoredRecord | undefined): 'incomplete' | 'setAside' | undefined {
  if (isDataComplete(marker)) return undefined;
  return marker !== undefined && recordsDamage(marker) ? 'setAside' : 'incomplete';
}

/**
 * Calls `visit` once for each client key with the record that recovery would load, which may be a
 * tombstone or expired. Opens each file once, and modifies none. If a problem is returned, the visited records are
 * not the node's complete data.
 *
 * The files are replayed twice, so that memory holds only the keys in the WAL and no values.
 */
export function* readStoredRecords(
  visit: (key: string, record: StoredRecord) => void,
): DiskTask<StoredRecordsProblem | undefined> {
  const files = yield* openFiles();
  if (files.snapshot.version === TABLE_FORMAT_VERSION) return 'lsm';
  if (findNewerFormat(files) !== undefined) return 'newer';
  const lastChanges = new HashTrie<number>();
  let marker: StoredRecord | undefined;
  const indexed = yield* new Replay(files, true, ({ key, record, number }, source) => {
    if (key === IDENTITY_KEY) marker = record;
    if (source === 'log') lastChanges.set(key, number);
  }).run();
  if ('file' in indexed) return 'damaged';
  const loss = lossOf(marker);
  if (loss !== undefined) return loss;
  const visited = yield* new Replay(files, true, ({ key, record, number }, source) => {
    const isLatest = lastChanges.get(key) === (source === 'log' ? number : undefined);
    if (isLatest && record !== undefined && !key.startsWith(INTERNAL_KEY_PREFIX))
      visit(key, record);
  }).run();
  return 'file' in visited ? 'damaged' : undefined;
}
