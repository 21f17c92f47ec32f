/** Renders the end of a liveness failure. Its length does not grow with the cluster or the run. */

import { groupsOf } from '../../common/group-by';
import { pluralize } from '../../common/pluralize';
import { listNames } from '../format/abridge';
import { cutText } from '../format/state-diff';
import { durationOf, type TickLength, timeOf } from '../format/times';
import { withSource } from './format-source';
import type { MissingMessages, NodeStep, OpenCall, Stuck, StuckNode } from '../model/story';

export const ITEMS_MAX = 3;
const NAMES_MAX = 5;
const STATE_WIDTH = 70;
const FATES = { late: 'delivered', waiting: 'still in flight', lost: 'lost' };

/** Returns lines that are neither escaped nor wrapped. */
export function formatStuck(stuck: Stuck, ticks: TickLength, nodesMax = ITEMS_MAX): string[] {
  const { time, nodes, messages } = stuck;
  const at = ({ time, source }: NodeStep) => withSource(timeOf(time, ticks), source);
  const describeCalls = (calls: OpenCall[]) => {
    const call = calls[0]!;
    const what = `${call.name} to ${listOf(calls.map(({ to }) => to))}, sent at ${at(call)}`;
    if (call.end === undefined) return `    Still awaits the reply to ${what}.`;
    return `    Its call of ${what}, ${call.end.failure} at ${at(call.end)}.`;
  };
  const describeDelivery = (step: NodeStep) =>
    `    It last received ${cutText(step.input!, STATE_WIDTH)} at ${at(step)}.`;
  const describeTimers = ({ condition, timers, lastTimer, restartedAt }: StuckNode) => {
    if (condition !== 'up') return ` It is ${condition}.`;
    if (timers !== 0)
      return lastTimer?.isIdle ? ` Its timer had no visible effect at ${at(lastTimer)}.` : '';
    if (lastTimer !== undefined || restartedAt === undefined) return ' No timer is set.';
    return ` No timer is set, and none has fired since its restart at ${timeOf(restartedAt, ticks)}.`;
  };
  // The first node gets twice the room of the others.
  const describeNode = (each: StuckNode) => {
    const { node, state, lastChange, lastDelivery, calls } = each;
    const room = each === nodes[0] ? 2 : 1;
    const cut = cutText(state, room * STATE_WIDTH);
    const since = lastChange ? at(lastChange) : 'its start';
    const alike = groupsOf(calls, ({ name, end }) => `${name} ${end?.failure}`).slice(0, room);
    return [
      `  ${node} ${cut}, unchanged since ${since}.${describeTimers(each)}`,
      ...(lastDelivery?.input ? [describeDelivery(lastDelivery)] : []),
      ...alike.map(describeCalls),
    ];
  };
  const describeMessages = (group: MissingMessages[]) => {
    const { name, outcome, reason, isHeld, isLast } = group[0]!;
    const count = group.reduce((sum, each) => sum + each.count, 0);
    const largest = (field: 'time' | 'heldTicks') =>
      group.reduce((max, each) => Math.max(max, each[field]), 0);
    const [from, to] = (['from', 'to'] as const).map((end) =>
      listOf(group.map((each) => each[end])),
    );
    const times = count === 1 ? 'at' : `${count} times until`;
    const held = `for ${count > 1 ? 'up to ' : ''}${durationOf(largest('heldTicks'), ticks)}`;
    const fate = isHeld
      ? `${reason} ${held}, and ${FATES[outcome]}`
      : `${FATES[outcome]} (${reason})`;
    const rest = isLast && outcome === 'lost' ? ' No later one arrived.' : '';
    return [
      `  ${name} from ${from} to ${to}, sent ${times} ${timeOf(largest('time'), ticks)}: ${fate}.${rest}`,
    ];
  };
  const kinds = groupsOf(messages, (each) =>
    [each.name, each.outcome, each.reason, each.isLast].join(),
  );
  const missing = firstOf(kinds, ITEMS_MAX, describeMessages, 'kind');
  return [
    `State at ${timeOf(time, ticks)}:`,
    ...firstOf(nodes, nodesMax, describeNode, 'node'),
    ...(kinds.length > 0 ? ['Held or lost:', ...missing] : []),
  ];
}

function firstOf<T>(items: readonly T[], max: number, show: (item: T) => string[], noun: string) {
  const left = items.length - max;
  const rest = left > 0 ? [`  ... and ${pluralize(left, `other ${noun}`)}`] : [];
  return [...items.slice(0, max).flatMap(show), ...rest];
}

function listOf(items: readonly string[]): string {
  const sorted = [...new Set(items)].sort().sort((a, b) => a.length - b.length);
  return listNames(sorted, NAMES_MAX);
}
