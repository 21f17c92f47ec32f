import type { StorageEvent } from '../../../src/hash-table/storage/storage-events';
import { LOG_DEFAULTS, type LogOptions } from '../../../src/hash-table/storage/storage-options';
import { fireTimer } from '../../../src/host/timer';
import { recordOf, StorageMachine } from './machine';

const LOG: LogOptions = { ...LOG_DEFAULTS, snapshotEvery: 1000 };

function started(options: Partial<LogOptions> = {}): StorageMachine {
  return new StorageMachine({ ...LOG, ...options }).settle();
}

/** Makes a change, runs until idle, and returns the kinds of the disk operations. */
function diskOperationsOf(machine: StorageMachine, change: () => void): string[] {
  const asked: string[] = [];
  change();
  do {
    const next = machine.host.submitted[0]?.operation;
    if (next !== undefined) asked.push(next.kind);
  } while (machine.step());
  return asked;
}

test('each change is appended to the WAL and synced before it is acknowledged', () => {
  const machine = started();
  const asked = diskOperationsOf(machine, () => machine.storage.put('a', recordOf(1)));
  // The first commit of a boot also syncs the directory.
  expect(asked).toEqual(['append', 'fsync', 'fsyncNames']);
  machine.storage.put('b', recordOf(2));
  machine.step();
  expect(machine.done).toHaveLength(1);
  machine.step();
  expect(machine.done).toHaveLength(2);
});

test('changes that arrive while the disk is busy are group-committed in order', () => {
  const machine = started();
  const tokens: number[] = [];
  const asked = diskOperationsOf(machine, () => {
    for (const key of ['a', 'b', 'c']) tokens.push(machine.storage.put(key, recordOf(1)));
    tokens.push(machine.storage.remove('b'));
  });
  expect(asked).toEqual(['append', 'fsync', 'fsyncNames', 'append', 'fsync']);
  expect(machine.done).toEqual(tokens.map((token) => ({ token, ok: true })));
  machine.crash('lost').settle();
  expect([...machine.recovered!.keys()]).toEqual(['a', 'c']);
});

test('with fsync never, a change is acknowledged once it is written', () => {
  const machine = started({ fsync: 'never' });
  expect(diskOperationsOf(machine, () => machine.storage.put('a', recordOf(1)))).toEqual([
    'append',
  ]);
  expect(machine.done).toHaveLength(1);
  expect(machine.crash('kept').settle().recovered).toEqual(new Map([['a', recordOf(1)]]));
  expect(machine.crash('lost').settle().recovered).toEqual(new Map());
});

test('recovery loads records in batches and defers writes until it completes', () => {
  const machine = started({ snapshotEvery: 5_000 });
  const keys = Array.from({ length: 8_000 }, (_, i) => `key ${i}`);
  for (const key of keys) machine.storage.put(key, recordOf(1));
  machine.settle().crash('lost');
  const told = () => machine.recorded('recalled').length;
  let most = 0;
  let isAsked = false;
  while (machine.recovered === undefined) {
    const before = told();
    expect(machine.step()).toBe(true);
    most = Math.max(most, told() - before);
    if (before > 0 && !isAsked) machine.storage.put('meanwhile', recordOf(2));
    isAsked ||= before > 0;
  }
  expect(machine.done).toEqual([]);
  expect(most).toBe(1_000);
  expect([...machine.recovered.keys()].sort()).toEqual([...keys].sort());
  expect(isAsked).toBe(true);
  expect(machine.settle().done).toHaveLength(1);
});

test('compaction waits until the number of changes is half the number of records', () => {
  const machine = started({ snapshotEvery: 2 });
  for (let i = 0; i < 100; i++) machine.storage.put(`key ${i}`, recordOf(1));
  machine.settle();
  const begun = () => machine.recorded('snapshotBegun').length;
  const before = begun();
  for (let i = 0; i < 200; i++) {
    machine.storage.put('key 1', recordOf(i));
    machine.settle();
  }
  expect(begun() - before).toBe(4);
});

describe('a batch', () => {
  const batch = { fsync: 'batch', batchTicks: 5, batchRecords: 3 } as const;

  test('is committed after batchTicks', () => {
    const machine = started(batch);
    machine.storage.put('a', recordOf(1));
    machine.storage.put('b', recordOf(2));
    expect(machine.host.submitted).toEqual([]);
    expect(machine.host.timers.map(({ due }) => due - machine.host.now)).toEqual([5]);
    expect(diskOperationsOf(machine, () => undefined)).toEqual(['append', 'fsync', 'fsyncNames']);
    expect(machine.done).toHaveLength(2);
  });

  test('is committed when it reaches batchRecords, without a timer', () => {
    const machine = started(batch);
    for (const key of ['a', 'b', 'c']) machine.storage.put(key, recordOf(1));
    expect(machine.host.submitted.map(({ operation }) => operation.kind)).toEqual(['append']);
    expect(machine.host.timers).toEqual([]);
  });

  test('that becomes due while the disk is busy is committed next', () => {
    const machine = started(batch);
    for (const key of ['a', 'b', 'c', 'd']) machine.storage.put(key, recordOf(1));
    const [timer] = machine.host.timers;
    machine.host.cancel(timer!.id);
    fireTimer(timer!.kind, 0);
    const asked = diskOperationsOf(machine, () => undefined);
    expect(asked).toEqual(['append', 'fsync', 'fsyncNames', 'append', 'fsync']);
  });
});

describe('a snapshot', () => {
  test('is written to a temporary file, synced and renamed before the old WAL is removed', () => {
    const machine = started({ snapshotEvery: 2 });
    diskOperationsOf(machine, () => machine.storage.put('a', recordOf(1)));
    const asked = diskOperationsOf(machine, () => machine.storage.put('b', recordOf(2)));
    const newLog = ['fsync', 'rename'];
    const snapshot = ['writeFile', 'fsync', 'rename', 'fsyncNames', 'unlink'];
    expect(asked).toEqual(['append', 'fsync', ...newLog, ...snapshot]);
    for (const file of ['log', 'log.old', 'snapshot.new']) {
      expect(machine.file(file)).toBeUndefined();
    }
    const told = machine.host.events.filter(({ kind }) => kind.startsWith('snapshot'));
    expect(told).toEqual([
      { kind: 'snapshotBegun', records: 2 },
      { kind: 'snapshotTaken', records: 2 },
    ]);
  });

  test('loses all data in a crash if the WAL is removed first (renameBeforeTruncate: false)', () => {
    const machine = started({ snapshotEvery: 2, renameBeforeTruncate: false });
    diskOperationsOf(machine, () => machine.storage.put('a', recordOf(1)));
    machine.storage.put('b', recordOf(2));
    while (machine.file('log') !== undefined || machine.file('log.old') !== undefined) {
      machine.step();
    }
    expect(machine.done).toHaveLength(2);
    expect(machine.crash('kept').settle().recovered).toEqual(new Map());
  });

  test('is triggered by the changes since the last snapshot, across restarts', () => {
    const machine = started({ snapshotEvery: 3 });
    const putOne = () => machine.storage.put('a', recordOf(1));
    const taken = () => machine.recorded('snapshotTaken').length;
    for (const [change, count] of [
      [putOne, 0],
      [putOne, 0],
      [() => machine.crash('lost'), 0],
      [putOne, 1],
      [putOne, 1],
      [putOne, 1],
      [putOne, 2],
    ] as const) {
      change();
      machine.settle();
      expect(taken()).toBe(count);
    }
  });

  test('that fails on a full disk is retried after another snapshotEvery changes', () => {
    const machine = started({ snapshotEvery: 2 });
    const putOne = () => machine.storage.put('a', recordOf(1));
    diskOperationsOf(machine, putOne);
    putOne();
    while (machine.recorded('snapshotBegun').length === 0) machine.step();
    machine.host.files.isFull = true;
    machine.settle();
    expect(machine.recorded('snapshotTaken')).toEqual([]);
    machine.host.files.isFull = false;
    diskOperationsOf(machine, putOne);
    expect(machine.recorded('snapshotBegun')).toHaveLength(1);
    diskOperationsOf(machine, putOne);
    expect(machine.recorded('snapshotTaken')).toHaveLength(1);
    expect(machine.crash('lost').settle().recovered).toEqual(new Map([['a', recordOf(1)]]));
  });
});

describe('a full disk', () => {
  test('rejects puts, which leave no trace', () => {
    const machine = started();
    machine.host.files.isFull = true;
    const token = machine.storage.put('a', recordOf(1));
    machine.settle();
    expect(machine.done).toEqual([{ token, ok: false }]);
    machine.host.files.isFull = false;
    machine.storage.put('b', recordOf(2));
    machine.settle().crash('lost').settle();
    expect(machine.recovered).toEqual(new Map([['b', recordOf(2)]]));
    expect(machine.recorded('storageDamaged')).toEqual([]);
  });

  test('defers removals until a later write succeeds', () => {
    const machine = started();
    machine.storage.put('a', recordOf(1));
    machine.settle();
    machine.host.files.isFull = true;
    const removal = machine.storage.remove('a');
    machine.settle();
    expect(machine.done).toHaveLength(1);
    machine.host.files.isFull = false;
    machine.storage.put('b', recordOf(2));
    machine.settle();
    expect(machine.done.map(({ token }) => token)).toContain(removal);
    expect([...machine.crash('lost').settle().recovered!.keys()]).toEqual(['b']);
  });

  test('retries removals on a timer if there are no other writes', () => {
    const machine = started();
    machine.storage.put('a', recordOf(1));
    machine.settle();
    machine.host.files.isFull = true;
    const removal = machine.storage.remove('a');
    // settle() advances 100 ticks at a time, so it stops once the backoff exceeds that.
    machine.settle();
    expect(machine.host.timers).toHaveLength(1);
    machine.host.files.isFull = false;
    machine.host.now = machine.host.timers[0]!.due;
    machine.settle();
    expect(machine.done.map(({ token }) => token)).toContain(removal);
    expect(machine.host.timers).toEqual([]);
    expect(machine.crash('lost').settle().recovered).toEqual(new Map());
  });
});

describe('recovery', () => {
  const three = () => {
    const machine = started();
    for (const [i, key] of ['a', 'b', 'c'].entries()) machine.storage.put(key, recordOf(i));
    return machine.settle();
  };

  test('records an event with the key and version of every record', () => {
    const machine = three().crash('lost').settle();
    expect(machine.host.events.slice(-4)).toEqual([
      { kind: 'recovered', records: 3 },
      ...[0, 1, 2].map((i) => ({
        kind: 'recalled',
        key: 'abc'[i],
        version: recordOf(i).version,
      })),
    ]);
  });

  test('truncates and reports a torn tail', () => {
    const machine = three();
    const before = machine.file('log')!.length;
    machine.storage.put('d', recordOf(4));
    machine.step();
    const whole = machine.file('log')!.length;
    // Keep all but the last byte of the entry, without trailing zeros.
    const drawn = [0, whole - before - 1, 0];
    machine.crash('torn', { below: () => drawn.shift()! }).settle();
    const bytes = whole - before - 1;
    expect(machine.recorded('tornTail')).toEqual([{ kind: 'tornTail', offset: before, bytes }]);
    expect(machine.file('log')).toHaveLength(before);
    expect(machine.recovered!.size).toBe(3);
  });

  test.each([
    ['log', 0],
    ['log', 60],
    ['snapshot', 3],
    ['snapshot', 70],
  ] as const)('reports damage in the %s at byte %i once, and starts empty', (file, at) => {
    const machine = started({ snapshotEvery: file === 'snapshot' ? 3 : 1000 });
    for (const key of ['a', 'b', 'c']) machine.storage.put(key, recordOf(1));
    machine.settle();
    machine.host.files.rot(file, [at, at], { below: () => 0 });
    machine.crash('lost').settle();
    const damaged = machine.recorded<StorageEvent & { kind: 'storageDamaged' }>('storageDamaged');
    expect(damaged.map((event) => event.file)).toEqual([file]);
    expect(damaged[0]!.offset).toBeLessThanOrEqual(at);
    expect(machine.recovered).toEqual(new Map());
    machine.storage.put('d', recordOf(4));
    machine.settle().crash('lost').settle();
    expect(machine.recovered).toEqual(new Map([['d', recordOf(4)]]));
    expect(machine.recorded('storageDamaged')).toHaveLength(1);
  });

  test('does not detect corruption without checksums', () => {
    const machine = started({ checksum: false });
    for (const key of ['a', 'b']) machine.storage.put(key, recordOf(1));
    machine.settle();
    const value = machine.file('log')!.indexOf('v'.charCodeAt(0));
    machine.host.files.rot('log', [value, value], { below: () => 0 });
    machine.crash('lost').settle();
    expect(machine.recovered!.get('a')).toEqual({ ...recordOf(1), value: 'w' });
  });
});

describe('an I/O error', () => {
  /** Fails the next rename, which starts a compaction. */
  function failRename(machine: StorageMachine, reason: 'full' | 'failed', code: string): void {
    for (const key of ['a', 'b']) machine.storage.put(key, recordOf(1));
    while (machine.host.submitted[0]!.operation.kind !== 'rename') machine.step();
    machine.storage.onDisk(machine.host.submitted.shift()!.token, { ok: false, reason, code });
  }

  test('is recorded with its code', () => {
    const machine = started({ snapshotEvery: 2 });
    expect(() => {
      failRename(machine, 'failed', 'EIO');
    }).toThrow();
    expect(machine.recorded('diskFailed')).toMatchObject([{ file: 'log', code: 'EIO' }]);
  });

  test('leaves the WAL usable if there was no space to rename it', () => {
    const machine = started({ snapshotEvery: 2 });
    failRename(machine, 'full', 'EDQUOT');
    expect(machine.recorded('diskFull')).toMatchObject([{ file: 'log', code: 'EDQUOT' }]);
    machine.storage.put('c', recordOf(1));
    expect([...machine.settle().crash('lost').settle().recovered!.keys()]).toEqual(['a', 'b', 'c']);
  });
});
