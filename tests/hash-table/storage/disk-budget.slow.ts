/** Disk use of a WAL on the simulated disk, checked after every disk operation. */

import { CHUNK_BYTES } from '../../../src/hash-table/storage/chunked-file';
import { tombstone } from '../../../src/hash-table/data/record';
import { recordOf } from './machine';
import { expectBoundedDiskUse, MeasuredMachine, VALUE } from './measured-machine';
import { logBytes } from './file-fixtures';

test('1 MiB of live data stays within the bound during 80 MiB of writes', () => {
  expectBoundedDiskUse(1, 80);
});

test('repeated crashes during compaction do not grow the files', () => {
  const machine = new MeasuredMachine().settle();
  const used = [1, 2, 3].map((round) => {
    machine.write(60, 4).stepUntil(() => machine.recorded('snapshotBegun').length === round);
    for (let i = 0; i < 40; i++) machine.step();
    machine.crash('kept').stepUntil(() => machine.recovered !== undefined);
    return machine.usedMib;
  });
  expect(machine.recorded('snapshotTaken')).toEqual([]);
  expect(used[2]).toBe(used[1]);
  expect(machine.settle().usedMib).toBeLessThan(1.5 * 4 + 16);
});

test.each(['tombstones', 'removals'])('%s free space without further writes', (kind) => {
  const machine = new MeasuredMachine().settle().write(20, 20).settle().crash('lost').settle();
  expect(machine.recorded('snapshotBegun')).toEqual([]);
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
    expect(machine.recorded('snapshotBegun')).toHaveLength(1);
    machine.host.files.isFull = false;
    expect(machine.write(20, 1).settle().usedMib).toBeLessThan(16);
  });
});
