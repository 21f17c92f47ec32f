/** Records under which kinds of fault each check has passed. The runs of a seed differ in both. */

import type { IdleStep } from '../../application/faults/idle-steps';
import { FAULT_KINDS, type FaultKindName } from '../../common/fault-kinds';
import type { Scenario } from '../../scenario/model/scenario';
import { kindsIn, startsNewNode } from '../plan/step-kinds';

export interface TestedCheck {
  readonly check: string;
  /** The kinds that took effect in a run in which the check had to pass, and did. */
  readonly faults: readonly FaultKindName[];
}

export interface Tested {
  /** The kinds that took effect in any run, whether it passed or not. */
  readonly faults: readonly FaultKindName[];
  readonly checks: readonly TestedCheck[];
}

/** @param hasLoad whether the generator added load, whose steps look like a workload's */
export function testedIn(
  scenario: Scenario,
  idleSteps: readonly IdleStep[],
  passed: readonly string[],
  hasLoad = false,
): Tested {
  const idle = new Set(idleSteps.flatMap(({ id, isUnfinished }) => (isUnfinished ? [] : id)));
  const steps = scenario.faults.filter(({ id }) => !idle.has(id));
  const { schedule } = scenario;
  // A schedule also reorders the messages of a plug-in that tolerates no delay.
  const scheduled = kindsIn(scenario, [], schedule).filter((kind) => kind !== 'delay');
  const faults = union(kindsIn(scenario, steps), scheduled, [
    ...(steps.some((step) => startsNewNode(step, scenario)) ? (['membership'] as const) : []),
    ...(steps.some((step) => 'slow' in step) ? (['delay'] as const) : []),
    ...(hasLoad ? (['load'] as const) : []),
  ]);
  return withChecks(faults, passed);
}

export function withChecks(faults: Tested['faults'], passed: readonly string[]): Tested {
  return { faults, checks: Array.from(new Set(passed), (check) => ({ check, faults })) };
}

export function mergeTested(a: Tested | undefined, b: Tested | undefined): Tested | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  const groups = Map.groupBy([...a.checks, ...b.checks], ({ check }) => check);
  const checks = Array.from(groups, ([check, all]) => ({
    check,
    faults: union(...all.map(({ faults }) => faults)),
  }));
  return { faults: union(a.faults, b.faults), checks };
}

function union(...lists: (readonly FaultKindName[])[]): FaultKindName[] {
  return FAULT_KINDS.filter((kind) => lists.some((list) => list.includes(kind)));
}
