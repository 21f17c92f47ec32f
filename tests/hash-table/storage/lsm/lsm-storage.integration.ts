import * as fc from 'fast-check';
import { TABLE_FORMAT_VERSION } from '../../../../src/hash-table/storage/file-header';
import type { StorageEvent } from '../../../../src/hash-table/storage/storage-events';
import {
  LOG_DEFAULTS,
  type StorageOptions,
} from '../../../../src/hash-table/storage/storage-options';
import { KeyIndex } from '../../../../src/hash-table/index/key-index';
import { RangeDigests } from '../../../../src/hash-table/index/range-digests';
import { tombstone } from '../../../../src/hash-table/data/record';
import type { StoredRecord } from '../../../../src/host/stored-record';
import { HINT_PREFIX } from '../../../../src/hash-table/storage/system-records';
import { isTableOperation, type TableRow } from '../../../../src/host/table';
import { Aborted } from '../../../host/support/fake-host';
import { recordOf, SPACE, StorageMachine } from '../machine';

const LSM: StorageOptions = { ...LOG_DEFAULTS, kind: 'lsm', snapshotEvery: 8 };
const LARGE = 'x'.repeat(500_000);
type Migrating = Extract<StorageEvent, { kind: 'migrating' }>;

function filled(options: StorageOptions, keys: number, value = 'v'): StorageMachine {
  const machine = new StorageMachine(options).settle();
  for (let i = 0; i < keys; i++) machine.storage.put(`key${i}`, { ...recordOf(i), value });
  return machine.settle();
}

/** Runs the machine until it is idle, but leaves table operations pending. */
function settleFiles(machine: StorageMachine): void {
  const { submitted } = machine.host;
  for (;;) {
    const next = submitted.findIndex(({ operation }) => !isTableOperation(operation));
    if (next < 0) return;
    submitted.unshift(...submitted.splice(next, 1));
    machine.step();
  }
}

test('records, digests, deadlines and totals match a model, through crashes', async () => {
  const key = fc.constantFrom(...Array.from('abcdefgh'), 'é', '鍵', '😀', '\x7f\0');
  const kind = fc.constantFrom('value', 'large', 'expiring', 'tombstone', 'remove', 'crash');
  const token = fc.integer({ min: 0, max: 0xffff_ffff });
  const steps = fc.array(fc.tuple(kind, key, token), { minLength: 30, maxLength: 60 });
  const property = fc.property(steps, (list) => {
    const machine = new StorageMachine(LSM).settle();
    const model = new Map<string, StoredRecord>();
    const index = new KeyIndex(SPACE);
    const digests = new RangeDigests(index);
    for (const [i, [step, name, cut]] of list.entries()) {
      if (step === 'crash') machine.crash('lost');
      else if (step === 'remove') {
        machine.storage.remove(name);
        model.delete(name);
        index.remove(name);
      } else {
        const value = { ...recordOf(i), value: 'é'.repeat(step === 'large' ? 2_000 : 2) };
        const expiresAt = step === 'expiring' ? cut : undefined;
        const record = step === 'tombstone' ? tombstone(value.version) : { ...value, expiresAt };
        machine.storage.put(name, record);
        model.set(name, record);
        index.add(name);
        digests.set(name, record.version);
      }
      const table = machine.settle().storage.table!;
      expect(table.get(name)).toEqual(model.get(name));
      // The bounds fall inside buckets, one of them exactly on a key.
      const [first, last] = [cut, index.tokenOf(name)].sort((a, b) => a - b) as [number, number];
      expect(table.index.sumsOf({ first, last })).toEqual(index.sumsOf({ first, last }));
      const keysIn = (of: typeof table.index) => of.keysIn([{ first, last }]).sort();
      expect(keysIn(table.index)).toEqual(keysIn(index));
    }
    const table = machine.crash('lost').settle().storage.table!;
    expect(machine.recovered).toEqual(model);
    const times = [...model.values()].flatMap(({ expiresAt }) => expiresAt ?? []);
    const listed = table.deadlines('expiry', '', Infinity, 99).map(({ time }) => time);
    expect(listed).toEqual(times.sort((a, b) => a - b));
    const tombstones = [...model.values()].filter(({ deleted }) => deleted).length;
    expect(table.status()).toMatchObject({ tombstones, expiring: times.length });
  });
  await fc.assert(property, { seed: 1, numRuns: 10 });
});

test('a collection shows changes in flight, and recovery loads only its first record', () => {
  const machine = new StorageMachine(LSM).settle();
  const prefix = `${HINT_PREFIX}2 `;
  for (const key of 'abc') machine.storage.put(prefix + key, recordOf(1));
  machine.settle().crash('lost').settle();
  expect([...machine.recovered!.keys()]).toEqual([`${prefix}a`]);
  const hints = machine.storage.table!.collection(prefix);
  machine.storage.remove(`${prefix}a`);
  machine.storage.put(`${prefix}b`, recordOf(2));
  const times = Array.from(hints.entries(), ([key, { version }]) => [key, version.timestamp]);
  expect(times).toEqual([
    ['b', 2],
    ['c', 1],
  ]);
  for (const key of 'bc') machine.storage.remove(prefix + key);
  machine.settle();
  expect(hints.isEmpty()).toBe(true);
});

describe('a table that does not accept writes', () => {
  function stalled(): StorageMachine {
    const machine = new StorageMachine(LSM).settle();
    for (let i = 0; i < 20; i++) machine.storage.put(`key${i}`, { ...recordOf(i), value: LARGE });
    settleFiles(machine);
    return machine;
  }

  test('delays acknowledgments once the write buffer is full', () => {
    const machine = stalled();
    expect(machine.done.length).toBeLessThan(15);
    expect(machine.storage.table!.get('key0')?.value).toBe(LARGE);
    expect(machine.settle().done.filter(({ ok }) => ok)).toHaveLength(20);
  });

  test('rejects writes if the disk is full, and accepts them when space returns', () => {
    const machine = stalled();
    machine.host.files.isFull = true;
    machine.step();
    machine.host.files.isFull = false;
    settleFiles(machine);
    expect(machine.done).toHaveLength(20);
    expect(machine.done.at(-1)!.ok).toBe(false);
    machine.settle().storage.put('later', recordOf(1));
    const accepted = machine.settle().done.filter(({ ok }) => ok).length;
    expect(machine.done.at(-1)!.ok).toBe(true);
    expect(machine.crash('lost').settle().recovered!.size).toBe(accepted);
  });
});

test('deleting most of the data compacts the table once', () => {
  const machine = filled({ ...LSM, snapshotEvery: 10_000 }, 12, LARGE);
  const perform = jest.spyOn(machine.host.files.table, 'perform');
  for (let i = 0; i < 12; i++) machine.storage.remove(`key${i}`);
  machine.settle();
  expect(perform.mock.calls.filter(([{ kind }]) => kind === 'tableCompact')).toHaveLength(1);
  expect(machine.file('log') ?? machine.file('log.old')).toBeUndefined();
});

test('a compaction includes the deletes that arrived during its checkpoint', () => {
  const machine = filled({ ...LSM, snapshotEvery: 10_000 }, 24, LARGE);
  const { table } = machine.host.files;
  const perform = table.perform.bind(table);
  const valuesKept: number[] = [];
  jest.spyOn(table, 'perform').mockImplementation((operation) => {
    if (operation.kind === 'tableCompact') {
      const rows = table.scan('', '\xff', 1_000) as readonly TableRow[];
      valuesKept.push(rows.filter(([, value]) => value.length >= LARGE.length).length);
    }
    return perform(operation);
  });
  for (let i = 0; i < 12; i++) machine.storage.remove(`key${i}`);
  settleFiles(machine);
  for (let i = 12; i < 23; i++) machine.storage.remove(`key${i}`);
  settleFiles(machine);
  machine.settle();
  expect(valuesKept).toEqual([1]);
});

test('a compaction that lacks disk space is repeated, and writes continue meanwhile', () => {
  const machine = filled({ ...LSM, snapshotEvery: 10_000 }, 12, LARGE);
  const { table } = machine.host.files;
  const perform = table.perform.bind(table);
  let attempts = 0;
  jest.spyOn(table, 'perform').mockImplementation((operation) => {
    const isRefused = operation.kind === 'tableCompact' && ++attempts < 3;
    if (isRefused) machine.storage.put('meanwhile', recordOf(attempts));
    return isRefused ? 'full' : perform(operation);
  });
  for (let i = 0; i < 12; i++) machine.storage.remove(`key${i}`);
  // Each call ends at the first pause, and the two retries pause 75 times.
  for (let i = 0; i < 200; i++) machine.settle();
  expect(machine.done.filter(({ ok }) => ok)).toHaveLength(26);
  expect(attempts).toBe(3);
});

describe('damage', () => {
  function expectEmptyStart(machine: StorageMachine): void {
    expect(machine.crash('kept').settle().recovered!.size).toBe(0);
    expect(machine.recorded('storageDamaged')).toHaveLength(1);
    expect(machine.storage.table!.index.size).toBe(0);
    machine.storage.put('later', recordOf(1));
    expect(machine.settle().crash('lost').settle().recovered!.size).toBe(1);
  }

  test('a read of a corrupt row stops the node, which then starts empty', () => {
    const machine = filled(LSM, 40);
    machine.host.files.table.rot({ below: () => 0 });
    const readAll = () =>
      Array.from({ length: 40 }, (_, i) => machine.storage.table!.get(`key${i}`));
    expect(readAll).toThrow(Aborted);
    expect(machine.recorded('tableDamaged')).toHaveLength(1);
    expectEmptyStart(machine);
  });

  test('a table that is older than the checkpoint is detected', () => {
    const machine = filled(LSM, 10);
    const old = machine.host.files.table.copy();
    for (let i = 0; i < 10; i++) machine.storage.put('key', recordOf(i));
    machine.settle().host.files.table.restore(old);
    machine.host.files.perform({ kind: 'unlink', file: 'log' });
    expectEmptyStart(machine);
  });

  test('a corrupt checkpoint file discards the table too', () => {
    const machine = filled(LSM, 10);
    machine.host.files.rot('snapshot', [0, 0], { below: () => 0 });
    expectEmptyStart(machine);
  });
});

describe('migration', () => {
  const LOG = { ...LSM, kind: 'log' } as const;

  function restartWith(options: StorageOptions, from: StorageMachine): StorageMachine {
    const machine = new StorageMachine(options);
    machine.host.files.restore(from.host.files.copy());
    return machine;
  }

  test('keeps every record through a power loss at any step', () => {
    const log = filled(LOG, 10);
    log.storage.remove('key3');
    const expected = log.settle().crash('lost').settle().recovered;
    for (let steps = 0, isDone = false; !isDone; steps++) {
      const machine = restartWith(LSM, log);
      for (let i = 0; i < steps; i++) isDone = !machine.step();
      expect(machine.crash('lost').settle().recovered).toEqual(expected);
      expect(machine.crash('lost').settle().recovered).toEqual(expected);
    }
  });

  function interrupted(): StorageMachine {
    const machine = restartWith(LSM, filled(LOG, 1_500));
    const { table } = machine.host.files;
    while (table.get('m') === undefined) machine.step();
    table.perform({ kind: 'tableFlush' });
    return machine;
  }

  test('resumes where it stopped', () => {
    const machine = interrupted().crash('lost').settle();
    const events = machine.recorded<Migrating>('migrating');
    expect(events.map(({ percent }) => percent)).toEqual([0, 0, 100]);
    expect(events[1]!.entries).toBeGreaterThan(0);
    expect(machine.recovered!.size).toBe(1_500);
  });

  test('starts again if log storage has used the directory meanwhile', () => {
    const log = restartWith(LOG, interrupted()).settle();
    for (let i = 1; i < 1_500; i++) log.storage.remove(`key${i}`);
    expect([...restartWith(LSM, log.settle()).settle().recovered!.keys()]).toEqual(['key0']);
  });

  test('log storage refuses a directory of lsm storage', () => {
    const machine = restartWith(LOG, filled(LSM, 1));
    expect(() => machine.settle()).toThrow(Aborted);
    expect(machine.recorded('storageNewer')).toMatchObject([{ version: TABLE_FORMAT_VERSION }]);
  });
});
