/** Describes whether a node was up, down or paused, and which fault step caused that. */

import type { SimulationEvent } from '../../../history/event';
import { parseAddress } from '../../../node/base/address';
import type { ExplainContext } from '../types';
import { stepOf } from '../../state/fault-steps';
import { timeOf } from './times';
import { describeEventWithTime } from './describe-event';
import { stateAfter } from '../../state/lifecycles';
import type { DiagramMark } from '../diagram/model';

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

/** Returns the diagram symbol for a node at a tick: `|` if up, `:` if paused, empty if down. */
export function columnAt(node: string, context: ExplainContext, time: number): string {
  const lifecycle = lifecycleOf(node, context);
  const before = lifecycle.filter((event) => event.time <= time).at(-1)?.kind;
  if (before !== undefined && stateAfter({ kind: before }) === 'down') return '';
  if (before === 'paused') return ':';
  if (before !== undefined) return '|';
  // No retained lifecycle event precedes this tick, so infer the state from the next one. For
  // example, a node that resumes next must be paused now.
  const next = lifecycle[0]?.kind;
  return next === undefined || next === 'started' || next === 'clientStarted'
    ? ''
    : next === 'resumed'
      ? ':'
      : '|';
}

/**
 * Returns a diagram entry for a node's last lifecycle event, such as a crash, if an injected fault
 * caused it. The entry is kept even when the diagram is cropped.
 */
export function lastLifecycleMark(node: string, context: ExplainContext): DiagramMark[] {
  const event = lifecycleOf(node, context).at(-1);
  if (event === undefined || stepOf(event, context) === undefined) return [];
  return [{ time: event.time, node, text: LIFECYCLE_LABELS[event.kind] ?? '', weight: 4 }];
}

/** Diagram labels for node lifecycle events. */
export const LIFECYCLE_LABELS: Readonly<Record<string, string>> = {
  started: 'START',
  clientStarted: 'START',
  clientCrashed: 'CRASH',
  crashed: 'CRASH',
  stopped: 'LEFT',
  paused: 'PAUSE',
  resumed: 'RESUME',
};

export function lifecycleOf(node: string, { trace }: ExplainContext): readonly SimulationEvent[] {
  return trace.lifecycles.of(parseAddress(node)!).slice(-EVENTS_MAX);
}
