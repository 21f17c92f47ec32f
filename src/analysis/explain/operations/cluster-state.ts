/** Describes the state of the ring and of the replicas at the end of the replay. */

import { type Address, isClient, parseAddress } from '../../../host/base/address';
import { formatStepName } from '../../state/fault-steps';
import type { UnfinishedRingChange } from '../../state/ring-progress';
import { joinWithAnd } from '../format/join-with-and';
import type { SentMessage } from '../trace/ring-traffic';
import { describeBlocker, describeRingChange, formatNodes } from '../format/describe-ring-change';
import { describeConditions } from '../format/node-condition';
import { timeOf } from '../times';
import type { ExplainContext, Section } from '../types';

/** Returns a sentence about the unfinished ring change, if there is one, and what blocks it. */
export function describeStuckRingChange(context: ExplainContext): string[] {
  const change = context.trace.ring.unfinished();
  if (change === undefined) return [];
  const what = describeRingChange(change, context.tickMicros);
  const blockers = describeBlockers(change, context);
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

function ringLines(context: ExplainContext): string[] {
  const { trace, tickMicros } = context;
  const change = trace.ring.unfinished();
  if (change === undefined) return describeOutdatedRings(context);
  const queued = trace.ring.moving.slice(1);
  return [
    `Unfinished: ${describeRingChange(change, tickMicros)}.`,
    ...describeBlockers(change, context).map((blocker) => `Blocked: ${blocker}.`),
    ...(queued.length === 0 ? [] : [`Also waiting to join or leave: ${formatNodes(queued)}.`]),
  ];
}

/** Names the link faults that keep the newest ring from running nodes. */
export function describeOutdatedRings(context: ExplainContext): string[] {
  const { ringTraffic, nodes } = context.trace;
  const epochs = ringTraffic?.epochs ?? new Map<Address, number>();
  const newest = Math.max(0, ...epochs.values());
  const isBehind = ({ from, to }: SentMessage) =>
    epochs.get(from) === newest && epochs.get(to) !== newest && !isClient(to) && nodes.isUp(to);
  return describeBlockedMessages(isBehind, context).map(
    (blocker) => `Ring epoch ${newest} has not reached every node: ${blocker}.`,
  );
}

function describeBlockers(change: UnfinishedRingChange, context: ExplainContext): string[] {
  const isInvolved = ({ from, to }: SentMessage) =>
    change.participants.includes(from) && change.participants.includes(to);
  return [...change.blockers.map(describeBlocker), ...describeBlockedMessages(isInvolved, context)];
}

/** Returns a clause for each unhealed fault step that blocked some of the selected messages. */
function describeBlockedMessages(
  isSelected: (message: SentMessage) => boolean,
  { trace, changes }: ExplainContext,
): string[] {
  const byStep = new Map<string, SentMessage[]>();
  for (const message of trace.ringTraffic?.latest.values() ?? []) {
    const step = isSelected(message) && changes.findBlocker(message, message.id);
    if (step) byStep.set(step.id, [...(byStep.get(step.id) ?? []), message]);
  }
  return Array.from(byStep, ([id, messages]) => {
    const kinds = joinWithAnd([...new Set(messages.map(({ kind }) => kind))]);
    const receivers = formatNodes(messages.map(({ to }) => to).sort((a, b) => a - b));
    return `${formatStepName({ id })} blocks ${kinds} messages to ${receivers}`;
  });
}
