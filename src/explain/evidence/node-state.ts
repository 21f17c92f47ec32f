/** Describes whether a node was up, down or paused, and which fault step caused that. */

import type { SimulationEvent } from '../../history/event';
import { parseAddress } from '../../host/base/address';
import type { ExplainContext } from '../model/types';
import { stepOf } from '../../analysis/state/fault-steps';
import { timeOf } from '../format/times';
import { describeEventWithTime } from '../format/describe-event';
import { stateAfter } from '../../analysis/state/lifecycles';
import type { DiagramMark } from '../diagram/model';
import { markOf } from '../diagram/marks';

/** Maximum number of changes of state in one sentence. The disruptions list all of them. */
const CHANGES_MAX = 3;

/** Describes a node's lifecycle from tick `since` to the event `until` in one sentence. */
export function describeNodeState(
  node: string,
  context: ExplainContext,
  since: number,
  until?: number,
): string {
  const lifecycle = lifecycleOf(node, context, until);
  if (lifecycle.length === 0) {
    const isReal = context.scenario.cluster.recorded !== undefined;
    return isReal ? `No recording of ${node} had started.` : `${node} had not started.`;
  }
  const before = lifecycle.findLast(({ time }) => time < since);
  const changes = lifecycle.filter((each) =>
    each === before ? stateAfter(each) !== 'up' : each.time >= since,
  );
  if (changes.length === 0)
    return `${node} had been up continuously since ${timeOf(since, context)}.`;
  const shown = changes.slice(0, changes.length > CHANGES_MAX ? CHANGES_MAX - 1 : undefined);
  const more = changes.length - shown.length;
  const rest = more === 0 ? '' : `; its state then changed ${more} more times`;
  return `${shown.map((event) => describeEventWithTime(event, context)).join('; ')}${rest}.`;
}

/**
 * Returns a diagram entry for a node's last lifecycle event, such as a crash, if an injected fault
 * caused it. The entry is kept even when the diagram is cropped.
 */
export function lastLifecycleMark(
  node: string,
  context: ExplainContext,
  until?: number,
): DiagramMark[] {
  const event = lifecycleOf(node, context, until).at(-1);
  if (event === undefined || stepOf(event, context) === undefined) return [];
  return markOf(event, 4);
}

/**
 * Returns the events that changed a host's state, oldest first. The last one gives its state at the
 * event `until`, or by default at the end of the replay.
 */
export function lifecycleOf(
  node: string,
  { trace }: ExplainContext,
  until = Infinity,
): readonly SimulationEvent[] {
  return trace.lifecycles.of(parseAddress(node)!).filter(({ id }) => id <= until);
}
