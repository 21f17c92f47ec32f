/**
 * Procedures: scripts and transactions on one key. A procedure is a `Change` whose operand the request
 * path does not interpret. One node evaluates it, and only the result replicates.
 */

import type { Entry } from './apply-change';
import { type Change, changeOf } from './change';

/** What a procedure is evaluated against. */
export interface ProcedureInput {
  /** The procedure, as the Redis layer encoded it. */
  readonly program: string;
  readonly key: string;
  /** The key's contents; undefined if it is missing, deleted or expired. */
  readonly entry: Entry | undefined;
  /** The wall-clock time, which stands still during the procedure. */
  readonly now: number;
  /** What TIME returns, if that differs from `now`. */
  readonly time?: number | undefined;
}

export interface ProcedureOutput {
  /**
   * - `written`: the procedure wrote the key, even if it left the same contents.
   * - `unchanged`: it wrote nothing, or its writes were discarded.
   * - `stopped`: it exceeded a limit, so it has no effect and must not run again.
   */
  readonly status: 'written' | 'unchanged' | 'stopped';
  /** The key's contents afterward. Ignored unless the status is `written`. */
  readonly entry: Entry | undefined;
  /** The encoded reply, which may be an error. Never empty. */
  readonly reply: string;
  /** Whether the procedure called TIME. Ignored unless the status is `unchanged`. */
  readonly hasReadTime?: boolean;
}

export interface TimedProcedureOutput extends ProcedureOutput {
  /** How long the procedure occupied the node, in whole microseconds. */
  readonly micros: number;
}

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

/** Whether a change is a procedure or `WATCH`, neither of which release 0.3 can decode. */
export function isProcedure({ action }: Change): boolean {
  return action === 'run' || action === 'query' || action === 'watch';
}
