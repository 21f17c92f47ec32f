/**
 * Conformance tests for storage engines. A sequence of puts and removals is crashed after every
 * disk operation, in every crash mode. The recovered state must match a prefix of the sequence that
 * includes every acknowledged step.
 */

import type { StorageToken } from '../../../src/hash-table/storage/storage';
import type { StorageOptions } from '../../../src/hash-table/storage/storage-options';
import type { StoredRecord } from '../../../src/host/stored-record';
import { scaledTrials } from '../../support/trials';
import { recordOf, type Records, StorageMachine, withRandomStreams } from './machine';

/** A put or removal, and the number of disk operations to run before the next step. */
interface Step {
  readonly key: string;
  readonly record: StoredRecord | undefined;
  readonly operations: number;
}

const STEPS: readonly Step[] = [
  { key: 'a', record: recordOf(1), operations: 9 },
  { key: 'b', record: recordOf(2), operations: 0 },
  { key: 'a', record: recordOf(3), operations: 1 },
  { key: 'a', record: undefined, operations: 2 },
  { key: 'c', record: recordOf(5), operations: 0 },
  { key: 'b', record: recordOf(6), operations: 9 },
  { key: 'c', record: undefined, operations: 1 },
  { key: 'a', record: recordOf(8), operations: 3 },
  { key: 'c', record: recordOf(9), operations: 20 },
];

/** The expected records after the first `count` steps. */
function after(count: number): Records {
  const records = new Map<string, StoredRecord>();
  for (const { key, record } of STEPS.slice(0, count)) {
    if (record === undefined) records.delete(key);
    else records.set(key, record);
  }
  return records;
}

const STATES = Array.from({ length: STEPS.length + 1 }, (_, count) => textOf(after(count)));

function textOf(records: Records): string {
  return JSON.stringify([...records].sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** The expected records if only the successful steps are applied, in acknowledgment order. */
function doneOf({ machine, tokens }: Crashed): Records {
  const records = new Map<string, StoredRecord>();
  for (const { token, ok } of machine.done) {
    if (!ok) continue;
    const { key, record } = STEPS[tokens.indexOf(token)]!;
    if (record === undefined) records.delete(key);
    else records.set(key, record);
  }
  return records;
}

/** The run up to a crash. */
interface Crashed {
  readonly machine: StorageMachine;
  /** The tokens of the submitted steps. */
  readonly tokens: readonly StorageToken[];
  /** The number of submitted steps. */
  readonly asked: number;
  readonly acknowledged: number;
  /** False if the run finished before the requested number of disk operations. */
  readonly isInTime: boolean;
}

/** Recovers an empty disk, then runs the steps for at most `operations` disk operations. */
function runUpTo(options: StorageOptions, operations: number): Crashed {
  const machine = new StorageMachine(options);
  machine.settle();
  let left = operations;
  const runDisk = (count: number): void => {
    for (let i = 0; i < count && left > 0 && machine.step(); i++) left--;
  };
  const tokens: StorageToken[] = [];
  for (const { key, record, operations: count } of STEPS) {
    const { storage } = machine;
    tokens.push(record === undefined ? storage.remove(key) : storage.put(key, record));
    runDisk(count);
    if (left === 0) break;
  }
  const acknowledged = machine.done.length;
  return { machine, tokens, asked: tokens.length, acknowledged, isInTime: left === 0 };
}

/** Checks that the recovered state matches a prefix of between `promised` and `asked` steps. */
function wrong({ machine }: Crashed, promised: number, asked: number): string[] {
  const found = machine.recovered && textOf(machine.recovered);
  if (found === undefined) return ['nothing was recovered'];
  if (STATES.slice(promised, asked + 1).includes(found)) return [];
  return [`${found} matches none of the states ${promised} to ${asked}`];
}

/** Checks that a write made after recovery survives another crash, as do the recovered records. */
function checkLaterWrite({ machine }: Crashed, keepsUnsynced: boolean): string[] {
  const before = new Map(machine.recovered);
  machine.storage.put('later', recordOf(100));
  machine
    .settle()
    .crash(keepsUnsynced ? 'lost' : 'kept')
    .settle();
  const expected = textOf(before.set('later', recordOf(100)));
  const found = machine.recovered && textOf(machine.recovered);
  return found === expected ? [] : [`later ${found ?? 'nothing'} instead of ${expected}`];
}

/**
 * Declares the conformance tests.
 * @param survivesPower whether acknowledged writes must survive a power loss
 */
export function describeConformance(options: StorageOptions, survivesPower: boolean): void {
  /** Runs a check at every crash point, and returns the problems at the first point that fails. */
  const atEveryPoint = (judge: (run: () => Crashed) => string[]): string[] => {
    const problems: string[] = [];
    for (let at = 0; problems.length === 0 && runUpTo(options, at).isInTime; at++) {
      const found = judge(() => runUpTo(options, at));
      problems.push(...found.map((problem) => `after ${at} operations: ${problem}`));
    }
    return problems;
  };

  test('the test run acknowledges every step, in order', () => {
    const whole = runUpTo(options, 10_000);
    expect(whole.acknowledged).toBe(STEPS.length);
    expect(whole.machine.done.map(({ token }) => token)).toEqual(
      whole.machine.done.map(({ token }) => token).sort((a, b) => a - b),
    );
  });

  test('acknowledged writes survive a process crash', () => {
    const problems = atEveryPoint((run) => {
      const crashed = run();
      crashed.machine.crash('kept').settle();
      const { acknowledged, asked } = crashed;
      return [...wrong(crashed, acknowledged, asked), ...checkLaterWrite(crashed, survivesPower)];
    });
    expect(problems).toEqual([]);
  });

  test('recovered records survive a second crash', () => {
    const problems = atEveryPoint((run) => {
      const { machine } = run();
      const first = machine.crash('kept').settle().recovered;
      const again = machine.crash(survivesPower ? 'lost' : 'kept').settle().recovered;
      const [before, now] = [first, again].map((records) => records && textOf(records));
      return now === before ? [] : [`${now ?? 'nothing'} instead of ${before ?? 'nothing'}`];
    });
    expect(problems).toEqual([]);
  });

  test('a power loss leaves a prefix of the submitted writes', () => {
    const problems = atEveryPoint((run) => {
      const crashed = run();
      crashed.machine.crash('lost').settle();
      const promised = survivesPower ? crashed.acknowledged : 0;
      const { asked } = crashed;
      return [...wrong(crashed, promised, asked), ...checkLaterWrite(crashed, survivesPower)];
    });
    expect(problems).toEqual([]);
  });

  test('a torn write at any point leaves a prefix of the submitted writes', () => {
    const problems = atEveryPoint((run) => {
      const found: string[] = [];
      withRandomStreams(scaledTrials(400), (draws) => {
        if (found.length > 0) return;
        const crashed = run();
        crashed.machine.crash('torn', draws).settle();
        const promised = survivesPower ? crashed.acknowledged : 0;
        found.push(...wrong(crashed, promised, crashed.asked));
        found.push(...checkLaterWrite(crashed, survivesPower));
      });
      return found;
    });
    expect(problems).toEqual([]);
  });

  test.each(['kept', 'lost'] as const)(
    'a power loss during recovery is safe (unsynced data %s in the first crash)',
    (unsynced) => {
      const problems = atEveryPoint((run) => {
        const found: string[] = [];
        for (let steps = 0; steps < 8; steps++) {
          const crashed = run();
          crashed.machine.crash(unsynced);
          for (let i = 0; i < steps; i++) crashed.machine.step();
          crashed.machine.crash('lost').settle();
          const promised = survivesPower ? crashed.acknowledged : 0;
          found.push(...wrong(crashed, promised, crashed.asked));
        }
        return found;
      });
      expect(problems).toEqual([]);
    },
  );

  test.each(['write', 'sync'] as const)(
    'a failed %s aborts the node without losing acknowledged writes',
    (error) => {
      let failures = 0;
      const problems = atEveryPoint((run) =>
        (['kept', 'lost'] as const).flatMap((unsynced) => {
          const crashed = run();
          if (!crashed.machine.fail(error)) return [];
          failures++;
          expect(crashed.machine.recorded('diskFailed')).toHaveLength(1);
          crashed.machine.crash(unsynced).settle();
          const promised = survivesPower || unsynced === 'kept' ? crashed.acknowledged : 0;
          return [
            ...wrong(crashed, promised, crashed.asked),
            ...checkLaterWrite(crashed, survivesPower),
          ];
        }),
      );
      expect(problems).toEqual([]);
      // Memory storage never syncs.
      expect(failures > 0).toBe(error === 'write' || options.kind !== 'memory');
    },
  );

  test('a read error during recovery does not affect the next boot', () => {
    const { machine } = runUpTo(options, 10_000);
    machine.crash('kept');
    expect(machine.fail('read')).toBe(true);
    expect(textOf(machine.crash('kept').settle().recovered!)).toBe(STATES.at(-1));
  });

  test('a briefly full disk loses only the writes that it rejects', () => {
    const problems = atEveryPoint((run) => {
      const crashed = run();
      const { machine } = crashed;
      machine.host.files.isFull = true;
      machine.step();
      machine.host.files.isFull = false;
      machine.settle();
      const told = doneOf(crashed);
      const { recovered } = machine.crash(survivesPower ? 'lost' : 'kept').settle();
      const found = recovered && textOf(recovered);
      const isRight = found === textOf(told);
      return isRight
        ? checkLaterWrite(crashed, survivesPower)
        : [`recovered ${found ?? 'nothing'}`];
    });
    expect(problems).toEqual([]);
  });
}
