/** Decides which checks can judge a custom store. It shows no versions, and records only if it is transparent. */

import { type RawVerdict, reportProblem } from '../../history/verdict';
import type { Expectation } from '../../scenario/model/expectation';
import {
  assumes,
  CHECK_TRAITS,
  isAvailabilityCheck,
  needsStore,
} from '../../scenario/model/check-traits';
import { isTransparent } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { hasAtomicOperations } from '../trackers/atomic-workload';

/** Returns an undecided verdict if a check needs internals that the scenario's store lacks. */
export function notApplicable(
  check: Expectation['check'],
  { cluster, workload }: Scenario,
): RawVerdict | undefined {
  const { customStore, preset, recorded } = cluster;
  const undecided = (reason: string) => reportProblem(check, 'unknown', 'notApplicable', reason);
  const needsPreset = isAvailabilityCheck(check) || check === 'goesQuiet';
  if (needsPreset && preset === undefined && customStore === undefined)
    return undecided('needs `preset: production`');
  if (check === 'goesQuiet' && recorded !== undefined)
    return undecided('does not apply to a recording, which lacks the pending work of the nodes');
  const { reads } = CHECK_TRAITS[check];
  if (reads === 'customStore' && customStore === undefined)
    return undecided('needs a custom store');
  if (customStore === undefined || !needsStore(check)) return undefined;
  if ((reads === 'records' || check === 'placementsAgree') && !isTransparent(cluster))
    return undecided(
      `cannot see the records of the custom store ${customStore.name}; give it \`transparent: true\` and \`stored()\``,
    );
  if (reads === 'ring' || reads === 'replicas')
    return undecided(
      `does not apply to the custom store ${customStore.name}, because it inspects the internals of the built-in store`,
    );
  return assumes(check, 'plainWrites') && hasAtomicOperations(workload)
    ? undecided('does not apply to atomic operations; use linearizable, which is stricter')
    : undefined;
}
