/** Describes atomic changes, such as INCR or EXPIRE, as operations of the history. */

import type { Change, ChangeResult } from '../../hash-table/data/change';
import { isProcedure } from '../../hash-table/data/procedure';
import type { OperationName, Reason } from '../../hash-table/messages/store-messages';
import type { Attempt, AttemptResult } from './attempt';
import type { Execution } from './consensus-rounds';

type Description = Pick<Attempt, 'operation' | 'value' | 'ttlTicks' | 'change' | 'effect'>;

const SET_OPERATIONS: Readonly<Partial<Record<Change['condition'], OperationName>>> = {
  always: 'put',
  absent: 'setIfAbsent',
  equal: 'compareAndSet',
};

/**
 * Describes a change without a result. The history gives it no effect: if it had one that another
 * operation saw, that counts as an unrecorded write.
 */
export function describeRequest(change: Change, wall: number): Description {
  const { expiry, time } = change;
  const value = isProcedure(change) ? '' : change.operand;
  const ttlTicks = expiry === 'after' ? time : expiry === 'at' ? time - wall : undefined;
  return { operation: operationOf(change), value, ttlTicks, change, effect: {} };
}

/**
 * Describes a change with its result. What the client was told takes precedence over `execution`.
 * @param execution undefined if it is not known which value the change found
 */
export function describeResult(
  attempt: Attempt,
  result: ChangeResult,
  execution: Execution | undefined,
): { readonly attempt: Attempt; readonly end: AttemptResult } {
  const change = attempt.change!;
  const previous = isProcedure(change) ? '' : result.previous;
  const found = execution && (result.existed ? previous || execution.before : null);
  if (result.status !== 'applied') {
    return {
      attempt: { ...attempt, ttlTicks: undefined, effect: { found } },
      end: { outcome: 'fail', reason: reasonOf(change, result), value: attempt.value },
    };
  }
  const written = writtenBy(change, result, execution);
  const operation = written === null ? 'delete' : attempt.operation;
  const value = written ?? '';
  const { ttlTicks } = execution ?? attempt;
  return {
    attempt: { ...attempt, operation, value, ttlTicks, effect: { found, written } },
    end: { outcome: 'ok', reason: '', value },
  };
}

function operationOf({ action, condition }: Change): OperationName {
  if (action === 'increment' || action === 'incrementFloat') return 'increment';
  if (action === 'delete') return 'delete';
  return (action === 'set' ? SET_OPERATIONS[condition] : undefined) ?? 'update';
}

function writtenBy(change: Change, { number }: ChangeResult, execution: Execution | undefined) {
  const operation = operationOf(change);
  if (operation === 'delete' || (execution && execution.after === undefined)) return null;
  if (operation === 'increment') return number;
  return change.action === 'set' ? change.operand : execution?.after;
}

function reasonOf({ condition }: Change, { status, existed }: ChangeResult): Reason {
  if (status === 'not an integer' || status === 'overflow') return 'not an integer';
  if (status !== 'unmet') return '';
  if (!existed) return 'no such key';
  return condition === 'absent' ? 'exists' : condition === 'equal' ? 'mismatch' : '';
}
