/**
 * Defines which events start and end an operation. A workload client's operation lasts from its
 * `asked` event to its `answered` event, including retries. An operation listed in the scenario is
 * never retried, and lasts from `invoked` to `completed`.
 */

import type { EventData } from '../host/base/events';
import type { StoreCompletedEvent } from '../hash-table/messages/store-events';
import type { Reason, RequestId } from '../hash-table/messages/store-messages';

export type OperationStart = EventData['asked' | 'invoked'];
export type OperationEnd = EventData['answered' | 'completed'];

const KEY_STATE_REASONS: readonly Reason[] = [
  'no such key',
  'exists',
  'mismatch',
  'not an integer',
];

export function startEventKind({ client }: RequestId): OperationStart['kind'] {
  return client > 0 ? 'asked' : 'invoked';
}

export function endEventKind({ client }: RequestId): OperationEnd['kind'] {
  return client > 0 ? 'answered' : 'completed';
}

/**
 * Whether the store served the operation: it succeeded, or the state of the key ruled it out. Any
 * other failure is a refusal, which says nothing about the key.
 */
export function isAnswered({ outcome, reason }: Pick<OperationEnd, 'outcome' | 'reason'>): boolean {
  return outcome === 'ok' || (outcome === 'fail' && KEY_STATE_REASONS.includes(reason));
}

/**
 * Whether this attempt ends the operation. It does not if a client may retry, which happens after
 * an unknown outcome or a `wrong epoch` (stale ring version) rejection.
 */
export function isFinalResult({ client, outcome, reason }: StoreCompletedEvent): boolean {
  return outcome !== 'unknown' && (client === 0 || reason !== 'wrong epoch');
}
