/** Says in a phrase what a fault step did, and when. */

import { nodeName } from '../../../host/base/address';
import type { ResolvedFault } from '../../../scenario/model/fault-plan';
import { hasTargets, kindOf, targetOf } from '../../../scenario/model/fault-traits';
import type { Scenario } from '../../../scenario/model/scenario';
import { nodesIn } from '../../state/fault-steps';
import { describeFault } from '../format/describe-fault';
import { renamerOf } from '../format/host-names';
import { joinWithAnd } from '../format/join-with-and';
import { timeOf } from '../times';

/**
 * Returns a text such as ` (from 9 s to 11 s: n3 crashed)`. It is empty for a step that waits for a
 * call, because the plan does not show when that came.
 * @param executed the repetitions of the step, and the steps that ended them
 */
export function describeStep(executed: readonly ResolvedFault[], scenario: Scenario): string {
  const all = executed.filter(hasTargets);
  const [first] = all;
  if (first === undefined) return '';
  const wipes = all.some((step) => 'wipe' in step && step.wipe);
  const what = describeAction(first, wipes, scenario);
  if (what === '') return '';
  const count = all.filter((step) => kindOf(step) === kindOf(first)).length;
  const [from, to] = [timeOf(first.at, scenario), timeOf(all.at(-1)!.at, scenario)];
  const when = from === to ? `at ${from}` : `from ${from} to ${to}`;
  return ` (${count > 1 ? `${count} times ${when}, first` : when}: ${renamerOf(scenario)(what)})`;
}

function describeAction(step: ResolvedFault, wipes: boolean, { tickMicros }: Scenario): string {
  if ('addOwner' in step) return `${nodeName(step.addOwner)} began to join the ring`;
  if ('removeOwner' in step) return `${nodeName(step.removeOwner)} began to leave the ring`;
  if ('lose' in step)
    return `a message from ${nodeName(step.lose.from)} to ${nodeName(step.lose.to)} was lost`;
  const verb = verbOf(step);
  if (verb === undefined) return describeFault(step, tickMicros);
  const names = nodesIn(targetOf(step)).map(nodeName);
  const lost = `lost ${names.length === 1 ? 'its disk' : 'their disks'}`;
  // A rerun without such a step still starts the nodes.
  if (wipes && 'start' in step) return `${joinWithAnd(names)} ${lost}`;
  return `${joinWithAnd(names)} ${verb}${wipes ? ` and ${lost}` : ''}`;
}

function verbOf(step: ResolvedFault): string | undefined {
  if ('crash' in step) return step.unsynced === undefined ? 'crashed' : 'lost power';
  if ('start' in step) return 'started';
  if ('leave' in step) return 'stopped gracefully';
  if ('pause' in step) return 'paused';
  return 'forceRemove' in step ? 'left the ring by force' : undefined;
}
