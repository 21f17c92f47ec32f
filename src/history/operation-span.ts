/**
 * Defines when an operation starts and ends. A client operation lasts from `asked` to `answered`,
 * including retries. A scripted operation has a single attempt and lasts from `invoked` to
 * `completed`.
 */

import type { StoreCompletedEvent } from '../node/store/events';
import type { RequestId } from '../node/store/messages';

export function startEventKind({ client }: RequestId): string {
  return client > 0 ? 'asked' : 'invoked';
}

export function endEventKind({ client }: RequestId): string {
  return client > 0 ? 'answered' : 'completed';
}

/**
 * Whether an attempt's result is final. A client retries after an unknown outcome or `wrong epoch`.
 */
export function isFinalResult({ client, outcome, reason }: StoreCompletedEvent): boolean {
  return outcome !== 'unknown' && (client === 0 || reason !== 'wrong epoch');
}
