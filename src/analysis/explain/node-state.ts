/** Describes whether a node was up, down or paused, and which fault step caused that. */

import type { SimulationEvent } from '../../history/event';
import { parseAddress } from '../../host/base/address';
import type { ExplainContext } from './types';
import { stepOf } from '../state/fault-steps';
import { timeOf } from './times';
import { describeEventWithTime } from './format/describe-event';
import { stateAfter } from '../state/lifecycles';
import type { DiagramMark } from './diagram/model';
import { markOf } from './diagram/marks';

/** Number of a host's most recent lifecycle events that an explanation mentions. */
const EVENTS_MAX = 4;

/** Describes a node's lifecycle from tick `since` onward in one sentence. */
export function describeNodeState(node: string, context: ExplainContext, since: number): string {
  const lifecycle = lifecycleOf(node, context);
  const recent = lifecycle.filter(({ time }) => time >= since);
  const before = lifecycle.filter(({ time }) => time < since).at(-1);
  const reported = [
    ...(before === undefined || stateAfter(before) === 'up' ? [] : [before]),
    ...recent,
  ];
  if (lifecycle.length === 0) {
    const isReal = context.scenario.cluster.recorded !== undefined;
    return isReal ? `No recording of ${node} had started.` : `${node} had not started.`;
  }
  if (reported.length === 0)
    return `${node} had been up continuously since ${timeOf(since, context)}.`;
  return `${reported.map((event) => describeEventWithTime(event, context)).join('; ')}.`;
}

/**
 * Returns a diagram entry for a node's last lifecycle event, such as a crash, if an injected fault
 * caused it. The entry is kept even when the diagram is cropped.
 */
export function lastLifecycleMark(node: string, context: ExplainContext): DiagramMark[] {
  const event = lifecycleOf(node, context).at(-1);
  if (event === undefined || stepOf(event, context) === undefined) return [];
  return markOf(event, 4);
}

export function lifecycleOf(node: string, { trace }: ExplainContext): readonly SimulationEvent[] {
  return trace.lifecycles.of(parseAddress(node)!).slice(-EVENTS_MAX);
}
