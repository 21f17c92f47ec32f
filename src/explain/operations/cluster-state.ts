/** Describes the state of the ring and of the replicas at the end of the replay. */

import { type Address, parseAddress } from '../../host/base/address';
import type { UnfinishedRingChange } from '../../analysis/state/ring-progress';
import { joinWithAnd } from '../../common/join-with-and';
import { describeFateCause, longDelayOf } from '../network/message-fates';
import { isInnocent, lossOf } from '../network/obstacles';
import {
  describeBlocker,
  describeRingChange,
  formatNodes,
} from '../../analysis/summary/describe-ring-change';
import { describeConditions } from '../evidence/node-condition';
import { timeOf } from '../format/times';
import type { ExplainContext, Section } from '../model/types';

/** Returns a sentence about the unfinished ring change, if there is one, and what blocks it. */
export function describeStuckRingChange(context: ExplainContext): string[] {
  const change = context.trace.ring.unfinished();
  if (change === undefined) return [];
  const what = describeRingChange(change, context.tickMicros);
  const blockers = change.blockers.map(describeBlocker);
  if (blockers.length > 0) return [`A ring change was stuck (${what}): ${blockers.join('; ')}.`];
  return [`A ring change had not finished (${what}).`, ...describeMessagesOf(change, context)];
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
    ...change.blockers.map((blocker) => `Blocked: ${describeBlocker(blocker)}.`),
    ...(change.blockers.length > 0 ? [] : describeMessagesOf(change, context)),
    ...(queued.length === 0 ? [] : [`Also waiting to join or leave: ${formatNodes(queued)}.`]),
  ];
}

/** Says what kept the newest ring from running nodes. */
export function describeOutdatedRings(context: ExplainContext): string[] {
  const { ringTraffic, nodes } = context.trace;
  const epochs = ringTraffic?.epochs ?? new Map<Address, number>();
  const newest = Math.max(0, ...epochs.values());
  const isBehind = (from: Address, to: Address) =>
    epochs.get(from) === newest && epochs.get(to) !== newest && nodes.isUp(to);
  const lines = describeUndelivered(isBehind, context.trace.epochs.get(newest)?.time ?? 0, context);
  return lines.length === 0 ? [] : [`Ring epoch ${newest} has not reached every node.`, ...lines];
}

function describeMessagesOf(change: UnfinishedRingChange, context: ExplainContext): string[] {
  const isInvolved = (...ends: Address[]) => ends.every((end) => change.participants.includes(end));
  return describeUndelivered(isInvolved, change.since, context);
}

/** Returns a sentence for each cause that has kept the latest ring messages on some links from arriving. */
function describeUndelivered(
  isSelected: (from: Address, to: Address) => boolean,
  since: number,
  context: ExplainContext,
): string[] {
  const byCause = new Map<string, { types: Set<string>; receivers: Address[] }>();
  for (const message of context.trace.ringTraffic?.latest.values() ?? []) {
    const { fate, type, sentAt } = message;
    const from = parseAddress(message.from)!;
    const to = parseAddress(message.to)!;
    if (fate === 'arrived' || fate === 'nobody there' || sentAt < since) continue;
    const obstacle = lossOf(message) ?? longDelayOf(message, context);
    if (!obstacle || isInnocent(obstacle, context) || !isSelected(from, to)) continue;
    const cause = describeFateCause(message, context);
    const group = byCause.get(cause) ?? { types: new Set(), receivers: [] };
    byCause.set(cause, group);
    group.types.add(type);
    group.receivers.push(to);
  }
  return Array.from(byCause, ([cause, { types, receivers }]) => {
    const names = formatNodes(receivers.sort((a, b) => a - b));
    return `The latest ${joinWithAnd([...types])} messages to ${names} had not arrived (${cause}).`;
  });
}
