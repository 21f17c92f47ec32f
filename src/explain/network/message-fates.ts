/** Describes what happened to messages and which fault step, network setting or limit caused it. */

import { parseAddress } from '../../host/base/address';
import { blamedStep, type Obstacle, obstacleOf, delaysOf } from './obstacles';
import { LONG_SHARE, timeoutOf } from './timeouts';
import type { ExplainContext } from '../model/types';
import { joinWithAnd } from '../../common/join-with-and';
import type { TrackedMessage } from '../trace/message-tracker';
import { stateAfter } from '../../analysis/state/lifecycles';
import { markOf } from '../diagram/marks';
import { formatStepName, stepOf } from '../../analysis/state/fault-steps';
import { durationOf, type Innocence, type TickLength, timeOf } from '../format/times';
import { describeEvent, describeEventWithTime, formatStepSuffix } from '../format/describe-event';
import type { DiagramMark, Sign } from '../diagram/model';
import { pluralize } from '../../common/pluralize';
import { formatPercent } from '../../common/percent';

/** Describes what happened to a message, for example `was lost at 8.3 s (1% network loss)`. */
export function describeFate(message: TrackedMessage, context: ExplainContext): string {
  const { fate, sentAt, fateAt } = message;
  const why = describeFateCause(message, context);
  const because = why === '' ? '' : ` (${why})`;
  switch (fate) {
    case 'arrived':
      return describeArrival(message, context);
    case 'under way':
      return `${isUnrecorded(message, context) ? UNRECORDED : 'was still in flight'}${because}`;
    case 'lost':
      return `was lost at ${timeOf(sentAt, context)}${because}`;
    case 'cut':
      return `was blocked at ${timeOf(sentAt, context)}${because}`;
    case 'nobody there':
      return `was dropped at ${timeOf(fateAt, context)} because ${describeAbsence(message, context)}`;
    default:
      return `was dropped at ${timeOf(fateAt, context)} (${why})`;
  }
}

function describeArrival(message: TrackedMessage, context: ExplainContext): string {
  const when = timeOf(message.fateAt, context);
  const delay = longDelayOf(message, context);
  if (delay === undefined) return `arrived at ${when}`;
  if (delay.place !== 'cpu') return `arrived at ${when} (${describeWait(delay, message, context)})`;
  const slowed = delay.steps.length > 0 ? ` (${describeSlowdown(delay, context)})` : '';
  return `waited ${durationOf(delay.ticks, context)} in ${message.to}'s queue, until ${when}${slowed}`;
}

/** Returns the event that ended the boot to which a dropped message was sent, if that had begun. */
function exitOf({ id, to }: Pick<TrackedMessage, 'id' | 'to'>, { trace }: ExplainContext) {
  const events = trace.lifecycles.of(parseAddress(to)!);
  const before = events.findLastIndex((event) => event.id < id);
  return before < 0
    ? undefined
    : events.slice(before).find((event) => stateAfter(event) === 'down');
}

function describeAbsence(message: TrackedMessage, context: ExplainContext): string {
  const exit = exitOf(message, context);
  if (exit === undefined) return describeFateCause(message, context);
  return describeEventWithTime(exit, context) + describeIndirectStep(message, context);
}

/** Names a step that made the receiver exit by itself, such as a disk error. */
function describeIndirectStep(message: TrackedMessage, context: ExplainContext): string {
  const id = blamedStep(obstacleOf(message, context), context);
  if (id === undefined || stepOf(exitOf(message, context)!, context) !== undefined) return '';
  return `, after ${formatStepName({ id })}`;
}

/** Whether a message waited long in its receiver's queue, or found it full. */
export function wasQueued(message: TrackedMessage, context: ExplainContext): boolean {
  return message.fate === 'queue full' || longDelayOf(message, context)?.place === 'cpu';
}

/** Returns the message's longest wait, if that took a good part of a timeout. */
export function longDelayOf(
  message: TrackedMessage,
  context: ExplainContext,
): Obstacle | undefined {
  const [delay] = delaysOf(message, context.trace.now);
  return delay && delay.ticks >= LONG_SHARE * timeoutOf(context.scenario) ? delay : undefined;
}

/**
 * Counts messages by delivery outcome, failures first: `1 lost (1% network loss) and 8 arrived`.
 * @param deadline ID of the event after which a message was of no use
 */
export function summarizeFates(
  messages: readonly TrackedMessage[],
  context: ExplainContext,
  deadline = Infinity,
): string {
  const groups = new Map<string, { readonly isUneventful: boolean; count: number }>();
  for (const message of messages) {
    const { fate } = message;
    const why = describeFateCause(message, context);
    const label = isUnrecorded(message, context) ? 'not seen to arrive' : FATE_LABELS[fate];
    const late = fate === 'arrived' && message.fateId > deadline ? ' too late' : '';
    const words = `${label ?? 'dropped'}${late}${why === '' ? '' : ` (${why})`}`;
    const group = groups.get(words) ?? { isUneventful: fate === 'arrived' || why === '', count: 0 };
    group.count++;
    groups.set(words, group);
  }
  const fates = [...groups].sort(
    ([, a], [, b]) => Number(a.isUneventful) - Number(b.isUneventful) || b.count - a.count,
  );
  if (messages.length > 1 && fates.length === 1) return `all ${fates[0]![0]}`;
  return joinWithAnd(fates.map(([words, { count }]) => `${count} ${words}`));
}

const UNRECORDED = 'has no recorded arrival';

/** Whether a message may have arrived while its receiver, a real node, was not being recorded. */
function isUnrecorded({ fate, to }: TrackedMessage, { scenario }: ExplainContext): boolean {
  const incomplete = scenario.cluster.recorded?.incomplete ?? [];
  return fate === 'under way' && incomplete.includes(parseAddress(to)!);
}

const FATE_LABELS: Readonly<Record<string, string>> = {
  lost: 'lost',
  cut: 'blocked',
  arrived: 'arrived',
  'under way': 'still in flight',
};

/**
 * Names the injected fault, network setting or limit that kept a message from arriving. Returns an
 * empty string if there is none.
 */
export function describeFateCause(message: TrackedMessage, context: ExplainContext): string {
  const { scenario } = context;
  const obstacle = obstacleOf(message, context);
  const id = blamedStep(obstacle, context);
  const step = id === undefined ? undefined : formatStepName({ id });
  const limit = message.transit?.limit;
  switch (message.fate) {
    case 'arrived':
      return '';
    case 'under way': {
      if (isUnrecorded(message, context)) return `the recordings of ${message.to} are incomplete`;
      // Every message has some latency, which is worth a mention only if it is long.
      const isUsual =
        !step && obstacle?.place.endsWith('latency') && !longDelayOf(message, context);
      return obstacle === undefined || isUsual ? '' : describeWait(obstacle, message, context);
    }
    case 'lost':
      if (scenario.cluster.recorded !== undefined) return 'no working connection';
      if (limit === undefined) return step === undefined ? '' : `targeted by ${step}`;
      return `${formatPercent(limit)} ${step === undefined ? 'network loss' : `loss set by ${step}`}`;
    case 'cut':
      if (step !== undefined) return `link cut by ${step}`;
      return scenario.schedule === undefined ? '' : 'held by the schedule';
    case 'link full':
      return `${step ?? 'the network'} allows only ${pluralize(limit!, 'in-flight message')} per link`;
    case 'network full':
      return `the network reached its in-flight message limit of ${scenario.network.maxInFlight}`;
    case 'too large':
      return `larger than the limit of ${scenario.network.maxMessageBytes!} bytes`;
    case 'mailbox full':
      return `${message.to} was paused${step ? ` by ${step}` : ''} and its mailbox was full`;
    case 'queue full':
      return `the queue of ${message.to} was full${step ? `, ${describeSlowdown(obstacle!, context)}` : ''}`;
    case 'nobody there': {
      const exit = exitOf(message, context);
      if (exit === undefined) return `${message.to} was not running`;
      return `${describeEvent(exit, context)}${formatStepSuffix(exit, context)}${describeIndirectStep(message, context)}`;
    }
    case 'unknown kind':
      return `${message.to} does not support this message type`;
  }
}

/** Names the fault step that held or delayed a message on its link, or returns an empty string. */
export function describeDelay(message: TrackedMessage, context: ExplainContext): string {
  const delay = linkDelayOf(message, context);
  return delay?.steps.length ? describeWait(delay, message, context) : '';
}

export function linkDelayOf(
  message: TrackedMessage,
  { trace }: ExplainContext,
): Obstacle | undefined {
  return delaysOf(message, trace.now).find(({ place }) => place !== 'pause' && place !== 'cpu');
}

export function nameOf({ from, type, to }: TrackedMessage): string {
  return `${from}'s ${type} to ${to}`;
}

/** Returns a clause such as `n1's copy to n2, sent at 3 s, waited 2 s (held by step "hold")`. */
export function describeLongWait(
  message: TrackedMessage,
  wait: Obstacle,
  style: Innocence & TickLength,
): string {
  const subject = `${nameOf(message)}, sent at ${timeOf(message.sentAt, style)},`;
  const time = durationOf(wait.ticks, style);
  const why = describeWait(wait, message, style);
  const hasStep = wait.steps.length > 0;
  const waited = wait.isOngoing ? `was still waiting after ${time}` : `waited ${time}`;
  if (wait.place === 'cpu')
    return `${subject} ${waited} in ${message.to}'s queue (${hasStep ? describeSlowdown(wait, style) : 'cluster.cpu'})`;
  if (!wait.place.endsWith('latency')) return `${subject} ${waited} (${why})`;
  return `${subject} ${hasStep ? `needed ${time} to arrive (${why})` : `was delayed by ${why}`}`;
}

/** Says where a message waited and why: `held by step "hold"`. */
export function describeWait(
  wait: Obstacle,
  { to }: Pick<TrackedMessage, 'to'>,
  context: Innocence & TickLength,
): string {
  const id = blamedStep(wait, context);
  const by = id === undefined ? '' : ` by ${formatStepName({ id })}`;
  const time = durationOf(wait.ticks, context);
  switch (wait.place) {
    case 'pause':
      return `${to} was paused${by}`;
    case 'cpu':
      return `waiting in ${to}'s queue${by && `, ${describeSlowdown(wait, context)}`}`;
    case 'bandwidth':
      return `bandwidth limited${by}`;
    case 'schedule':
      return 'held by the schedule';
    case 'hold':
    case 'order':
      return by ? `held${by}` : 'waiting for its turn on the link';
    default:
      if (by) return `delayed${by}`;
      return `${time} of network.${wait.place === 'latency' ? 'latency' : 'zoneLatency'}`;
  }
}

function describeSlowdown(wait: Obstacle, context: Innocence): string {
  return `slowed by ${formatStepName({ id: blamedStep(wait, context)! })}`;
}

/** The signs of undelivered messages. Every other fate is a drop. */
const SIGNS: Readonly<Record<string, Sign>> = { 'under way': 'sent', lost: 'lost', cut: 'blocked' };

/**
 * Returns diagram entries for messages: at the receiver if delivered, and otherwise at the sender.
 */
export function marksOf(
  messages: readonly TrackedMessage[],
  weights: { readonly arrived: DiagramMark['weight']; readonly failed: DiagramMark['weight'] },
): DiagramMark[] {
  return messages.map((message) => {
    const { from, to, fate, sentAt, fateAt } = message;
    const weight = fate === 'arrived' ? weights.arrived : weights.failed;
    const common = { weight, message };
    if (fate === 'arrived')
      return { time: fateAt, node: to, sign: 'received', peer: from, ...common };
    return { time: sentAt, node: from, sign: SIGNS[fate] ?? 'dropped', peer: to, ...common };
  });
}

/**
 * Returns diagram entries for the faults that kept these messages from arriving: the most recent
 * link cut, and the crash or stop of each receiver that was down. The entries are kept even when
 * the diagram is cropped.
 */
export function faultMarksOf(
  messages: readonly TrackedMessage[],
  context: ExplainContext,
): DiagramMark[] {
  const cut = messages.filter(({ fate }) => fate === 'cut').at(-1);
  const exits = messages.flatMap((message) =>
    message.fate === 'nobody there' ? (exitOf(message, context) ?? []) : [],
  );
  const latest = new Map(exits.map((exit) => [exit.node, exit]));
  return [
    ...(cut === undefined ? [] : cutMarks(cut, context)),
    ...[...latest.values()].flatMap((exit) => (stepOf(exit, context) ? markOf(exit, 4) : [])),
  ];
}

function cutMarks(message: TrackedMessage, context: ExplainContext): DiagramMark[] {
  const step = blamedStep(obstacleOf(message, context), context);
  const change = step === undefined ? undefined : context.trace.changes.get(step);
  if (change === undefined) return [];
  return [message.from, message.to].map((node) => ({
    time: change.time,
    node,
    sign: 'cut',
    weight: 4,
  }));
}
