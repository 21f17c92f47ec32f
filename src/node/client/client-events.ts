/** Builds the history events that mark the start and the end of an operation at its client. */

import {
  siblingFieldsOf,
  type StoreAnsweredEvent,
  type StoreAskedEvent,
} from '../messages/store-events';
import type { Operation, OperationResponse } from '../messages/store-messages';

export type OperationEnd = Pick<OperationResponse, 'outcome' | 'value' | 'reason' | 'siblings'>;

export function askedEvent(asked: Operation): StoreAskedEvent {
  const { client, request, operation, key, value, options } = asked;
  return { kind: 'asked', client, request, operation, key, value, options };
}

export function answeredEvent(asked: Operation, end: OperationEnd): StoreAnsweredEvent {
  const { client, request, operation, key, options } = asked;
  const { outcome, value, reason } = end;
  return {
    kind: 'answered',
    client,
    request,
    operation,
    key,
    value,
    options,
    outcome,
    reason,
    ...siblingFieldsOf(end.siblings),
  };
}
