/**
 * The memory that all of a node's tables for detecting duplicate requests share. When it runs out,
 * the largest table forgets its oldest entries.
 */

import { allowance, type MemoryLimitOptions } from './memory-budget';
import { knob, type KnobSource } from '../../host/knob';

export interface RetryTable {
  /** Its estimated memory use. */
  readonly bytes: number;
  /** Forgets some of its oldest entries. Repeated calls must empty the table. */
  shrink(): void;
}

/** Recent duplicates are detected even under a tiny memory limit. */
const BYTES_MIN = 4 * 1024 * 1024;
const BYTES_MAX = knob('retriesMemoryBytes', 256 * 1024 * 1024, 8192, 'causesErrors');

export class RetryMemory {
  readonly bytesMax: number;
  private readonly tables: RetryTable[] = [];

  constructor(
    options: MemoryLimitOptions,
    readonly host: KnobSource = {},
  ) {
    this.bytesMax = Math.min(
      BYTES_MAX.on(host),
      Math.max(BYTES_MIN, allowance(options, 'retries')),
    );
  }

  get bytes(): number {
    let bytes = 0;
    for (const table of this.tables) bytes += table.bytes;
    return bytes;
  }

  add(table: RetryTable): void {
    this.tables.push(table);
  }

  /** Called after a table has grown. */
  enforce(): void {
    while (this.bytes > this.bytesMax)
      this.tables.reduce((a, b) => (a.bytes >= b.bytes ? a : b)).shrink();
  }
}
