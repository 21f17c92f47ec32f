/** Disk use of a WAL on the simulated disk, checked after every disk operation. */

import { CHUNK_BYTES } from '../../../src/node/storage/chunked-file';
import { NEW_WAL, NEW_SNAPSHOT, RECORD_FILES } from '../../../src/node/storage/file-names';
import { LOG_DEFAULTS } from '../../../src/node/storage/storage-options';
import { tombstone } from '../../../src/node/store/record';
import { recordOf, StorageMachine } from './machine';
import { logBytes } from './whole-files';

const MIB = 2 ** 20;
const VALUE = 'v'.repeat(MIB / 16);

class MeasuredMachine extends StorageMachine {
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

test.each([
  [1, 80],
  [32, 192],
])('%i MiB of live data stay within the bound during %i MiB of writes', (live, total) => {
  const machine = new MeasuredMachine().settle().write(total, live).settle();
  expect(machine.done.filter(({ ok }) => ok)).toHaveLength(16 * total);
  const { recovered } = machine.crash('lost').settle();
  const stamps = Array.from(recovered!.values(), ({ version }) => version.timestamp);
  expect(stamps).toEqual(Array.from({ length: 16 * live }, (_, i) => 16 * (total - live) + i + 1));
  expect(machine.peakMib).toBeLessThan(3 * live + 64);
  expect(machine.largestTransfer).toBeLessThanOrEqual(CHUNK_BYTES);
});

test('repeated crashes during compaction do not grow the files', () => {
  const machine = new MeasuredMachine().settle();
  const used = [1, 2, 3].map((round) => {
    machine.write(60, 4).stepUntil(() => machine.told('snapshotBegun').length === round);
    for (let i = 0; i < 40; i++) machine.step();
    machine.crash('kept').stepUntil(() => machine.recovered !== undefined);
    return machine.usedMib;
  });
  expect(machine.told('snapshotTaken')).toEqual([]);
  expect(used[2]).toBe(used[1]);
  expect(machine.settle().usedMib).toBeLessThan(1.5 * 4 + 16);
});

test.each(['tombstones', 'removals'])('%s free space without further writes', (kind) => {
  const machine = new MeasuredMachine().settle().write(20, 20).settle().crash('lost').settle();
  expect(machine.told('snapshotBegun')).toEqual([]);
  for (const key of machine.recovered!.keys()) {
    if (kind === 'removals') machine.storage.remove(key);
    else machine.storage.put(key, tombstone(recordOf(1000).version));
  }
  expect(machine.settle().usedMib).toBeLessThan(1);
});

describe('an oversized WAL from an earlier version', () => {
  function oversized(): MeasuredMachine {
    const machine = new MeasuredMachine();
    const entries = Array.from({ length: 16 * 18 }, (_, i) => {
      return { number: i + 1, key: 'key 0', record: { ...recordOf(i), value: VALUE } };
    });
    machine.host.files.restore({
      records: new Map(),
      files: new Map([['log', logBytes(entries, false)]]),
    });
    return machine;
  }

  test('is read in chunks and compacted at startup', () => {
    const machine = oversized().settle();
    expect(machine.usedMib).toBeLessThan(1);
    expect(machine.largestTransfer).toBeLessThanOrEqual(CHUNK_BYTES);
    expect(machine.crash('lost').settle().recovered!.get('key 0')!.version.timestamp).toBe(287);
  });

  test('opens on a full disk, and compaction backs off until more is written', () => {
    const machine = oversized();
    machine.host.files.isFull = true;
    for (let i = 0; i < 100; i++) machine.step();
    expect(machine.recovered!.size).toBe(1);
    expect(machine.told('snapshotBegun')).toHaveLength(1);
    machine.host.files.isFull = false;
    expect(machine.write(20, 1).settle().usedMib).toBeLessThan(16);
  });
});
