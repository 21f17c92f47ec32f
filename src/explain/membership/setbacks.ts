/** Says what kept a failure detector from hearing in time. It never names an innocent step. */

import { maxBy } from '../../common/max-by';
import { pluralize } from '../../common/pluralize';
import { type NodeName, parseAddress } from '../../host/base/address';
import { formatStepName, machinesOf, stepOf } from '../../analysis/state/fault-steps';
import { faultTimeline } from '../../analysis/state/fault-timeline';
import { stateAfter } from '../../analysis/state/lifecycles';
import { describeEventWithTime } from '../format/describe-event';
import { describeFault } from '../format/describe-fault';
import { joinWithAnd } from '../../common/join-with-and';
import { describeFateCause, describeWait } from '../network/message-fates';
import { isInnocent, lossOf, type Obstacle, totalsOf } from '../network/obstacles';
import { lifecycleOf } from '../evidence/node-state';
import { idSuffix } from '../format/times';
import type { TrackedMessage } from '../trace/message-tracker';
import type { ExplainContext } from '../model/types';

const CAUSES_MAX = 2;
const NAMES_MAX = 3;
const VERBS: Readonly<Record<string, string>> = { lost: 'lost', cut: 'blocked' };

export interface Setback extends Obstacle {
  readonly message: TrackedMessage;
}

/** Returns what had lost a message by a tick, or else each of its waits until then. */
export function setbacksOf(message: TrackedMessage, deadline: number): Setback[] {
  const until = message.fate === 'under way' ? deadline : Math.min(deadline, message.fateAt);
  const loss = message.fateAt <= deadline ? lossOf(message) : undefined;
  const obstacles = loss ? [loss] : totalsOf(message.transit?.waitsUntil(until) ?? []);
  return obstacles.map((obstacle) => ({ ...obstacle, message }));
}

/**
 * Returns the losses of messages, and their longest waits that are unusual.
 * @param longTicks the length above which a wait counts even if no step caused it
 */
export function notableSetbacks(
  messages: readonly TrackedMessage[],
  context: ExplainContext,
  longTicks: number,
): Setback[] {
  return messages.flatMap(
    (message) =>
      setbacksOf(message, context.trace.now).find(
        (each) =>
          !isInnocent(each, context) &&
          (each.steps.length > 0 || each.ticks === Infinity || each.ticks > longTicks),
      ) ?? [],
  );
}

/**
 * Returns a sentence such as `In the probe that failed, n4's ack to n1 was lost (1% network loss).`
 * Setbacks that a step caused come first.
 * @param start the words before the first clause
 */
export function describeSetbacks(
  start: string,
  setbacks: readonly Setback[],
  context: ExplainContext,
): string[] {
  const groups = new Map<string, Setback[]>();
  for (const setback of setbacks.filter((each) => !isInnocent(each, context))) {
    const { message, place, steps, ticks } = setback;
    const key = ticks === Infinity ? describeFateCause(message, context) : place + steps.join();
    if (groups.get(key)?.push(setback) === undefined) groups.set(key, [setback]);
  }
  const clauses = [...groups.values()]
    .sort(
      (a, b) =>
        Math.sign(b[0]!.steps.length) - Math.sign(a[0]!.steps.length) || b.length - a.length,
    )
    .slice(0, CAUSES_MAX)
    .map((group) => describeGroup(group, context));
  return clauses.length === 0 ? [] : [`${start} ${clauses.join(', and ')}.`];
}

function describeGroup(group: readonly Setback[], context: ExplainContext): string {
  const longest = maxBy(group, ({ ticks }) => ticks)!;
  const { message } = longest;
  const nodesAt = (end: 'from' | 'to') =>
    [...new Set(group.map((each) => each.message[end]))].sort(
      (a, b) => parseAddress(a)! - parseAddress(b)!,
    );
  const namesOf = (nodes: readonly string[]) =>
    nodes.length > NAMES_MAX ? `${nodes.length} nodes` : joinWithAnd(nodes);
  const isUniform = group.every((each) => each.message.type === message.type);
  const noun = isUniform && ['ping', 'ack'].includes(message.type) ? message.type : 'message';
  const senders = nodesAt('from');
  const from = namesOf(senders);
  const to = namesOf(nodesAt('to'));
  const route =
    from === to && senders.length <= NAMES_MAX ? `between ${from}` : `from ${from} to ${to}`;
  const subject =
    group.length === 1
      ? `${message.from}'s ${message.type} to ${message.to} was`
      : `${pluralize(group.length, noun)} ${route} were`;
  if (longest.ticks < Infinity)
    return `${subject} late (${describeWait(longest, message, context)})`;
  const cause = describeFateCause(message, context);
  return `${subject} ${VERBS[message.fate] ?? 'dropped'}${cause && ` (${cause})`}`;
}

/** Describes the last event that kept a node from running after a tick, unless its step is innocent. */
export function describeOutage(node: NodeName, since: number, context: ExplainContext): string[] {
  const outage = lifecycleOf(node, context).findLast(
    (event, i, all) =>
      stateAfter(event) !== 'up' &&
      (all[i + 1]?.time ?? Infinity) > since &&
      context.innocent?.has(stepOf(event, context)?.id ?? '') !== true,
  );
  return outage === undefined ? [] : [`${describeEventWithTime(outage, context)}.`];
}

/** A drifting clock changes a node's timeouts. No message shows that, so only reruns can blame it. */
export function describeDrift(
  nodes: readonly NodeName[],
  since: number,
  context: ExplainContext,
): string[] {
  const { faults, innocent, trace, tickMicros } = context;
  return faultTimeline(faults)
    .filter(({ step }) => 'driftPpm' in step && innocent?.has(step.id) === false)
    .filter(({ step, endedBy }) => step.at < trace.now && (endedBy?.at ?? Infinity) > since)
    .filter(({ step }) => nodes.some((node) => machinesOf(step).includes(parseAddress(node)!)))
    .map(({ step }) => {
      const name = idSuffix(formatStepName(step), context);
      return `Timers ran at the wrong speed: ${describeFault(step, tickMicros)}${name}.`;
    });
}
