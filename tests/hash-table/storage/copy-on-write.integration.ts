/** Storage on a full disk that can fail any change to a file, and any fsync. */

import { LOG_DEFAULTS } from '../../../src/hash-table/storage/storage-options';
import { SimulatedDisk } from '../../../src/simulation/disk';
import type { RandomSource } from '../../../src/simulation/file-system';
import { recordOf, StorageMachine, withRandomStreams } from './machine';

/** Makes every operation on a full disk fail, and tears appends in the middle. */
const UNLUCKY: RandomSource = { below: (bound) => (bound - 1) >> 1 };

/** Unlike `settle`, it also waits for retries. */
function run(machine: StorageMachine, steps = 150): StorageMachine {
  for (let i = 0; i < steps; i++) machine.step();
  return machine;
}

describe.each(['log', 'lsm'] as const)('%s storage', (kind) => {
  function start(draws = UNLUCKY, fsync = LOG_DEFAULTS.fsync) {
    const machine = new StorageMachine({
      ...LOG_DEFAULTS,
      kind,
      fsync,
      snapshotEvery: 4,
      guardsFiles: true,
    });
    const files = new SimulatedDisk(
      1,
      { latencyTicks: 0, maxRecords: 0, copyOnWrite: true },
      draws,
    );
    Object.assign(machine.host, { files });
    Object.assign(machine.host.disk, { table: files.table });
    const put = (key: string) => machine.storage.put(key, recordOf(1));
    const keysAfterRestart = () => [...run(machine.crash('kept')).recovered!.keys()].sort();
    machine.crash('kept').settle();
    put('before');
    return { machine: machine.settle(), files, put, keysAfterRestart };
  }

  test('fails later writes, but not the torn one, until it has truncated the WAL', () => {
    const { machine, files, put, keysAfterRestart } = start();
    files.isFull = true;
    const torn = put('torn');
    const later = put('later');
    expect(run(machine).done.slice(1)).toEqual([{ token: later, ok: false }]);
    files.isFull = false;
    put('after');
    expect(run(machine).done).toContainEqual({ token: torn, ok: false });
    expect(keysAfterRestart()).toEqual(['after', 'before']);
  });

  test.each(['always', 'never'] as const)(
    'with fsync: %s, recovery waits until it can cut a torn tail',
    (fsync) => {
      const { machine, files, put, keysAfterRestart } = start(UNLUCKY, fsync);
      files.isFull = true;
      put('torn');
      expect(run(run(machine).crash('kept')).recovered).toBeUndefined();
      files.isFull = false;
      put('after');
      run(machine);
      expect(keysAfterRestart()).toEqual(['after', 'before']);
    },
  );

  test('repairs a torn watermark, and waits for space to set damaged files aside', () => {
    const { machine, files, put } = start();
    put('second');
    machine.settle();
    for (const isFull of [true, false]) {
      files.isFull = isFull;
      run(machine);
    }
    files.perform({ kind: 'unlink', file: 'log' });
    files.isFull = true;
    expect(run(machine.crash('kept')).recovered).toBeUndefined();
    files.isFull = false;
    expect(run(machine).recovered!.size).toBe(0);
    expect(machine.recorded('storageDamaged')).toHaveLength(1);
  });

  test('keeps the acknowledged writes and no rejected one, whichever operations fail', () => {
    withRandomStreams(40, (draws) => {
      const { machine, files, put, keysAfterRestart } = start(draws);
      const results = new Map<string, boolean>();
      for (let boot = 0; boot < 6; boot++) {
        machine.crash((['kept', 'lost', 'torn'] as const)[draws.below(3)]!, draws);
        for (let step = 0, token = 0; step < 70; step++) {
          files.isFull = draws.below(3) === 0;
          if (draws.below(4) === 0) put(`${boot} ${++token}`);
          machine.step();
        }
        for (const { token, ok } of machine.done) results.set(`${boot} ${token}`, ok);
      }
      files.isFull = false;
      const keys = keysAfterRestart();
      expect(machine.recorded('storageDamaged')).toEqual([]);
      expect(results.size).toBeGreaterThan(0);
      expect([...results].filter(([key, ok]) => keys.includes(key) !== ok)).toEqual([]);
    });
  });
});
