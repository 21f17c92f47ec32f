/** Estimates the V8 heap use of a record from the lengths of its key and values. */

import { valuesLength } from './record';
import type { StoredRecord } from '../../host/stored-record';

/** An operation is large if it moves more bytes than this. A smaller one counts as this much. */
export const SMALL_BYTES = 16_384;

/**
 * The estimated fixed memory cost of a record, including its version and index entries. It is high
 * enough to cover a tombstone too, so a delete never increases the estimated memory use.
 */
const RECORD_OVERHEAD_BYTES = 600;
/**
 * Estimated memory per key character. It exceeds one byte because a key may be held as several
 * strings, or with two bytes per character.
 */
const BYTES_PER_KEY_CHARACTER = 3;
/** The estimated memory cost of each sibling, receipt and vector entry under vector clocks. */
const HISTORY_ITEM_BYTES = 160;

export function recordBytes(
  key: string,
  record: (Pick<StoredRecord, 'value'> & Partial<StoredRecord>) | undefined,
): number {
  if (record === undefined) return 0;
  const bytes = RECORD_OVERHEAD_BYTES + BYTES_PER_KEY_CHARACTER * key.length + valuesLength(record);
  const { version, siblings, receipts } = record;
  const items = (version?.vector?.length ?? 0) + (siblings?.length ?? 0) + (receipts?.length ?? 0);
  return bytes + HISTORY_ITEM_BYTES * items;
}
