/** Short labels for the messages and events of a sequence diagram. */

import { describeStoreEvent, splitDescription } from '../../explain/format/describe-event';
import { quoteValue } from '../../common/quote-value';
import { formatMessage, nameOfMessage } from '../../explain/format/message-fields';
import type { SentEvent, SimulationEvent } from '../../history/event';
import { endEventKind, startEventKind } from '../../history/operation-span';
import type { TimedPlan } from '../../explain/format/times';

const MESSAGE_NAMES: Readonly<Record<string, string>> = {
  replicaReply: 'reply',
  answer: 'response',
  beat: 'heartbeat',
};
/** Built-in messages that are best named after the operation that they carry. */
const REQUESTS = ['operation', 'replicaRequest'];

const EVENT_NAMES: Readonly<Record<string, string>> = {
  clientCrashed: 'crashes',
  stopped: 'leaves',
  paused: 'pauses',
  resumed: 'resumes',
  purged: 'purges tombstone',
  handedOff: 'drops the key',
  hintExpired: 'discards hint',
  promised: 'promises',
  hinted: 'stores a hint',
};

export function labelOfMessage({ type, message = {} }: SentEvent, hasFields: boolean): string {
  const { operation, value } = message;
  if (REQUESTS.includes(type) && typeof operation === 'string')
    return describeRequest(operation, typeof value === 'string' ? value : '');
  return hasFields && type !== 'answer'
    ? formatMessage(type, message)
    : (MESSAGE_NAMES[type] ?? nameOfMessage(type, message));
}

export function labelOfEvent(event: SimulationEvent, plan: TimedPlan): string {
  switch (event.kind) {
    case 'asked':
    case 'invoked':
      return `starts ${describeRequest(event.operation, event.value)}`;
    case 'served':
      if (event.operation !== 'read')
        return event.outcome === 'ok' ? `applies ${valueOrName(event)}` : 'rejects it';
      return event.outcome === 'ok' ? `has ${quoteValue(event.value)}` : 'has no value';
    case 'answered':
    case 'completed':
      if (event.outcome === 'unknown') return 'outcome unknown';
      if (event.operation !== 'read')
        return `${event.operation} ${event.outcome === 'ok' ? 'succeeds' : 'fails'}`;
      if (event.outcome === 'ok') return `reads ${quoteValue(event.value)}`;
      return event.reason === 'no such key' ? 'reads no value' : 'read fails';
    case 'started':
    case 'clientStarted':
      return event.boot === 1 ? 'starts' : 'restarts';
    case 'crashed':
      return event.ending === undefined ? 'crashes' : 'END';
    case 'copied':
      return event.from === event.node ? 'stores it' : `copies from ${event.from}`;
    case 'ringChanged':
      return `ring epoch ${event.epoch}`;
    case 'storeEvent':
      return describeStoreEvent(event);
    case 'invariantViolated':
      return `violates ${event.name}`;
    default:
      return EVENT_NAMES[event.kind] ?? splitDescription(event, plan)[1];
  }
}

/** Whether an event is the start or the end of an operation, as its client sees it. */
export function isOperationBoundary(event: SimulationEvent): boolean {
  if (!('operation' in event && 'client' in event)) return false;
  return event.kind === startEventKind(event) || event.kind === endEventKind(event);
}

function describeRequest(operation: string, value: string): string {
  const hasValue = value !== '' && operation !== 'read' && operation !== 'delete';
  return hasValue ? `${operation} ${quoteValue(value)}` : operation;
}

function valueOrName({ operation, value }: { operation: string; value: string }): string {
  return operation === 'delete' ? operation : quoteValue(value);
}
