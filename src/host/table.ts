/**
 * An ordered key-value table on a node's disk, which `lsm` storage keeps its records in. Real nodes
 * implement it with RocksDB, and the simulator with a model. Keys are strings of characters below
 * U+0100, and are ordered by character code.
 */

/** The name of the table among a node's files. */
export const TABLE = 'table';

/** A key and its value. */
export type TableRow = readonly [key: string, value: Uint8Array];
/** A row to write, or a key to delete if the value is undefined. */
export type TableChange = readonly [key: string, value: Uint8Array | undefined];

/** A read that found corrupt data (`damaged`), or that the disk could not perform (`failed`). */
export type TableFailure = 'damaged' | 'failed';

/**
 * An operation that changes the table. It completes independently of file operations. Batches take
 * effect in submission order, but other table operations may overtake each other.
 */
export type TableOperation =
  /** Opens the table, or creates an empty one. Must succeed in each boot before the table is used. */
  | { readonly kind: 'tableOpen' }
  /**
   * Writes a batch atomically. It may be visible before its result arrives. A crash keeps only a
   * prefix of the batches that have not been flushed.
   */
  | { readonly kind: 'tableWrite'; readonly changes: readonly TableChange[] }
  /** Makes all batches durable that completed before this operation was submitted. */
  | { readonly kind: 'tableFlush' }
  /**
   * Frees the disk space of deleted and overwritten rows. It needs space for a copy of the others,
   * which take about `liveBytes`.
   */
  | { readonly kind: 'tableCompact'; readonly liveBytes: number };

/** The synchronous operations on a table. A read never reports a corrupt row as missing. */
export interface Table {
  /** Returns a row's value, or undefined if there is no such row. */
  get(key: string): Uint8Array | undefined | TableFailure;
  /** Returns the first `limit` rows whose keys are at least `from` and less than `to`. */
  scan(from: string, to: string, limit: number): readonly TableRow[] | TableFailure;
  /**
   * Closes the table and renames its files, so that the next `tableOpen` creates an empty one.
   * Returns false if that failed.
   */
  setAside(): boolean;
}

export function isTableOperation(operation: {
  readonly kind: string;
}): operation is TableOperation {
  return operation.kind.startsWith('table');
}
