/**
 * Combines a node's pages of changes into one SyncKeys response. A caller that ignores
 * `remaining_ranges` stops when nothing is missing, so such a response must cover all its ranges.
 */

import type { ChangesPage, ChangesRequest } from '../../hash-table/requests/local-changes';

/**
 * The limit on deletions of keys that the caller did not list. Together with one request (which
 * bounds the listed keys) and one page, it stays below the 4 MiB that clients accept by default.
 */
const DELETION_BYTES_MAX = 512 * 1024;
/** The encoded size of a deletion, without its key. */
const ENTRY_BYTES = 18;

/** Reads pages until one has a value that the caller lacks, or the ranges end. */
export async function collectChanges(
  { ranges, known }: ChangesRequest,
  readPage: (request: ChangesRequest) => Promise<ChangesPage>,
): Promise<ChangesPage> {
  const listed = new Set(known.map(([key]) => key));
  const records: ChangesPage['records'][number][] = [];
  let remaining = ranges;
  /** The ranges from the first page whose deletions did not fit. */
  let deferred: typeof ranges | undefined;
  let bytes = 0;
  let hasValue = false;
  while (!hasValue && remaining.length > 0) {
    if (bytes > DELETION_BYTES_MAX) deferred ??= remaining;
    const page = await readPage({ ranges: remaining, known });
    for (const entry of page.records) {
      const [key, { deleted }] = entry;
      if (!deleted) hasValue = true;
      else if (!listed.has(key)) {
        if (deferred !== undefined) continue;
        bytes += Buffer.byteLength(key) + ENTRY_BYTES;
      }
      records.push(entry);
    }
    remaining = page.remaining;
  }
  return { records, remaining: deferred ?? remaining };
}
