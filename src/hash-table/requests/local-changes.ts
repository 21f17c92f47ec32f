/** Lists the records on one node that an external replica lacks, one bounded page at a time. */

import type { Store } from '../store/store';
import {
  mergeRanges,
  rangesContain,
  subtractRange,
  type TokenRange,
} from '../ring/placement/token-range';
import { compareTimes, tombstone, VALUE_BYTES_MAX } from '../data/record';
import type { HybridTime, StoredRecord } from '../../host/stored-record';

/** About how many keys one page examines. */
const KEYS_MAX = 1_000;
/** A page ends once its keys and values reach this length. */
const CHARACTERS_MAX = 1024 * 1024;
export const PAGE_BYTES_MAX = CHARACTERS_MAX + VALUE_BYTES_MAX;

export interface ChangesRequest {
  readonly ranges: readonly TokenRange[];
  /** The keys that the external replica has, each with the timestamp of its version. */
  readonly known: readonly (readonly [string, HybridTime])[];
}

export interface ChangesPage {
  /** The keys and their records. An expired value is listed as a tombstone. */
  readonly records: readonly (readonly [string, StoredRecord])[];
  /** The token ranges that were not examined; empty after the last page. */
  readonly remaining: readonly TokenRange[];
}

/**
 * Returns the first page of the local records in some token ranges, or undefined if this node is
 * rebuilding and may therefore lack acknowledged writes.
 */
export function localChanges(
  store: Store,
  { ranges, known }: ChangesRequest,
): ChangesPage | undefined {
  if (store.recovery.mayLackData) return undefined;
  const merged = mergeRanges(ranges);
  const times = new Map(known);
  const records: [string, StoredRecord][] = [];
  const { keys, next } = store.keysFrom(merged[0]?.first ?? 0, KEYS_MAX);
  let end = next === 0 ? Infinity : next;
  let characters = 0;
  for (const { key, point, version, holds } of keys.toSorted((a, b) => a.point - b.point)) {
    if (point >= end) break;
    const deleted = holds !== 'value';
    if (!rangesContain(merged, point) || !isNewer(version, deleted, times.get(key))) continue;
    // This can load the value from disk, so it must come after the filters.
    const record = deleted ? tombstone(version) : store.replica.get(key)!;
    records.push([key, record]);
    characters += key.length + record.value.length;
    // Keys with the same token stay on one page, because a range cannot separate them.
    if (characters >= CHARACTERS_MAX) end = point + 1;
  }
  return { records, remaining: subtractRange(merged, { first: 0, last: end - 1 }) };
}

function isNewer(version: HybridTime, deleted: boolean, known: HybridTime | undefined): boolean {
  const order = known === undefined ? 1 : compareTimes(version, known);
  // An expired value becomes a tombstone with the same timestamp.
  return order > 0 || (order === 0 && deleted);
}
