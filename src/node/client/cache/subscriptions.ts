/** The client's side of the `invalidate` policy: polls the nodes that track its cached keys. */

import type { ClientInvalidate, ClientWatch } from '../../../hash-table/messages/cache-messages';

/**
 * How long an entry may be used after its node last confirmed that there were no further
 * invalidations. This bounds staleness if the node crashes or its messages are lost.
 */
export const LEASE_TICKS = 3_000;
/** A poll is sent again after this long. It must exceed the time for which nodes hold a poll. */
const POLL_TIMEOUT_TICKS = 1_500;

/** The client's state of one node's tracking session. */
export interface Subscription {
  readonly session: number;
  /** When the last answered poll was sent. All earlier invalidations have been applied. */
  confirmedAt: number;
  /** When the last entry that depends on this subscription expires. */
  neededUntil: number;
  /** Whether invalidations may have been missed, so that its entries must not be used. */
  isClosed: boolean;
  sequence: number;
  /** The latest poll. Replies to earlier ones are ignored. */
  poll?: { readonly request: number; readonly sentAt: number };
}

export interface SubscriptionHost {
  monotonicNow(): number;
  send(node: string, message: ClientWatch): void;
  /** Returns a request number that no other request with this client id uses. */
  nextRequest(): number;
}

export class Subscriptions {
  private readonly byNode = new Map<string, Subscription>();

  constructor(
    private readonly host: SubscriptionHost,
    private readonly invalidate: (key: string, node: string) => void,
  ) {}

  /** Returns the subscription to a node's session, and keeps polling it until a given time. */
  join(node: string, session: number, until: number): Subscription {
    const known = this.byNode.get(node);
    if (known?.session === session) {
      known.neededUntil = Math.max(known.neededUntil, until);
      return known;
    }
    this.close(node);
    const subscription = {
      session,
      confirmedAt: -Infinity,
      neededUntil: until,
      isClosed: false,
      sequence: 0,
    };
    this.byNode.set(node, subscription);
    this.poll(node, subscription);
    return subscription;
  }

  onInvalidate(node: string, { request, session, sequence, keys }: ClientInvalidate): void {
    const subscription = this.byNode.get(node);
    if (subscription?.poll?.request !== request) return;
    if (session !== subscription.session) {
      this.close(node);
      return;
    }
    for (const key of keys) this.invalidate(key, node);
    subscription.sequence = sequence;
    subscription.confirmedAt = subscription.poll.sentAt;
    this.poll(node, subscription);
  }

  /** Repeats unanswered polls, and closes the subscriptions that no entry needs. */
  onRound(): void {
    const now = this.host.monotonicNow();
    for (const [node, subscription] of this.byNode) {
      if (now >= subscription.neededUntil) this.close(node);
      else if (now - subscription.poll!.sentAt >= POLL_TIMEOUT_TICKS) this.poll(node, subscription);
    }
  }

  close(node: string): void {
    const subscription = this.byNode.get(node);
    if (subscription === undefined) return;
    subscription.isClosed = true;
    this.byNode.delete(node);
  }

  private poll(node: string, subscription: Subscription): void {
    const { session, sequence: acknowledged } = subscription;
    const request = this.host.nextRequest();
    subscription.poll = { request, sentAt: this.host.monotonicNow() };
    this.host.send(node, { kind: 'clientWatch', request, session, acknowledged });
  }
}
