/** Decides which checks can judge a custom store, whose replicas and versions are not visible. */

import { type RawVerdict, reportProblem } from '../../history/verdict';
import type { Expectation } from '../../scenario/model/expectation';
import { assumes, CHECK_TRAITS, needsStore } from '../../scenario/model/check-traits';
import type { Scenario } from '../../scenario/model/scenario';
import { hasAtomicOperations } from '../trackers/atomic-workload';

/** Returns an undecided verdict if a check needs internals that the scenario's store lacks. */
export function notApplicable(
  check: Expectation['check'],
  { cluster, workload }: Scenario,
): RawVerdict | undefined {
  const { customStore, preset, recorded } = cluster;
  const undecided = (reason: string) => reportProblem(check, 'unknown', 'notApplicable', reason);
  const needsPreset = check === 'healthyQuorumServes' || check === 'goesQuiet';
  if (needsPreset && preset === undefined && customStore === undefined)
    return undecided('needs `preset: production`');
  if (check === 'goesQuiet' && recorded !== undefined)
    return undecided('does not apply to a recording, which lacks the pending work of the nodes');
  if (customStore === undefined || !needsStore(check)) return undefined;
  if (CHECK_TRAITS[check].reads !== 'clients')
    return undecided(
      `does not apply to the custom store ${customStore.name}, because it inspects the internals of the built-in store`,
    );
  return assumes(check, 'plainWrites') && hasAtomicOperations(workload)
    ? undecided('does not apply to atomic operations; use linearizable, which is stricter')
    : undefined;
}
