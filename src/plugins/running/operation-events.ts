/** Converts between a custom store's operations and results, and the events that checks read. */

import type { Operation, OperationResponse } from '../../hash-table/messages/store-messages';
import type { StoreOptions } from '../../hash-table/store/store-options';
import type { AtomicResult, OperationResult, StoreOperation } from './store-api';

type Ending = Pick<OperationResponse, 'outcome' | 'reason'>;

const ENDINGS: Readonly<Record<OperationResult, Ending>> = {
  ok: { outcome: 'ok', reason: '' },
  notFound: { outcome: 'fail', reason: 'no such key' },
  exists: { outcome: 'fail', reason: 'exists' },
  mismatch: { outcome: 'fail', reason: 'mismatch' },
  notInteger: { outcome: 'fail', reason: 'not an integer' },
  refused: { outcome: 'fail', reason: 'no quorum' },
  unknown: { outcome: 'unknown', reason: 'no quorum' },
};

const REJECTIONS: Readonly<Record<StoreOperation['type'], readonly AtomicResult[]>> = {
  create: ['exists'],
  read: ['notFound'],
  update: ['notFound'],
  delete: ['notFound'],
  put: [],
  setIfAbsent: ['exists'],
  compareAndSet: ['notFound', 'mismatch'],
  increment: ['notInteger'],
};

export function toStoreOperation(
  { client, request, operation: type, key, value, options }: Operation,
  { readQuorum, writeQuorum }: StoreOptions,
): StoreOperation {
  const { quorum = 0, ttlTicks = 0, expected = '' } = options ?? {};
  return Object.freeze({
    client,
    request,
    type,
    key,
    // A scripted read carries the value that it expects, which the store must not see.
    value: type === 'read' || type === 'delete' ? '' : value,
    quorum: quorum > 0 ? quorum : type === 'read' ? readQuorum : writeQuorum,
    ttlTicks,
    ...(type === 'compareAndSet' ? { expected } : {}),
  });
}

export function eventFieldsOf({ client, request, type, key }: StoreOperation) {
  return { client, request, operation: type, key };
}

/** @throws TypeError if the store reports a result that the operation cannot have */
export function resultFieldsOf(
  { type, value: written }: StoreOperation,
  result: OperationResult,
  value: unknown,
): Ending & { readonly value: string } {
  const allowed = ['ok', ...REJECTIONS[type], 'unknown', 'refused'];
  if (!allowed.includes(result)) {
    // A workload sends creates even if its mix has none.
    const advice = type === 'create' ? '. To receive no creates, list the `operations`' : '';
    throw new TypeError(
      `${type} cannot have the result ${result}: expected ${allowed.join(', ')}${advice}`,
    );
  }
  const returnsValue = result === 'ok' && (type === 'read' || type === 'increment');
  const { outcome, reason } = ENDINGS[result];
  if (!returnsValue) return { outcome, reason, value: written };
  if (typeof value !== 'string') throw new TypeError(`a successful ${type} must return a string`);
  return { outcome, reason, value };
}
