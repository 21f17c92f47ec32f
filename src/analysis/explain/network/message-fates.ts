/** Describes what happened to messages and which fault step, network setting or limit caused it. */

import { isClient, parseAddress } from '../../../host/base/address';
import { typicalLinkTicks } from '../../../simulation/network/delay';
import { LONG_SHARE, timeoutOf } from '../overload/queue-waits';
import { formatPercent } from '../format/describe-fault';
import type { ExplainContext } from '../types';
import { joinWithAnd } from '../format/join-with-and';
import type { TrackedMessage } from '../trace/message-tracker';
import { lastLifecycleMark, lifecycleOf, describeNodeState } from '../node-state';
import { formatStepName } from '../../state/fault-steps';
import { durationOf, timeOf } from '../times';
import { formatStepSuffix, describeEvent } from '../format/describe-event';
import type { DiagramMark, Sign } from '../diagram/model';
import { pluralize } from '../../../common/pluralize';

/** Describes what happened to a message, for example `was lost at 8.3 s (1% network loss)`. */
export function describeFate(message: TrackedMessage, context: ExplainContext): string {
  const { fate, sentAt, fateAt, to } = message;
  const why = describeFateCause(message, context);
  const because = why === '' ? '' : ` (${why})`;
  switch (fate) {
    case 'arrived':
      if (wasQueued(message, context))
        return `waited ${durationOf(message.queuedTicks!, context)} in ${to}'s queue, until ${timeOf(fateAt, context)}`;
      return `arrived at ${timeOf(fateAt, context)}`;
    case 'under way':
      return `${isUnrecorded(message, context) ? UNRECORDED : 'was still in flight'}${because}`;
    case 'lost':
      return `was lost at ${timeOf(sentAt, context)}${because}`;
    case 'cut':
      return `was blocked at ${timeOf(sentAt, context)}${because}`;
    case 'nobody there':
      return `was dropped at ${timeOf(fateAt, context)} because ${describeNodeState(to, context, sentAt, message.fateId).slice(0, -1)}`;
    default:
      return `was dropped at ${timeOf(fateAt, context)} (${why})`;
  }
}

/** Whether a message waited long in its receiver's queue, is still there, or found it full. */
export function wasQueued(message: TrackedMessage, context: ExplainContext): boolean {
  const { scenario, trace } = context;
  const { fate, to, sentAt, queuedTicks = 0 } = message;
  if (scenario.cluster.cpu === undefined || isClient(parseAddress(to)!)) return false;
  if (fate !== 'under way')
    return fate === 'queue full' || queuedTicks >= LONG_SHARE * timeoutOf(scenario);
  // No event marks the arrival in a queue. Reordering can double a latency.
  return trace.now - sentAt > 2 * typicalLinkTicks(scenario.network);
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
  const { changes, scenario } = context;
  const deciding = (setting: 'cut' | 'loss' | 'capacity' | 'bandwidth') => {
    return changes.findLinkRule(setting, linkOf(message), message.id);
  };
  switch (message.fate) {
    case 'arrived':
      return '';
    case 'under way': {
      if (isUnrecorded(message, context)) return `the recordings of ${message.to} are incomplete`;
      const isPaused = lifecycleOf(message.to, context).at(-1)?.kind === 'paused';
      if (isPaused) return `${message.to} was paused`;
      const limit = deciding('bandwidth');
      const limited = limit ? `bandwidth limited by ${formatStepName(limit.step)}` : '';
      const queued = wasQueued(message, context) ? `waiting in ${message.to}'s queue` : '';
      return describeDelay(message, context) || [limited, queued].filter(Boolean).join(', or ');
    }
    case 'lost':
      if (scenario.cluster.recorded !== undefined) return 'no working connection';
      return describeLossCause(message, context, deciding('loss'));
    case 'cut': {
      const cut = deciding('cut');
      if (cut !== undefined) return `link cut by ${formatStepName(cut.step)}`;
      return scenario.schedule === undefined ? '' : 'held by the schedule';
    }
    case 'link full': {
      const room = deciding('capacity');
      const at = room?.rule.capacity ?? scenario.network.linkCapacity ?? Infinity;
      const by = room === undefined ? 'the network' : formatStepName(room.step);
      return `${by} allows only ${pluralize(at, 'in-flight message')} per link`;
    }
    case 'network full':
      return `the network reached its in-flight message limit of ${scenario.network.maxInFlight}`;
    case 'too large':
      return `larger than the limit of ${scenario.network.maxMessageBytes} bytes`;
    case 'mailbox full':
      return `${message.to} was paused and its mailbox was full`;
    case 'queue full':
      return `the queue of ${message.to} was full`;
    case 'nobody there': {
      const end = lifecycleOf(message.to, context, message.fateId).at(-1);
      if (end === undefined) return `${message.to} was not running`;
      return `${describeEvent(end, context)}${formatStepSuffix(end, context)}`;
    }
    case 'unknown kind':
      return `${message.to} does not support this message type`;
  }
}

/** Names the fault step that held or delayed a message. Returns an empty string if none did. */
export function describeDelay(message: TrackedMessage, { changes }: ExplainContext): string {
  const step = changes.findHoldOrDelay(linkOf(message), message.id);
  if (step === undefined) return '';
  return `${'link' in step && step.link.hold === true ? 'held' : 'delayed'} by ${formatStepName(step)}`;
}

function describeLossCause(
  { from, to, sentAt, order }: TrackedMessage,
  { faults, scenario }: ExplainContext,
  deciding: ReturnType<ExplainContext['changes']['findLinkRule']>,
): string {
  const isSameNode = (end: number, name: string) => end === parseAddress(name);
  const step = faults.find((fault) => {
    if (!('lose' in fault) || fault.at !== sentAt) return false;
    const { lose } = fault;
    return isSameNode(lose.from, from) && isSameNode(lose.to, to) && lose.order === order;
  });
  if (step !== undefined) return `targeted by ${formatStepName(step)}`;
  const share = deciding?.rule.loss ?? scenario.network.loss?.probability ?? 0;
  if (deciding === undefined) return `${formatPercent(share)} network loss`;
  return `${formatPercent(share)} loss set by ${formatStepName(deciding.step)}`;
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
  const dropped = messages.filter(({ fate }) => fate === 'nobody there');
  const absent = new Map(dropped.map(({ to, fateId }) => [to, fateId]));
  return [
    ...(cut === undefined ? [] : cutMarks(cut, context)),
    ...[...absent].flatMap(([node, event]) => lastLifecycleMark(node, context, event)),
  ];
}

function cutMarks(message: TrackedMessage, { changes }: ExplainContext): DiagramMark[] {
  const { from, to, id } = message;
  const step = changes.findLinkRule('cut', linkOf(message), id)?.step;
  const change = step === undefined ? undefined : changes.changeOf(step);
  if (change === undefined) return [];
  return [from, to].map((node) => ({ time: change.time, node, sign: 'cut', weight: 4 }));
}

function linkOf({ from, to, type }: TrackedMessage) {
  return { from: parseAddress(from)!, to: parseAddress(to)!, kind: type };
}
