/** Says in a phrase what a fault step did, and when. */

import { nodeName } from '../../host/base/address';
import type { FaultStep, ResolvedFault } from '../../scenario/model/fault-plan';
import {
  hasEffect,
  hasTargets,
  isSeries,
  kindOf,
  targetOf,
} from '../../scenario/model/fault-traits';
import type { Scenario } from '../../scenario/model/scenario';
import { isExecutionOf } from '../../scenario/model/step-ids';
import { formatNodeList } from '../../analysis/checks/format-nodes';
import { nodesIn } from '../../analysis/state/fault-steps';
import { describeFault } from '../format/describe-fault';
import { renamerOf } from '../format/host-names';
import { joinWithAnd } from '../../common/join-with-and';
import { timeOf } from '../format/times';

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
  const series = scenario.faults.find(
    (step) => isSeries(step) && isExecutionOf(first.id, (id) => id === step.id),
  );
  const what = series ? describeSeries(series, all) : describeAction(first, wipes, scenario);
  if (what === '') return '';
  const isRepeat = (step: ResolvedFault) =>
    kindOf(step) === kindOf(first) && !/ ends?$/.test(step.id);
  const count = series ? 1 : all.filter(isRepeat).length;
  const from = timeOf(first.at, scenario);
  const to = timeOf(all.at(-1)!.at, scenario);
  const isEnd = (step: ResolvedFault) => hasEffect(step, 'up', 'resume', 'heal');
  const isMeantToEnd = all.some(isEnd) || (series !== undefined && !hasEffect(first, 'ring'));
  const span = from === to ? `at ${from}` : `from ${from} to ${to}`;
  // The run may end before the fault does.
  const ticks = all.length === 1 ? lengthOf(first) : undefined;
  const open = isMeantToEnd && !isEnd(all.at(-1)!) ? `from ${from} on` : span;
  const when = ticks === undefined ? open : `from ${from} to ${timeOf(first.at + ticks, scenario)}`;
  return ` (${count > 1 ? `${count} times ${when}, first` : when}: ${renamerOf(scenario)(what)})`;
}

function lengthOf({ rule }: ResolvedFault): number | undefined {
  return 'for' in rule ? rule.for : 'restartAfter' in rule ? rule.restartAfter : undefined;
}

/** @param parts what a rolling restart or a list of ring changes executed */
function describeSeries({ announce = [] }: FaultStep, parts: readonly ResolvedFault[]): string {
  const nodes = parts.flatMap((step) => {
    if ('addOwner' in step) return step.addOwner;
    return 'removeOwner' in step ? step.removeOwner : nodesIn(targetOf(step));
  });
  const names = formatNodeList([...new Set(nodes)]);
  // A part announces more than its step if `waitToStop` gave up.
  const gaveUp = parts.flatMap((part) => part.announce?.[announce.length] ?? []).slice(0, 1);
  if (!hasEffect(parts[0]!, 'ring')) return [`rolling restart of ${names}`, ...gaveUp].join('; ');
  return `${names} began to ${'addOwner' in parts[0] ? 'join' : 'leave'} the ring`;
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
