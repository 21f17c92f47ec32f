/** Rejects the promise of an `async` handler in a synchronous plug-in. */

import { ASYNC_ADVICE } from '../../host/host';

export function requireSynchronous(handler: string, returned: unknown): void {
  if (typeof (returned as { readonly then?: unknown } | null)?.then !== 'function') return;
  // The error below reports the mistake. An unhandled rejection would end the process as well.
  (returned as PromiseLike<unknown>).then(undefined, () => undefined);
  throw new TypeError(
    `${handler} returned a promise, but handlers must be synchronous; ${ASYNC_ADVICE}`,
  );
}
