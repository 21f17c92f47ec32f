/**
 * A model of the table that `lsm` storage uses: a sorted map, plus the batches that have not been
 * flushed. It models what the engine guarantees and how it fails, but not its files or compaction.
 */

import { SortedMap } from '../host/base/sorted-map';
import type { Table, TableChange, TableFailure, TableOperation, TableRow } from '../host/table';
import type { RandomSource } from './file-system';

export type TableOutcome = 'ok' | 'full' | TableFailure;

/** The faults of the disk that holds the table. */
export interface DiskCondition {
  readonly isFull: boolean;
  readonly errors: readonly string[];
}

/** The number of neighboring rows that one checksum covers. */
const ROWS_PER_BLOCK = 4;

export class SimulatedTable implements Table {
  private rows = new SortedMap<Uint8Array>();
  /** For each unflushed batch, oldest first, the changes that undo it. */
  private unflushed: TableChange[][] = [];
  /** The first and last key of each corrupt block. */
  private damaged: (readonly [first: string, last: string])[] = [];

  /** @param draws decides how many unflushed batches survive a crash */
  constructor(
    private readonly disk: DiskCondition,
    private readonly draws: RandomSource,
  ) {}

  get(key: string): Uint8Array | undefined | TableFailure {
    return this.failureIn(key, `${key}\0`) ?? this.rows.get(key);
  }

  scan(from: string, to: string, limit: number): readonly TableRow[] | TableFailure {
    const rows = this.rows.range(from, to, limit);
    return this.failureIn(from, rows.length < limit ? to : `${rows.at(-1)![0]}\0`) ?? rows;
  }

  setAside(): boolean {
    if (this.disk.errors.includes('write')) return false;
    this.restore([]);
    return true;
  }

  perform(operation: TableOperation): TableOutcome {
    const { errors, isFull } = this.disk;
    if (errors.includes(operation.kind === 'tableFlush' ? 'sync' : 'write')) return 'failed';
    if (isFull) return 'full';
    switch (operation.kind) {
      case 'tableOpen':
        // A table is opened once in each boot, so the previous boot ended with these unflushed.
        undo(this.rows, this.unflushed.slice(this.draws.below(this.unflushed.length + 1)));
        this.unflushed = [];
        return 'ok';
      case 'tableWrite':
        this.unflushed.push(write(this.rows, operation.changes));
        return 'ok';
      case 'tableFlush':
        this.unflushed = [];
        return 'ok';
      case 'tableCompact':
        return this.damaged.length > 0 ? 'damaged' : 'ok';
    }
  }

  /**
   * Corrupts a random block, so that every read of it fails. Returns the position of its first row,
   * or undefined if the table is empty.
   */
  rot(draws: RandomSource): number | undefined {
    if (this.rows.size === 0) return undefined;
    const position = draws.below(this.rows.size);
    const block = this.rows.entries().slice(position, position + ROWS_PER_BLOCK);
    this.damaged.push([block[0]![0], block.at(-1)![0]]);
    return position;
  }

  /** Returns the flushed rows. */
  copy(): readonly TableRow[] {
    const rows = new SortedMap<Uint8Array>();
    write(rows, this.rows.entries());
    undo(rows, this.unflushed);
    return rows.entries();
  }

  /** Durably replaces all rows. */
  restore(rows: readonly TableRow[]): void {
    this.rows = new SortedMap();
    write(this.rows, rows);
    this.unflushed = [];
    this.damaged = [];
  }

  private failureIn(from: string, to: string): TableFailure | undefined {
    if (this.disk.errors.includes('read')) return 'failed';
    return this.damaged.some(([first, last]) => first < to && last >= from) ? 'damaged' : undefined;
  }
}

/** Applies changes, and returns the changes that undo them. */
function write(rows: SortedMap<Uint8Array>, changes: readonly TableChange[]): TableChange[] {
  const before = changes.map(([key]): TableChange => [key, rows.get(key)]);
  for (const [key, value] of changes) {
    if (value === undefined) rows.delete(key);
    else rows.set(key, value);
  }
  return before;
}

function undo(rows: SortedMap<Uint8Array>, batches: readonly TableChange[][]): void {
  for (const changes of [...batches].reverse()) write(rows, changes);
}
