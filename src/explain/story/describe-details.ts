/** Describes what `explain` adds to a step: how its input came, and all that it did, in order. */

import type { SimulationEvent } from '../../history/event';
import { parseAddress } from '../../host/base/address';
import { isMessageName, SEGMENT_KIND } from '../../host/base/segment';
import { formatStepName, nodesIn } from '../../analysis/state/fault-steps';
import { listNames } from '../format/abridge';
import { describeAction, describeOperation, describeResult } from '../format/describe-event';
import { quoteValue } from '../../common/quote-value';
import { formatMessage } from '../format/message-fields';
import { describeDelay, describeFateCause } from '../network/message-fates';
import { timeOf } from '../format/times';
import type { ExplainContext } from '../model/types';
import type { Call, CallGraph, Message } from '../trace/call-graph';

const NODES_MAX = 7;

/** @param shown the calls of the list of steps, whose numbers the text may cite */
export function circumstancesOf(
  { trigger, input, setter }: Call,
  shown: readonly Call[],
  context: ExplainContext,
): string[] {
  if (input !== undefined)
    return [...earlierReplies(input, trigger), ...describeTransit(input, trigger, context)];
  if (trigger.kind === 'started' && trigger.boot > 1) return [`boot ${trigger.boot}`];
  if (trigger.kind !== 'timer') return [];
  if (setter === undefined) return [trigger.timer === 'askAgain' ? 'retry' : trigger.timer];
  if (shown.includes(setter)) return [`set in step ${shown.indexOf(setter) + 1}`];
  const { kind, time } = setter.trigger;
  return [`set at ${kind === 'started' ? 'boot' : timeOf(time, context)}`];
}

/** The earlier replies to the same broadcast show which quorum the handler has seen. */
function earlierReplies(reply: Message, arrival: SimulationEvent): string[] {
  const request = reply.sender.input;
  const senders = (request?.from === reply.to ? request.sender.outputs : [])
    .flatMap((each) => [each, ...each.receivers.flatMap(({ outputs }) => outputs)])
    .filter(({ type, to }) => type === reply.type && to === reply.to)
    .flatMap(({ from, receivers }) =>
      receivers.flatMap((each) => (each.trigger.id < arrival.id ? from : [])),
    );
  return senders.length === 0 ? [] : [`after that of ${listNames(senders, NODES_MAX)}`];
}

/** Names the faults and outages that delayed a delivered message. */
function describeTransit(message: Message, arrival: SimulationEvent, context: ExplainContext) {
  const { id, to, sentAt, fateId } = message;
  const outages = context.trace.lifecycles.outagesSince(sentAt).flatMap(({ start, end }) => {
    if (start.node !== to || !end || end.id < id || end.id > arrival.id) return [];
    return `${to} was ${start.kind === 'paused' ? 'paused' : 'down'} until ${timeOf(end.time, context)}`;
  });
  const copy = fateId === arrival.id ? '' : 'a duplicate';
  const faults = [copy, ...outages.slice(-1), describeDelay(message, context)].filter(Boolean);
  return faults.length === 0 ? [] : [`sent at ${timeOf(sentAt, context)}`, ...faults];
}

export function actionsOf(call: Call, graph: CallGraph, context: ExplainContext): string[] {
  const { trigger, effects, outputs } = call;
  const parts: { text: string; to: string[] }[] = [];
  for (const effect of effects) {
    const message = outputs.find(({ id }) => id === effect.id);
    const text = message
      ? `sent ${formatMessage(message.type, message.fields())} to `
      : effect.kind !== 'stored'
        ? describeEffect(effect, context)
        : trigger.kind === 'started'
          ? 'read its disk'
          : describeDiskOperation(effect, graph, context);
    if (parts.at(-1)?.text !== text) parts.push({ text, to: [] });
    if (message) parts.at(-1)!.to.push(message.to + describeFate(message, context));
  }
  return parts.map(({ text, to }) => text + listNames(to, NODES_MAX));
}

function describeFate(message: Message, context: ExplainContext): string {
  if (message.fate === 'arrived') return '';
  const cause = describeFateCause(message, context);
  const lost = isMessageName(message.type, [SEGMENT_KIND]) ? 'not received' : 'never received';
  return ` (${message.fate === 'under way' ? 'not yet received' : lost}${cause && `: ${cause}`})`;
}

function describeEffect(event: SimulationEvent, context: ExplainContext): string {
  switch (event.kind) {
    case 'asked':
    case 'invoked': {
      const { operation, value } = event;
      const hasValue = value !== '' && operation !== 'read' && operation !== 'delete';
      return `started the ${describeOperation(event)}${hasValue ? ` with ${quoteValue(value)}` : ''}`;
    }
    case 'served':
      return `its local ${event.operation} ${describeResult(event)}`;
    case 'completed':
    case 'answered':
      return `the ${describeOperation(event)} ${describeResult(event)}`;
    default:
      return describeAction(event, context);
  }
}

function describeDiskOperation(
  { id, time, node, cause }: SimulationEvent,
  graph: CallGraph,
  context: ExplainContext,
): string {
  const kind = graph.diskOperations.get(id);
  if (kind === 'append') {
    const crash = graph.crashBeforeSync({ id: cause, node });
    return `appended to disk${crash ? ` (not synced before the crash at ${timeOf(crash.time, context)})` : ''}`;
  }
  if (kind !== 'fsync') return 'used its disk';
  const fault = context.changes
    .before(cause)
    .findLast((step) => 'disk' in step && nodesIn(step.disk).includes(parseAddress(node!)!));
  return fault ? `synced at ${timeOf(time, context)} (under ${formatStepName(fault)})` : 'synced';
}
