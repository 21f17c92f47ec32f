/**
 * Keeps a matcher of the present state from judging the state before a step that the test has just
 * requested. Recovery takes time, and a test may show that with `.not`. So a negated matcher is
 * falsified only by a call that changes the copies of a key directly.
 */

import { nodesIn } from '../analysis/state/fault-steps';
import { CallSites } from '../api/simulation/call-sites';
import type { PendingCalls, Simulation } from '../api/simulation/simulation';
import { nodeName } from '../host/base/address';
import type { FaultStep } from '../scenario/model/fault-plan';
import { hasEffect, kindOf, targetOf } from '../scenario/model/fault-traits';

/** @param first the matcher's first argument */
type Falsifies = (step: FaultStep, sim: Simulation, first: unknown) => boolean;

const stopsNode = (step: FaultStep) => hasEffect(step, 'down') || 'restore' in step;
const changesMembers = (step: FaultStep) => stopsNode(step) || hasEffect(step, 'up');
const changesCopies = (step: FaultStep) =>
  changesMembers(step) || hasEffect(step, 'ring') || 'plant' in step || 'rot' in step;

const changesKey: Falsifies = (step, sim, key) => {
  if ('plant' in step) return step.key === key;
  if (!changesCopies(step)) return false;
  // Any of these can change which nodes are the replicas.
  if (hasEffect(step, 'ring', 'up') || !('nodes' in targetOf(step))) return true;
  const replicas = sim.replicasOf(key as string);
  return nodesIn(targetOf(step)).some((node) => replicas.includes(nodeName(node)));
};

/** The matchers of the present state, with the steps that could falsify each. */
const FALSIFIED_BY: Readonly<Record<string, Falsifies>> = {
  toHaveJoined: (step) => hasEffect(step, 'up'),
  viewsAgree: changesMembers,
  failedRemoved: stopsNode,
  ringChangesFinish: (step) => hasEffect(step, 'ring', 'up'),
  toReplicate: changesKey,
  replicated: changesCopies,
  replicasAgree: changesCopies,
  goesQuiet: changesCopies,
  eventually: (step) => changesCopies(step) || 'act' in step,
};

const FALSIFIED_IF_NEGATED_BY: Readonly<Record<string, Falsifies>> = {
  toReplicate: (step, _, key) => 'plant' in step && step.key === key,
  replicated: (step) => 'plant' in step,
  replicasAgree: (step) => 'plant' in step || stopsNode(step),
};

const READS_ALL_KEYS = ['replicated', 'replicasAgree'];

/** @throws TypeError if the received simulation has yet to run a call that could falsify the matcher */
export function requireNoPendingCall(
  received: unknown,
  matcher: string,
  first: unknown,
  isNot: boolean,
): void {
  const falsifies = (isNot ? FALSIFIED_IF_NEGATED_BY : FALSIFIED_BY)[matcher];
  const sim = received as Simulation;
  if (falsifies === undefined || !('pendingCalls' in (received as object))) return;
  const { steps, operations }: PendingCalls = sim.pendingCalls();
  const step = steps.find((each) => falsifies(each, sim, first));
  const write = operations.find(
    ({ operation, key }) =>
      operation !== 'read' &&
      (matcher === 'toReplicate' ? key === first : READS_ALL_KEYS.includes(matcher)),
  );
  const what = step === undefined ? write?.operation : `${kindOf(step)} step`;
  if (what === undefined) return;
  const site = step && CallSites.of(sim)?.find(step.id);
  throw new TypeError(
    `${matcher} would judge the state before the ${what}${site === undefined ? '' : ` (${site})`}, which takes effect during the next wait; wait first, for example with sim.settle()`,
  );
}
