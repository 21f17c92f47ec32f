/** Decides which checks can judge a custom store, whose replicas and versions are not visible. */

import type { Verdict } from '../../history/verdict';
import { type Expectation, needsStore } from '../../scenario/model/expectation';
import type { Scenario } from '../../scenario/model/scenario';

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
  { cluster }: Scenario,
): Verdict | undefined {
  const { customStore } = cluster;
  if (customStore === undefined || !needsStore(check) || CLIENT_VISIBLE.includes(check))
    return undefined;
  const reason = `does not apply to the custom store ${customStore.name}, because it inspects the internals of the built-in store`;
  return { check, verdict: 'unknown', reason, evidence: [] };
}
