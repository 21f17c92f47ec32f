/** A storage machine that measures disk use after every disk operation. */

import { CHUNK_BYTES } from '../../../src/hash-table/storage/chunked-file';
import { NEW_WAL, NEW_SNAPSHOT, RECORD_FILES } from '../../../src/hash-table/storage/file-names';
import { LOG_DEFAULTS } from '../../../src/hash-table/storage/storage-options';
import { recordOf, StorageMachine } from './machine';

const MIB = 2 ** 20;
export const VALUE = 'v'.repeat(MIB / 16);

export class MeasuredMachine extends StorageMachine {
  peakMib = 0;
  largestTransfer = 0;
  private writes = 0;

  constructor() {
    // Checksums change no size, and would only slow the tests down.
    super({ ...LOG_DEFAULTS, checksum: false });
  }

  get usedMib(): number {
    const sizes = [...RECORD_FILES, NEW_WAL, NEW_SNAPSHOT].map((file) => {
      const result = this.host.files.perform({
        kind: 'readFile',
        file,
        range: { offset: 0, length: 0 },
      });
      return result.ok ? (result.size ?? 0) : 0;
    });
    return sizes.reduce((sum, size) => sum + size) / MIB;
  }

  override step(): boolean {
    const next = this.host.submitted[0]?.operation;
    const read = next?.kind === 'readFile' ? (next.range?.length ?? Infinity) : 0;
    const written = next && 'bytes' in next ? next.bytes.length : 0;
    this.largestTransfer = Math.max(this.largestTransfer, read, written);
    const hasStepped = super.step();
    this.peakMib = Math.max(this.peakMib, this.usedMib);
    return hasStepped;
  }

  /** Queues writes all at once, cycling through keys that hold `liveMib` in total. */
  write(mib: number, liveMib: number): this {
    for (let i = 0; i < 16 * mib; i++) {
      this.storage.put(`key ${i % (16 * liveMib)}`, { ...recordOf(++this.writes), value: VALUE });
    }
    return this;
  }

  stepUntil(isDone: () => boolean): this {
    while (!isDone()) if (!this.step()) throw new Error('storage went idle');
    return this;
  }
}

/** Writes `total` MiB over `live` MiB of keys, and asserts that disk use stays within its bound. */
export function expectBoundedDiskUse(live: number, total: number): void {
  const machine = new MeasuredMachine().settle().write(total, live).settle();
  expect(machine.done.filter(({ ok }) => ok)).toHaveLength(16 * total);
  const { recovered } = machine.crash('lost').settle();
  const stamps = Array.from(recovered!.values(), ({ version }) => version.timestamp);
  expect(stamps).toEqual(Array.from({ length: 16 * live }, (_, i) => 16 * (total - live) + i + 1));
  expect(machine.peakMib).toBeLessThan(3 * live + 64);
  expect(machine.largestTransfer).toBeLessThanOrEqual(CHUNK_BYTES);
}
