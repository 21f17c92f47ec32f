import { LOG_DEFAULTS } from '../../../src/hash-table/storage/storage-options';
import { recordOf, StorageMachine } from './machine';

describe.each(['log', 'lsm'] as const)('%s storage that guards its files', (kind) => {
  const options = { ...LOG_DEFAULTS, kind, snapshotEvery: 8, guardsFiles: true };

  function write(machine: StorageMachine, count: number): StorageMachine {
    for (let i = 0; i < count; i++) {
      machine.storage.put(`key${i}`, recordOf(i));
      machine.settle();
    }
    return machine;
  }
  const written = (count: number) => write(new StorageMachine(options).settle(), count);
  const damageFound = (machine: StorageMachine) =>
    machine.crash('kept').settle().recorded('storageDamaged').length;

  test('needs no WAL right after a snapshot', () => {
    const machine = written(8);
    expect(machine.file('log')).toBeUndefined();
    expect(damageFound(machine)).toBe(0);
  });

  test('misses the WAL from its first commit on, and then starts empty only once', () => {
    const machine = written(9);
    machine.host.files.perform({ kind: 'unlink', file: 'log' });
    expect(damageFound(machine)).toBe(1);
    expect(damageFound(write(machine, 1))).toBe(1);
    expect(machine.recovered!.size).toBe(1);
  });

  test.each([
    [0, 0],
    [1_000, 1],
  ])('%i ticks after a commit, its truncation is found %i times', (ticks, times) => {
    const machine = written(12);
    machine.host.now += ticks;
    const size = machine.settle().file('log')!.length - 1;
    machine.host.files.perform({ kind: 'truncate', file: 'log', size });
    expect(damageFound(machine)).toBe(times);
  });

  test('does not overwrite files that were set aside under the same boot number', () => {
    const machine = written(9);
    const file = `snapshot.damaged-${machine.host.boot + 1}`;
    const bytes = Uint8Array.of(1, 2, 3);
    machine.host.files.perform({ kind: 'writeFile', file, bytes });
    machine.host.files.perform({ kind: 'unlink', file: 'log' });
    expect(damageFound(machine)).toBe(1);
    expect(machine.file(file)).toEqual(bytes);
  });
});
