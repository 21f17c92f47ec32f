import type { FaultStep } from '../../../../src/scenario/model/fault-plan';
import type { Expectation } from '../../../../src/scenario/model/expectation';
import { runAsWritten } from '../../../../src/api/simulation/create-simulation';
import { cluster } from '../../../../src/scenario/builder/cluster';
import type { OperationStep } from '../../../../src/scenario/sections/workload';

type Outcome = Omit<Extract<Expectation, { check: 'outcome' }>, 'check'>;

const STEP = { key: 'k', value: '', coordinator: 1 } as const;
const OPERATIONS: OperationStep[] = [
  { ...STEP, id: 'gone', at: 20, operation: 'read' },
  { ...STEP, id: 'create', at: 30, operation: 'create', value: 'v' },
  { ...STEP, id: 'read', at: 40, operation: 'read' },
  { ...STEP, id: 'nobody', at: 50, operation: 'read', coordinator: 4 },
  { ...STEP, id: 'cut off', at: 60, operation: 'update', value: 'w', coordinator: 2 },
  { ...STEP, id: 'too late', at: 79, operation: 'read', coordinator: 1 },
  { ...STEP, id: 'lost', at: 70, operation: 'read', coordinator: 3 },
];
const FAULTS: readonly FaultStep[] = [
  { id: 'c', at: 45, crash: { nodes: [4] } },
  { id: 'p', at: 58, partition: [{ nodes: [2] }, { nodes: [1, 3, 5] }] },
  { id: 'd', at: 71, crash: { nodes: [3] } },
];

/** Returns the verdict and reason of an `outcome` check. */
function verdictOf(expectation: Outcome): string {
  const run = runAsWritten(
    cluster({
      nodes: 5,
      durationTicks: 80,
      store: true,
      faults: FAULTS,
      membership: { failTicks: 100, removeTicks: 200 },
      workload: { announcements: [], operations: OPERATIONS },
      expect: [{ check: 'outcome', ...expectation }],
    }),
  );
  const [{ verdict } = { verdict: undefined }] = run.expected;
  return `${verdict!.verdict}: ${verdict!.reason}`;
}

test.each<[Outcome, string]>([
  [{ operation: 'create', is: 'ok' }, 'pass: operation "create" had outcome ok ("v")'],
  [{ operation: 'create', is: 'fail' }, 'fail: operation "create" had outcome ok ("v")'],
  [{ operation: 'read', is: 'ok', value: 'v' }, 'pass: operation "read" had outcome ok ("v")'],
  [{ operation: 'read', is: 'ok', value: 'w' }, 'fail: operation "read" had outcome ok ("v")'],
  [{ operation: 'gone', is: 'fail' }, 'pass: operation "gone" had outcome fail (no such key)'],
  [{ operation: 'gone', is: 'ok' }, 'fail: operation "gone" had outcome fail (no such key)'],
  [
    { operation: 'nobody', is: 'fail' },
    'pass: operation "nobody" had outcome fail (its coordinator was not up)',
  ],
  [
    { operation: 'nobody', is: 'unknown' },
    'fail: operation "nobody" had outcome fail (its coordinator was not up)',
  ],
  // The operation timed out without a quorum.
  [
    { operation: 'cut off', is: 'unknown' },
    'pass: operation "cut off" had outcome unknown (no quorum)',
  ],
  // The coordinator crashed, or the run ended first.
  [{ operation: 'lost', is: 'unknown' }, 'pass: operation "lost" had outcome unknown'],
  [{ operation: 'lost', is: 'fail' }, 'fail: operation "lost" had outcome unknown'],
  [{ operation: 'too late', is: 'unknown' }, 'pass: operation "too late" had outcome unknown'],
  [
    { operation: 'too late', is: 'unknown', value: 'v' },
    'fail: operation "too late" had outcome unknown',
  ],
  [{ operation: 'no such', is: 'fail' }, 'unknown: no operation "no such" was started'],
])('%j', (expectation, expected) => {
  expect(verdictOf(expectation)).toBe(expected);
});

test("a failed check cites the operation's completed event", () => {
  const run = runAsWritten(
    cluster({
      nodes: 5,
      durationTicks: 80,
      store: true,
      workload: { announcements: [], operations: OPERATIONS.slice(0, 2) },
      expect: [
        { check: 'outcome', operation: 'gone', is: 'ok' },
        { check: 'outcome', operation: 'create', is: 'ok' },
      ],
    }),
  );
  const [ended] = run.events.where({ kind: 'completed' });
  expect(run.expected.map(({ verdict }) => verdict.evidence)).toEqual([[ended!.id], []]);
});
