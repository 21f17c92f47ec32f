/**
 * Detects scenario changes that would make a check fail with any protocol, such as a partition that
 * never heals. Shrinking rejects such changes, because the check would then fail for a reason
 * unrelated to the original bug.
 */

import { machinesOf, nodesIn } from '../../analysis/state/fault-steps';
import { faultTimeline } from '../../analysis/state/fault-timeline';
import type { RunRecord } from '../../history/run';
import { isConvergenceCheck, needsStore } from '../../scenario/model/check-traits';
import { pluginsIn } from '../../scenario/model/cluster-plugins';
import { hasEffect, targetOf } from '../../scenario/model/fault-traits';
import type { ResolvedFault } from '../../scenario/model/fault-plan';
import { isGentle } from '../../scenario/model/gentle-faults';
import type { Scenario } from '../../scenario/model/scenario';
import type { ResolvedOperation } from '../../scenario/sections/workload';
import { ASSERTION } from '../../run/failure-identity';
import { guaranteedChecks } from '../plan/guaranteed-checks';
import { faultToleranceOf, losesData } from '../plan/fault-tolerance';

/**
 * Whether a shrunk scenario has weaker settings than the scenario `than`: they tolerate fewer
 * faults, or no longer guarantee that the failing check passes.
 */
export function guaranteesLess(scenario: Scenario, than: Scenario): boolean {
  // Resetting `membership` would replace the user's protocol with the built-in one.
  if (pluginsIn(scenario.cluster).length < pluginsIn(than.cluster).length) return true;
  // Only gentle faults make a false removal the protocol's own failure.
  const forbidsRemovals = than.expect.some(({ check }) => check === 'noFalseRemovals');
  if (forbidsRemovals && isGentle(than) && !isGentle(scenario)) return true;
  if (!than.expect.some(({ check }) => needsStore(check))) return false;
  const { workload } = than;
  const promised = [scenario, than].map((each) => {
    const checks = guaranteedChecks({ ...each, workload }).map(({ check }) => check);
    return than.expect.some(({ check }) => checks.includes(check));
  });
  if (!promised[0] && promised[1]!) return true;
  const [now, before] = [scenario, than].map((each) => faultToleranceOf({ ...each, faults: [] }));
  const isAsSafe = [...before!.classes].every((faultClass) => now!.classes.has(faultClass));
  const [writeQuorum, original] = [scenario, than].map(
    ({ cluster }) => cluster.store?.writeQuorum ?? 0,
  );
  const keepsFewerCopies = now!.lostDisks < before!.lostDisks || writeQuorum! < original!;
  return !isAsSafe || (losesData(scenario) && keepsFewerCopies);
}

type Plan = RunRecord['plan'];

/**
 * Counts the steps that would make a check fail with any protocol, such as faults that never heal.
 */
export function trivialCauses(check: string, { faults, operations }: Plan): number {
  // A user's assertion may be about convergence too.
  if (isConvergenceCheck(check) || check === ASSERTION || check === 'recovers')
    return countActiveFaults(faults);
  // An operation on a key that was never written always fails.
  return check === 'outcome' ? onUnwrittenKeys(operations, faults) : 0;
}

function onUnwrittenKeys(operations: readonly ResolvedOperation[], faults: Plan['faults']): number {
  const written = new Set(faults.flatMap((step) => ('plant' in step ? step.key : [])));
  return operations.filter(({ operation, key }) => {
    if (['create', 'put', 'setIfAbsent', 'increment'].includes(operation)) written.add(key);
    return !written.has(key);
  }).length;
}

/**
 * Counts the faults still active at the end: crashed or paused nodes, link rules and disk faults.
 */
function countActiveFaults(faults: readonly ResolvedFault[]): number {
  const stopped = new Set<string>();
  for (const step of faults.filter((each) => hasEffect(each, 'down', 'up', 'pause', 'resume'))) {
    const state = hasEffect(step, 'down', 'up') ? 'down' : 'paused';
    const change = hasEffect(step, 'down', 'pause') ? 'add' : 'delete';
    for (const node of nodesIn(targetOf(step))) stopped[change](`${state} ${node}`);
  }
  // A cluster converges despite a wrong clock or a flipped bit.
  return faultTimeline(faults)
    .filter(({ step, endedBy }) => endedBy === undefined && !('clock' in step || 'rot' in step))
    .reduce((count, { step }) => count + Math.max(1, machinesOf(step).length), stopped.size);
}
