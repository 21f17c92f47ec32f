/** The input and output of `Host.runProgram`. */

/** The contents of a key that exists. */
export interface Entry {
  readonly value: string;
  /** The expiry time on the wall clock; undefined if the key has no TTL. */
  readonly expiresAt?: number | undefined;
}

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
