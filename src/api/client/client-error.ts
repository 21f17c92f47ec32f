/**
 * Why a call did not succeed.
 *
 * - `INVALID_ARGUMENT`: an address, key, value or option is invalid.
 * - `UNAVAILABLE`: `connect` could not reach any node.
 * - `AUTHENTICATION`: the password given to `connect` is wrong or missing.
 * - `TIMEOUT`: no attempt succeeded within the time limit, or another cluster replaced the client's.
 * - `OVERLOADED`: too many calls are waiting, so this one was not started. It had no effect.
 * - `NO_SPACE`: the key's replicas are out of memory or disk space.
 * - `TOO_MANY_SIBLINGS`: the write would exceed the limit on the number or size of a key's siblings.
 * - `NOT_AN_INTEGER`: `increment` found a value, or would produce a sum, that is not a 64-bit integer.
 * - `UNSUPPORTED`: the cluster does not offer atomic operations, because of its settings or because
 *   some node is not upgraded yet.
 * - `ABORTED`: the call's `AbortSignal` was aborted.
 * - `CLOSED`: the client was closed.
 */
export type ClientErrorCode =
  | 'INVALID_ARGUMENT'
  | 'UNAVAILABLE'
  | 'AUTHENTICATION'
  | 'TIMEOUT'
  | 'OVERLOADED'
  | 'NO_SPACE'
  | 'TOO_MANY_SIBLINGS'
  | 'NOT_AN_INTEGER'
  | 'UNSUPPORTED'
  | 'ABORTED'
  | 'CLOSED';

/** The error with which `connect` and all methods of a client reject. */
export class ClientError extends Error {
  override readonly name = 'ClientError';
  /** Why the call did not succeed. */
  readonly code: ClientErrorCode;
  /**
   * Whether a write may have taken effect, or may still do so. If false, the call had no effect.
   */
  readonly mayBeApplied: boolean;

  /** @internal */
  constructor(code: ClientErrorCode, message: string, mayBeApplied = false) {
    super(message);
    this.code = code;
    this.mayBeApplied = mayBeApplied;
  }
}
