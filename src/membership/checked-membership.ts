/**
 * Wraps a user-defined protocol and checks that its handlers are synchronous and return valid
 * results.
 */

import type { Address } from '../host/base/address';
import { ASYNC_ADVICE, type TimerKind } from '../host/host';
import type { Message } from '../host/base/message';
import type { Membership, View } from './core/membership';

/**
 * The handlers of a user-defined protocol. Their return types are `unknown` because JavaScript code
 * can return anything.
 */
interface Handlers {
  start(): unknown;
  leave(): unknown;
  onMessage(from: Address, message: Message): unknown;
  onTimer(kind: TimerKind, data: number): unknown;
}

export class CheckedMembership implements Membership {
  private readonly handlers: Handlers;

  /** @param ownOf returns a message as the protocol sent it, or undefined if it is not its own */
  constructor(
    private readonly membership: Membership,
    private readonly ownOf: (message: Message) => Message | undefined,
  ) {
    this.handlers = membership;
  }

  get view(): View {
    return this.membership.view;
  }

  start(): void {
    requireSynchronous('start', this.handlers.start());
  }

  leave(): void {
    requireSynchronous('leave', this.handlers.leave());
  }

  onMessage(from: Address, message: Message): boolean {
    const own = this.ownOf(message);
    if (own === undefined) return false;
    const known = this.handlers.onMessage(from, own);
    requireSynchronous('onMessage', known);
    if (typeof known === 'boolean') return known;
    throw new TypeError(`onMessage returned ${String(known)}, but must return true or false`);
  }

  onTimer(kind: TimerKind, data: number): void {
    requireSynchronous('onTimer', this.handlers.onTimer(kind, data));
  }

  inspect(): unknown {
    return this.membership.inspect();
  }
}

export function requireSynchronous(handler: string, returned: unknown): void {
  if (typeof (returned as { readonly then?: unknown } | null)?.then !== 'function') return;
  // The error below reports the mistake. An unhandled rejection would end the process as well.
  (returned as PromiseLike<unknown>).then(undefined, () => undefined);
  throw new TypeError(
    `${handler} returned a promise, but handlers must be synchronous; ${ASYNC_ADVICE}`,
  );
}
