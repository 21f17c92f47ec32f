/**
 * A partition makes every failure detector wrong, and a correct one looks no better than a broken one.
 * A search therefore tests the checks of a detector under faults that keep live nodes reachable.
 */

import type { FaultKindName } from '../../common/fault-kinds';
import type { Expectation } from '../../scenario/model/expectation';
import type { Scenario } from '../../scenario/model/scenario';
import { faultToleranceOf, isTolerated } from '../plan/fault-tolerance';
import { isExempt, isRequiredUnderFaults } from './checks';
import type { FaultMode } from '../plan/options';

const CHECKS: readonly Expectation['check'][] = [
  'noFalseRemovals',
  'falseSuspicions',
  'failedRemoved',
  'detectionTime',
  'disseminationTime',
];
const KINDS: readonly FaultKindName[] = ['duplicate', 'reorder', 'restart', 'clock', 'membership'];

/** Returns none of the checks for which the user has chosen the faults or the requirement. */
export function detectorChecksOf(scenario: Scenario, mode: FaultMode): Expectation[] {
  if (mode !== 'survivable') return [];
  return scenario.expect.filter(
    (each) =>
      CHECKS.includes(each.check) &&
      isExempt(each, scenario) &&
      isRequiredUnderFaults(each) === undefined,
  );
}

export function detectorKindsOf(scenario: Scenario): FaultKindName[] {
  const tolerance = faultToleranceOf(scenario);
  return KINDS.filter((kind) => isTolerated({ needs: [kind] }, tolerance));
}
