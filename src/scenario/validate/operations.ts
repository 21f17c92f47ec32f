/** Validates scripted operations against the scenario's replication settings. */

import { KEY_BYTES_MAX, INTERNAL_KEY_PREFIX, VALUE_BYTES_MAX } from '../../hash-table/data/record';
import { parseInteger } from '../../hash-table/data/numbers';
import { isAtomicOperation } from '../../hash-table/messages/store-messages';
import type { StoreOptions } from '../../hash-table/store/store-options';
import { byteLength } from '../../host/base/value-encoding';
import { utf8Length } from '../../host/base/utf8';
import { isWithoutValue, type OperationStep, TTL_NOT_APPLICABLE } from '../sections/workload';
import { type ErrorLocation, fieldAt, itemAt, withDetail } from '../../common/field-location';
import { InputError, truncateInput } from '../../common/input-error';
import { NEEDS_STORE, requireNodes } from './assertions';
import { requireInteger } from '../../common/validators';
import { requireAtomicStore } from './atomic';
import type { Scenario } from '../model/scenario';
import { TICKS_MAX } from '../../common/quantities';

const STRICT_SOURCE = '; see `replication.quorum`, which is strict in the production preset';
const OPERATIONS = fieldAt('workload', 'operations');

/**
 * The fields of a scripted operation that are needed to check that read and write quorums
 * intersect.
 */
export type OperationQuorum = Pick<OperationStep, 'id' | 'operation' | 'quorum'>;

/** @throws InputError for the first operation that the scenario cannot run */
export function requireOperations(operations: readonly OperationStep[], scenario: Scenario): void {
  const { cluster: built, durationTicks } = scenario;
  if (operations.length > 0 && built.store === undefined) {
    throw new InputError(OPERATIONS, NEEDS_STORE);
  }
  requireIds(OPERATIONS, operations, durationTicks);
  for (const [index, step] of operations.entries()) {
    const place = itemAt(OPERATIONS, truncateInput(step.id), index);
    requireOperation(place, step, built);
    if (step.basedOn !== undefined) requireBasis(withDetail(place, 'basedOn'), step, operations);
  }
  if (built.store !== undefined) requireQuorumIntersection(operations, built.store);
}

function requireBasis(
  place: ErrorLocation,
  write: OperationStep,
  operations: readonly OperationStep[],
): void {
  if (write.operation === 'read') throw new InputError(place, 'applies only to writes');
  const read = operations.find(({ id }) => id === write.basedOn);
  if (read?.operation !== 'read' || read.key !== write.key)
    throw new InputError(place, 'must be the id of a read of the same key');
}

/**
 * Checks that R + W > N holds between reads and writes that override the store's quorum sizes.
 * @throws InputError if it does not hold and the store uses strict quorums
 */
export function requireQuorumIntersection(
  operations: readonly OperationQuorum[],
  { replicas, quorum: kind }: StoreOptions,
): void {
  if (kind !== 'strict') return;
  const own = operations.map(({ id, operation, quorum = Infinity }) => {
    return { id, isRead: operation === 'read', quorum };
  });
  own.sort((a, b) => a.quorum - b.quorum);
  const read = own.find(({ isRead }) => isRead);
  const write = own.find(({ isRead }) => !isRead);
  if (read === undefined || write === undefined) return;
  if (read.quorum + write.quorum > replicas) return;
  const sum = `${read.quorum} + ${write.quorum} <= ${replicas}`;
  const both = `${truncateInput(read.id)} and ${truncateInput(write.id)}`;
  const why = `strict quorums need R + W > N, but ${sum}${STRICT_SOURCE}`;
  throw new InputError(OPERATIONS, `quorums of ${both}: ${why}`);
}

/** @throws InputError if the operation is invalid for the cluster */
export function requireOperation(
  place: ErrorLocation,
  step: Omit<OperationStep, 'id' | 'at'>,
  cluster: Scenario['cluster'],
): void {
  const { store, nodes } = cluster;
  const { operation, key, value, coordinator, quorum, ttlTicks, expected } = step;
  requireKeyAndValue(place, key, value);
  if (isAtomicOperation(operation)) requireAtomicStore(place, operation, cluster);
  if (operation === 'increment' && parseInteger(value) === undefined)
    throw new InputError(place, 'increment needs a 64-bit integer as its `value`, such as "1"');
  if ((operation === 'compareAndSet') !== (expected !== undefined))
    throw new InputError(
      place,
      '`expected` is required for compareAndSet, and applies only to it; use setIfAbsent to expect a missing key',
    );
  if (expected !== undefined) requireKeyAndValue(place, key, expected);
  if (quorum !== undefined)
    requireOperationQuorum(withDetail(place, 'quorum'), operation, quorum, store!);
  if (ttlTicks !== undefined) {
    requireInteger(withDetail(place, 'ttlTicks'), ttlTicks, 1, TICKS_MAX);
    if (isWithoutValue(operation))
      throw new InputError(withDetail(place, 'ttlTicks'), TTL_NOT_APPLICABLE);
  }
  if (coordinator !== undefined) requireNodes(place, [coordinator], nodes);
}

/**
 * Validates an operation's quorum override. With strict quorums, a read's override must intersect
 * the store's write quorum, and a write's must intersect its read quorum.
 */
function requireOperationQuorum(
  place: ErrorLocation,
  operation: OperationStep['operation'],
  own: number,
  { replicas, readQuorum, writeQuorum, quorum, atomic }: StoreOptions,
): void {
  if (atomic === true)
    throw new InputError(
      place,
      'cannot be combined with `replication.atomic`, which the production preset turns on',
    );
  requireInteger(place, own, 1, replicas);
  const other = operation === 'read' ? writeQuorum : readQuorum;
  if (quorum !== 'strict' || own + other > replicas) return;
  const sum = `${own} + ${other} <= ${replicas}`;
  throw new InputError(place, `strict quorums need R + W > N, but ${sum}${STRICT_SOURCE}`);
}

export function requireKeyAndValue(place: ErrorLocation, key: string, value: string): void {
  // Check the types at run time, because JavaScript callers can pass anything.
  for (const text of [key, value] as unknown[]) {
    if (typeof text !== 'string') throw new InputError(place, 'keys and values must be strings');
  }
  if (/\p{Surrogate}/u.test(key + value)) {
    throw new InputError(
      place,
      'contains an unpaired surrogate: keys and values must be valid Unicode',
    );
  }
  if (key.startsWith(INTERNAL_KEY_PREFIX)) {
    throw new InputError(
      place,
      'a key cannot start with U+0000, which is reserved for system records',
    );
  }
  requireInteger(withDetail(place, 'key length in bytes'), utf8Length(key), 1, KEY_BYTES_MAX);
  requireInteger(withDetail(place, 'value length in bytes'), byteLength(value), 0, VALUE_BYTES_MAX);
}

/**
 * Validates the start times and ids of scripted operations. Ids must be unique, because each
 * operation's random choices are seeded from its id.
 */
function requireIds(
  place: ErrorLocation,
  steps: readonly { readonly id: string; readonly at: number }[],
  durationTicks: number,
): void {
  const ids = new Set<string>();
  for (const [index, { id, at }] of steps.entries()) {
    if (ids.has(id)) {
      throw new InputError(place, `two steps have the id ${JSON.stringify(truncateInput(id))}`);
    }
    ids.add(id);
    requireInteger(
      withDetail(itemAt(place, truncateInput(id), index), 'at'),
      at,
      0,
      durationTicks - 1,
    );
  }
}
