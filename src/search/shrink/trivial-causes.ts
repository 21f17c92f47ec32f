/**
 * Detects scenario changes that would make a check fail with any protocol, such as a partition that
 * never heals. Shrinking rejects such changes, because the check would then fail for a reason
 * unrelated to the original bug.
 */

import { nodesIn } from '../../analysis/state/fault-steps';
import type { RunRecord } from '../../history/run';
import { isConvergenceCheck, needsStore } from '../../scenario/model/check-traits';
import { targetOf, traitsOf } from '../../scenario/model/fault-traits';
import type { ResolvedFault } from '../../scenario/model/fault-plan';
import type { Scenario } from '../../scenario/model/scenario';
import type { ResolvedOperation } from '../../scenario/parts/workload';
import type { Target } from '../../scenario/parts/target';
import { guaranteedChecks } from '../guaranteed-checks';
import { faultToleranceOf } from '../fault-tolerance';

/**
 * Whether a shrunk scenario has weaker settings than the scenario `than`: they tolerate fewer
 * faults, or no longer guarantee that the failing check passes.
 */
export function guaranteesLess(scenario: Scenario, than: Scenario): boolean {
  if (!than.expect.some(({ check }) => needsStore(check))) return false;
  const { workload } = than;
  const promised = [scenario, than].map((each) => {
    const checks = guaranteedChecks({ ...each, workload }).map(({ check }) => check);
    return than.expect.some(({ check }) => checks.includes(check));
  });
  if (!promised[0] && promised[1]!) return true;
  const [now, before] = [scenario, than].map((each) => faultToleranceOf({ ...each, faults: [] }));
  const losesDisks = scenario.faults.some((step) => 'wipe' in step && step.wipe);
  const isAsSafe = [...before!.classes].every((faultClass) => now!.classes.has(faultClass));
  return !isAsSafe || (losesDisks && now!.lostDisks < before!.lostDisks);
}

type Plan = RunRecord['plan'];

/**
 * Counts the steps that would make a check fail with any protocol, such as faults that never heal.
 */
export function trivialCauses(check: string, { faults, operations }: Plan): number {
  if (isConvergenceCheck(check)) return countActiveFaults(faults);
  // An operation on a key that was never written always fails.
  return check === 'outcome' ? onUnwrittenKeys(operations) : 0;
}

function onUnwrittenKeys(operations: readonly ResolvedOperation[]): number {
  const written = new Set<string>();
  return operations.filter(({ operation, key }) => {
    if (['create', 'put', 'setIfAbsent', 'increment'].includes(operation)) written.add(key);
    return !written.has(key);
  }).length;
}

/**
 * Counts the faults still active at the end: crashed or paused nodes, link rules and disk faults.
 */
function countActiveFaults(faults: readonly ResolvedFault[]): number {
  const open = new Set<string>();
  const note = (what: string, isOpen: boolean) => {
    if (isOpen) open.add(what);
    else open.delete(what);
  };
  const noteNodes = (what: string, target: Target, isOpen: boolean) => {
    for (const node of nodesIn(target)) note(`${what} ${node}`, isOpen);
  };
  for (const step of faults) {
    const { effect } = traitsOf(step);
    if (effect === 'down' || effect === 'up') noteNodes('down', targetOf(step), effect === 'down');
    else if (effect === 'pause' || effect === 'resume')
      noteNodes('paused', targetOf(step), effect === 'pause');
    else if (effect === 'links') note(`links ${step.id}`, true);
    else if ('heal' in step) note(`links ${step.heal}`, false);
    else if ('disk' in step) {
      const { disk, slowTicks, slowSyncTicks, stallTicks, fails, full } = step;
      if (slowTicks !== undefined) noteNodes('slow', disk, slowTicks > 0);
      if (slowSyncTicks !== undefined) noteNodes('slow to sync', disk, slowSyncTicks > 0);
      if (stallTicks !== undefined) noteNodes('stalled', disk, stallTicks > 0);
      if (fails !== undefined) noteNodes('failing', disk, fails.length > 0);
      if (full !== undefined) noteNodes('full', disk, full);
    }
  }
  return open.size;
}
