import { SimulatedDisk } from '../../src/simulation/disk';

function disk(node = 1, maxRecords = 100): SimulatedDisk {
  return new SimulatedDisk(node, { latencyTicks: 0, maxRecords });
}

function write(key: string, value: unknown) {
  return { kind: 'write', key, value } as const;
}

const scan = { kind: 'scan' } as const;

test('a scan lists every record in insertion order', () => {
  const storage = disk();
  for (const key of ['b', 'a', 'c']) storage.perform(write(key, `${key}1`));
  storage.perform(write('b', 'b2'));
  storage.perform({ kind: 'remove', key: 'a' });
  storage.perform({ kind: 'remove', key: 'never written' });
  storage.perform(write('a', 'a2'));
  const entries = [
    ['b', 'b2'],
    ['c', 'c1'],
    ['a', 'a2'],
  ];
  expect(storage.perform(scan)).toEqual({ ok: true, entries });
});

test('a scan result is not affected by later writes', () => {
  const storage = disk();
  const before = storage.perform(scan);
  storage.perform(write('a', 1));
  expect(before).toEqual({ ok: true, entries: [] });
});

test('at the record limit, inserts fail and overwrites succeed', () => {
  const storage = disk(1, 2);
  storage.perform(write('a', 1));
  storage.perform(write('b', 1));
  expect(storage.perform(write('c', 1))).toEqual({ ok: false, reason: 'full' });
  expect(storage.perform(write('a', 2))).toEqual({ ok: true, entries: [] });
  expect(storage.perform(scan)).toMatchObject({
    entries: [
      ['a', 2],
      ['b', 1],
    ],
  });
  storage.perform({ kind: 'remove', key: 'b' });
  expect(storage.perform(write('c', 1)).ok).toBe(true);
});

test('a wipe empties the disk and assigns a unique storageId', () => {
  const disks = [disk(1), disk(2), disk(65_536)];
  const ids = new Set(disks.map((each) => each.storageId));
  for (const each of disks) {
    each.perform(write('a', 1));
    each.wipe();
    expect(each.perform(scan)).toEqual({ ok: true, entries: [] });
    ids.add(each.storageId);
    each.wipe();
    ids.add(each.storageId);
  }
  expect(ids.size).toBe(9);
  expect([...ids].every(Number.isSafeInteger)).toBe(true);
});

test('slowTicks adds to the latency until it is reset', () => {
  const storage = new SimulatedDisk(1, { latencyTicks: 3, maxRecords: 9 });
  expect(storage.latencyTicks).toBe(3);
  storage.slowTicks = 4;
  expect(storage.latencyTicks).toBe(7);
  storage.slowTicks = 0;
  expect(storage.latencyTicks).toBe(3);
});

test('a full disk rejects all writes but allows scans and removals', () => {
  const storage = disk();
  storage.perform(write('a', 1));
  storage.isFull = true;
  expect(storage.perform(write('a', 2))).toEqual({ ok: false, reason: 'full' });
  expect(storage.perform(write('b', 2))).toEqual({ ok: false, reason: 'full' });
  expect(storage.perform(scan)).toEqual({ ok: true, entries: [['a', 1]] });
  expect(storage.perform({ kind: 'remove', key: 'a' }).ok).toBe(true);
  expect(storage.perform(write('a', 2)).ok).toBe(false);
  storage.isFull = false;
  expect(storage.perform(write('a', 2)).ok).toBe(true);
});

test('a wipe frees space but does not clear the slow and full faults', () => {
  const storage = disk(1, 1);
  storage.perform(write('a', 1));
  storage.slowTicks = 2;
  storage.isFull = true;
  storage.wipe();
  expect([storage.slowTicks, storage.isFull]).toEqual([2, true]);
  storage.isFull = false;
  expect(storage.perform(write('b', 1)).ok).toBe(true);
});

test('an image includes unsynced writes, never changes, and is restored durably', () => {
  const storage = disk();
  const draws = { below: () => 0 };
  storage.perform(write('a', 1));
  storage.perform({ kind: 'append', file: 'log', bytes: Uint8Array.of(1, 2) });
  const image = storage.copy();
  for (let round = 0; round < 2; round++) {
    storage.perform(write('b', 2));
    storage.perform({ kind: 'append', file: 'later', bytes: Uint8Array.of(3) });
    storage.rot('log', [0, 1], draws);
    storage.restore(image);
    storage.losePower('lost', draws);
    expect(storage.copy()).toEqual({
      records: new Map([['a', 1]]),
      files: new Map([['log', Uint8Array.of(1, 2)]]),
      table: [],
    });
  }
});

describe.each([
  ['write', { kind: 'truncate', file: 'log', size: 0 }],
  ['write', { kind: 'rename', file: 'log', to: 'other' }],
  ['write', { kind: 'unlink', file: 'log' }],
  ['write', { kind: 'writeAgain', file: 'log', bytes: Uint8Array.of(7) }],
  ['sync', { kind: 'fsync', file: 'log' }],
  ['sync', { kind: 'fsyncNames' }],
] as const)('the %s operation %j', (error, operation) => {
  test.each([
    ['failed', { errors: [error] }, false],
    ['full', { isFull: true }, true],
  ])('can end as %s, and then changes nothing', (reason, fault, copyOnWrite) => {
    const storage = new SimulatedDisk(1, { latencyTicks: 0, maxRecords: 0, copyOnWrite });
    storage.perform({ kind: 'append', file: 'log', bytes: Uint8Array.of(7) });
    const before = storage.copy();
    expect(Object.assign(storage, fault).perform(operation)).toEqual({ ok: false, reason });
    expect(storage.copy()).toEqual(before);
  });

  test('needs no space by default', () => {
    expect(Object.assign(disk(), { isFull: true }).perform(operation).ok).toBe(true);
  });
});

test('write errors also fail the removal of a record or a table', () => {
  const storage = Object.assign(disk(), { errors: ['write'] });
  expect(storage.perform({ kind: 'remove', key: 'a' }).ok).toBe(false);
  expect(storage.table.setAside()).toBe(false);
});
