/** Decides which checks can judge a custom store, whose replicas and versions are not visible. */

import { type RawVerdict, reportProblem } from '../../history/verdict';
import { assumesPlainWrites, type Expectation, needsStore } from '../../scenario/model/expectation';
import type { Scenario } from '../../scenario/model/scenario';
import { ATOMIC_OPERATIONS, isAtomicOperation } from '../../node/messages/store-messages';

/**
 * The store checks that read only what clients observe. A check that is missing from this list is
 * never evaluated for a custom store, so it cannot pass for lack of events.
 */
const CLIENT_VISIBLE: readonly string[] = [
  'acknowledgedWritesSurvive',
  'availability',
  'deletesStayDeleted',
  'linearizable',
  'outcome',
  'readsWereWritten',
];

/** Returns an undecided verdict if a check needs internals that the scenario's store lacks. */
export function notApplicable(
  check: Expectation['check'],
  { cluster, workload }: Scenario,
): RawVerdict | undefined {
  const { customStore, preset } = cluster;
  const undecided = (reason: string) => reportProblem(check, 'unknown', 'notApplicable', reason);
  if (check === 'healthyQuorumServes' && preset === undefined && customStore === undefined)
    return undecided('needs `preset: production`');
  if (customStore === undefined || !needsStore(check)) return undefined;
  if (!CLIENT_VISIBLE.includes(check))
    return undecided(
      `does not apply to the custom store ${customStore.name}, because it inspects the internals of the built-in store`,
    );
  return assumesPlainWrites(check) && hasAtomicOperations(workload)
    ? undecided('does not apply to atomic operations; use linearizable, which is stricter')
    : undefined;
}

function hasAtomicOperations(workload: Scenario['workload']): boolean {
  if ('course' in workload) return false;
  return (
    workload.operations.some(({ operation }) => isAtomicOperation(operation)) ||
    ATOMIC_OPERATIONS.some((name) => (workload.clients?.mix[name] ?? 0) > 0)
  );
}
