/**
 * Procedures: scripts and transactions on one key. A procedure is a `Change` whose operand the request
 * path does not interpret. One node evaluates it, and only the result replicates.
 */

import { type Change, changeOf } from './change';

/**
 * Builds the change that runs a procedure. Its result has the reply in `previous`, which is empty if
 * the key has changed since `watch`. If the reply exceeds `VALUE_BYTES_MAX`, the status is
 * `too large` and the procedure has no effect.
 * @param procedure at most `VALUE_BYTES_MAX` bytes
 * @param isReadOnly whether the procedure cannot write, so that a quorum read can serve it
 * @param watch the `number` in the result of a `WATCH` of the key
 */
export function procedureChange(procedure: string, isReadOnly = false, watch = ''): Change {
  return changeOf({ action: isReadOnly ? 'query' : 'run', operand: procedure, expected: watch });
}

/** Changes nothing. The `number` of its result identifies the key's state, for `procedureChange`. */
export const WATCH = changeOf({ action: 'watch' });

/** Whether a change is a procedure or `WATCH`. */
export function isProcedure({ action }: Change): boolean {
  return action === 'run' || action === 'query' || action === 'watch';
}
