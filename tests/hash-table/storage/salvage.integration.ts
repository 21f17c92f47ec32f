import { encodeHeader } from '../../../src/hash-table/storage/file-header';
import { encodeEntries, type WalEntry } from '../../../src/hash-table/storage/wal-format';
import { applySalvage, diagnose, type SalvagePlan } from '../../../src/hash-table/storage/salvage';
import { LOG_DEFAULTS } from '../../../src/hash-table/storage/storage-options';
import {
  IDENTITY_KEY,
  MARKER_DATA_MISSING,
  MARKER_INTACT,
} from '../../../src/hash-table/data/loss-marker';
import type { SimulatedDisk } from '../../../src/simulation/disk';
import { recordOf, StorageMachine, withRandomStreams } from './machine';
import { diskWith, logBytes, runTask, snapshotBytes } from './file-fixtures';

const valued = (value: string) => ({ ...recordOf(1), value });
const put = (number: number, key: string, value = 'v'): WalEntry => ({
  number,
  key,
  record: valued(value),
});
const log = (...entries: WalEntry[]) => logBytes(entries, true);

function snapshot(number: number, ...keys: string[]): Uint8Array {
  const records = new Map(keys.map((key) => [key, valued('v')]));
  return snapshotBytes({ number, records: records.set(IDENTITY_KEY, valued(MARKER_INTACT)) }, true);
}

function flipped(bytes: Uint8Array, offset: number): Uint8Array {
  return bytes.map((byte, i) => (i === offset ? byte ^ 1 : byte));
}

const FILES = {
  snapshot: snapshot(9000, 'a', 'b'),
  'log.old': log(put(9001, 'c'), put(9002, 'd')),
  log: log(put(9003, 'e'), put(9004, 'f'), put(9005, 'g')),
};
/** Damages the write of e. */
const DAMAGED = { ...FILES, log: flipped(FILES.log, 40) };

const diagnosisOf = (disk: SimulatedDisk) => runTask(disk, diagnose([...disk.copy().files.keys()]));
const planOf = (disk: SimulatedDisk) => diagnosisOf(disk) as SalvagePlan;
const keysOf = (records: { keys(): Iterable<string> }) =>
  [...records.keys()]
    .filter((key) => key !== IDENTITY_KEY)
    .sort()
    .join('');

function machineWith(files: Parameters<typeof diskWith>[0]): StorageMachine {
  const machine = new StorageMachine(LOG_DEFAULTS);
  machine.host.files.restore(diskWith(files).copy());
  return machine;
}

/** Restarts as the store does, and returns the keys that it would serve. */
function serve(machine: StorageMachine): string | undefined {
  const records = machine.crash('lost').settle().recovered!;
  if (records.get(IDENTITY_KEY)?.value === MARKER_INTACT) return keysOf(records);
  machine.storage.put(IDENTITY_KEY, valued(MARKER_DATA_MISSING));
  machine.settle();
  return undefined;
}

function salvage({ host: { files } }: StorageMachine): void {
  const plan = diagnosisOf(files);
  if (plan.kind === 'damaged') runTask(files, applySalvage(plan));
}

function expectSalvaged(machine: StorageMachine): void {
  salvage(machine);
  expect(serve(machine)).toBe('abcdfg');
  const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex');
  expect(Array.from(machine.host.files.copy().files.values(), hex)).toEqual(
    expect.arrayContaining(Object.values(DAMAGED).map(hex)),
  );
}

test.each(Object.entries(FILES))(
  'any flipped byte of %s costs at most one record, and is reported',
  (file, bytes) => {
    // Damage to the last entry is indistinguishable from a torn write.
    const end = file === 'log' ? FILES['log.old'].length : bytes.length;
    for (let offset = 0; offset < end; offset++) {
      const { keys, reports } = planOf(diskWith({ ...FILES, [file]: flipped(bytes, offset) }));
      const lost = reports.reduce((sum, report) => sum + report.lost, 0);
      expect(lost).toBeLessThanOrEqual(1);
      expect(keys).toBeGreaterThanOrEqual(7 - lost);
      expect(reports.filter((report) => report.unreadableBytes > 0)).toMatchObject([{ file }]);
    }
  },
);

test('a truncated snapshot yields its complete records', () => {
  for (let size = 0; size < FILES.snapshot.length; size++) {
    const { records, reports } = planOf(
      diskWith({ ...FILES, snapshot: FILES.snapshot.slice(0, size) }),
    );
    expect(reports[0]!.isEndDamaged).toBe(true);
    expect(records.has('a')).toBe(size >= log(put(1, 'a')).length);
  }
});

test('intact files and newer formats are left alone', () => {
  expect(diagnosisOf(diskWith(FILES))).toEqual({ kind: 'intact' });
  expect(diagnosisOf(diskWith({ ...FILES, log: encodeHeader(99) }))).toEqual({
    kind: 'newer',
    file: 'log',
  });
});

test('an entry embedded in a damaged value is not mistaken for a write', () => {
  const value = String.fromCharCode(...encodeEntries([put(7, 'x')], true));
  const damaged = flipped(log(put(1, 'a', value), put(2, 'b')), 40);
  expect(keysOf(planOf(diskWith({ log: damaged })).records)).toBe('b');
});

test('an unfinished rebuild is merged with the damaged files that were set aside', () => {
  const rebuilt = log(put(1, IDENTITY_KEY, MARKER_DATA_MISSING), {
    number: 2,
    key: 'a',
    record: recordOf(5),
  });
  const { records } = planOf(diskWith({ 'snapshot.damaged-2': FILES.snapshot, log: rebuilt }));
  expect([records.get('a'), records.get('b')]).toEqual([recordOf(5), valued('v')]);
});

test('only the latest incident is salvaged', () => {
  const machine = machineWith({ ...DAMAGED, 'snapshot.damaged-1': snapshot(5, 'x') });
  expectSalvaged(machine);
  machine.storage.remove('a');
  machine.settle().host.files.rot('snapshot', [0, 0], { below: () => 0 });
  expect(serve(machine)).toBeUndefined();
  salvage(machine);
  expect(serve(machine)).toBe('bcdfg');
});

test('salvage works wherever the node crashed while setting files aside', () => {
  for (let steps = 0; steps < 9; steps++) {
    const machine = machineWith(DAMAGED);
    for (let i = 0; i < steps; i++) machine.step();
    machine.host.files.perform({ kind: 'fsyncNames' });
    expect(serve(machine)).toBeUndefined();
    expectSalvaged(machine);
  }
});

test('salvage survives a power loss at every step, with or without starts around it', () => {
  withRandomStreams(16, (draws) => {
    for (let steps = 0; steps <= 10; steps++) {
      const machine = machineWith(DAMAGED);
      const { files } = machine.host;
      if (draws.below(2) === 0) serve(machine);
      let left = steps;
      const perform: SimulatedDisk['perform'] = (operation) =>
        left-- > 0 ? files.perform(operation) : { ok: true, entries: [] };
      runTask({ perform }, applySalvage(planOf(files)));
      files.losePower('torn', draws);
      if (draws.below(2) === 0) expect([undefined, 'abcdfg']).toContain(serve(machine));
      expectSalvaged(machine);
    }
  });
});

test('a full disk changes nothing', () => {
  const disk = diskWith(DAMAGED);
  disk.isFull = true;
  expect(runTask(disk, applySalvage(planOf(disk)))).toBe(false);
  expect(Object.fromEntries(disk.copy().files)).toEqual(DAMAGED);
});

test('damaged binary values that resemble entries do not hide the records after them', () => {
  // Each repetition reads as the header of a long entry with a very high sequence number.
  const lookalike = '\x01\x08\0\0sum!number\x01\0'.repeat(100);
  const entries = [put(1, 'a'), put(2, 'b', lookalike), put(3, 'c', lookalike)];
  const later = Array.from({ length: 50 }, (_, i) => put(4 + i, `k${i}`));
  const ends = [2, 3].map((count) => log(...entries.slice(0, count)).length - 1);
  const damaged = ends.reduce(flipped, log(...entries, ...later));
  expect(planOf(diskWith({ log: damaged })).reports).toMatchObject([{ readable: 51, lost: 2 }]);
});
