/** Describes the state of the ring and of the replicas at the end of the replay. */

import { parseAddress } from '../../../host/base/address';
import { describeBlockers, describeRingChange, formatNodes } from '../format/describe-ring-change';
import { describeConditions } from '../format/node-condition';
import { timeOf } from '../times';
import type { ExplainContext, Section } from '../types';

/** Returns a sentence about the unfinished ring change, if there is one, and what blocks it. */
export function describeStuckRingChange({ trace, changes, tickMicros }: ExplainContext): string[] {
  const change = trace.ring.unfinished();
  if (change === undefined) return [];
  const what = describeRingChange(change, tickMicros);
  const blockers = describeBlockers(change, changes);
  if (blockers.length === 0) return [`A ring change had not finished (${what}).`];
  return [`A ring change was stuck (${what}): ${blockers.join('; ')}.`];
}

/** Builds the section about unfinished ring changes, and about nodes that could not serve requests. */
export function clusterStateSection(nodes: readonly string[], context: ExplainContext): Section {
  const { trace } = context;
  const running = nodes.filter((node) => trace.nodes.isUp(parseAddress(node)!));
  return {
    role: 'state',
    title: `Ring and node state at ${timeOf(trace.now, context)}`,
    lines: [
      ...ringLines(context),
      ...running.flatMap((node) => describeConditions(node, trace.last, context)),
    ],
  };
}

function ringLines({ trace, changes, tickMicros }: ExplainContext): string[] {
  const change = trace.ring.unfinished();
  if (change === undefined) return [];
  const queued = trace.ring.moving.slice(1);
  return [
    `Unfinished: ${describeRingChange(change, tickMicros)}.`,
    ...describeBlockers(change, changes).map((blocker) => `Blocked: ${blocker}.`),
    ...(queued.length === 0 ? [] : [`Also waiting to join or leave: ${formatNodes(queued)}.`]),
  ];
}
