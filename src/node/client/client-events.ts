/** Builds the history events that mark the start and the end of an operation at its client. */

import type { ChangeResult } from '../../hash-table/data/change';
import {
  type AtomicCommand,
  siblingFieldsOf,
  type StoreAnsweredEvent,
  type StoreAskedEvent,
} from '../../hash-table/messages/store-events';
import type { Operation, OperationResponse } from '../../hash-table/messages/store-messages';

/**
 * An operation of a simulated client. The additional fields stand for parts of a Redis or gRPC
 * request, and are never sent between nodes.
 */
export interface ClientOperation extends Operation {
  readonly command?: AtomicCommand | undefined;
  /** For a write that carries its request ID as in gRPC, the number of the attempt, from 1. */
  readonly attempt?: number | undefined;
  /** Whether it waits for the client's earlier pipelined operations on its key, as in Redis. */
  readonly isPipelined?: boolean | undefined;
}

/** The response to a `ClientOperation`. */
export interface ClientResponse extends OperationResponse {
  /** The result of a command, or of a write with a request ID, if it was decided. */
  readonly result?: ChangeResult | undefined;
}

export type OperationEnd = Pick<
  ClientResponse,
  'outcome' | 'value' | 'reason' | 'siblings' | 'result'
>;

/** Turns a create or an update into a put, because conditional writes need an atomic store. */
export function withoutCondition(of: ClientOperation): ClientOperation {
  return of.operation === 'create' || of.operation === 'update' ? { ...of, operation: 'put' } : of;
}

export function askedEvent(asked: ClientOperation): StoreAskedEvent {
  const { client, request, operation, key, value, options, command } = asked;
  return {
    kind: 'asked',
    client,
    request,
    operation,
    key,
    value,
    options,
    ...(command && { command }),
  };
}

export function answeredEvent(asked: ClientOperation, end: OperationEnd): StoreAnsweredEvent {
  const { client, request, operation, key, options, command } = asked;
  const { outcome, value, reason, result } = end;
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
    ...(command && { command, result }),
  };
}
