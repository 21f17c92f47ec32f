/**
 * The retry and failover logic of all clients. It sends each call to its preferred contact, unless
 * that node has failed recently. After a timeout or a rejection, it tries another contact.
 */

import { InFlightMap } from '../../host/base/in-flight-map';
import type { Host, TimerId } from '../../host/host';
import { Timer } from '../../host/timer';
import type { Reason } from '../../hash-table/messages/store-messages';

export interface RetryPolicy<Call, Contact> {
  /** How long a contact is avoided after an attempt on it has failed. */
  readonly skipTicks: number;
  /** The nodes that can execute the call, best first. There is at least one, and no duplicate. */
  contactsOf(call: Call): readonly Contact[];
  /** The timeout of an attempt; at least 1. Attempts are numbered from 1. */
  timeoutOf(attempt: number, call: Call): number;
  send(call: Call, contact: Contact, attempt: number): void;
  /**
   * Called when an attempt has failed. Returns the delay before the next attempt, or undefined if
   * the policy has ended the call.
   * @param reason empty if the contact did not respond
   */
  onFailure(attempt: Attempt<Call, Contact>, reason: Reason): number | undefined;
}

/** The latest attempt of a call. */
export interface Attempt<Call, Contact> {
  readonly call: Call;
  readonly number: number;
  readonly contact: Contact;
}

interface Pending<Call, Contact> extends Attempt<Call, Contact> {
  /** False during the backoff that follows a failed attempt. */
  isWaiting: boolean;
  timer: TimerId;
}

/** The name of the timer that starts a call's next attempt. */
export const CLIENT_RETRY = 'askAgain';
/** The name of the timer by which a simulated host learns that a connection has closed. */
export const CONNECTION_CLOSED = 'connectionClosed';

export class RetryLoop<Call, Contact> {
  /** The calls in progress, keyed by request number. */
  private readonly pending = new InFlightMap<number, Pending<Call, Contact>>();
  /** The monotonic time until which each failed contact is skipped. */
  private readonly skippedUntil = new Map<Contact, number>();

  constructor(
    private readonly host: Pick<Host, 'monotonicNow' | 'setTimer' | 'cancel'>,
    private readonly policy: RetryPolicy<Call, Contact>,
  ) {}

  /** Sends the first attempt of a call. The request number must not be in use. */
  begin(request: number, call: Call): void {
    this.sendAttempt(request, call, undefined);
  }

  /** Stops retrying a call. Does nothing if the call is not in progress. */
  end(request: number): void {
    const pending = this.pending.get(request);
    if (pending === undefined) return;
    this.host.cancel(pending.timer);
    this.pending.delete(request);
  }

  get(request: number): Attempt<Call, Contact> | undefined {
    return this.pending.get(request);
  }

  attempts(): Iterable<Attempt<Call, Contact>> {
    return this.pending.values();
  }

  /** Handles an inconclusive response. Ignores it unless it answers the latest attempt. */
  onRejected(request: number, from: Contact, reason: Reason): void {
    const pending = this.pending.get(request);
    if (pending?.isWaiting === true && pending.contact === from)
      this.fail(request, pending, reason);
  }

  /** Avoids a contact whose connection has failed, and fails its attempts without waiting. */
  onDisconnected(contact: Contact): void {
    this.skip(contact);
    for (const request of this.pending.keys()) this.onRejected(request, contact, '');
  }

  private readonly timedOut = new Timer('silence', (request) => {
    this.fail(request, this.pending.get(request)!, '');
  });

  private readonly retryDue = new Timer(CLIENT_RETRY, (request) => {
    const pending = this.pending.get(request)!;
    this.sendAttempt(request, pending.call, pending);
  });

  /** Avoids a contact for `skipTicks` from now. */
  skip(contact: Contact): void {
    this.skippedUntil.set(contact, this.host.monotonicNow() + this.policy.skipTicks);
  }

  private sendAttempt(request: number, call: Call, last: Attempt<Call, Contact> | undefined): void {
    const { host, policy } = this;
    const contact = this.chooseContact(policy.contactsOf(call), last?.contact);
    const number = (last?.number ?? 0) + 1;
    const timer = host.setTimer(policy.timeoutOf(number, call), this.timedOut, request);
    this.pending.set(request, { call, number, contact, isWaiting: true, timer });
    policy.send(call, contact, number);
  }

  /** @param last the contact of the previous attempt, which is avoided if possible */
  private chooseContact(contacts: readonly Contact[], last: Contact | undefined): Contact {
    const now = this.host.monotonicNow();
    for (const contact of contacts) {
      if (contact !== last && (this.skippedUntil.get(contact) ?? 0) <= now) return contact;
    }
    // All other contacts have failed recently, so fall back to round-robin.
    const next = last === undefined ? 0 : contacts.indexOf(last) + 1;
    return contacts[next % contacts.length]!;
  }

  private fail(request: number, pending: Pending<Call, Contact>, reason: Reason): void {
    this.skip(pending.contact);
    this.host.cancel(pending.timer);
    const delay = this.policy.onFailure(pending, reason);
    if (delay === undefined) return;
    pending.isWaiting = false;
    pending.timer = this.host.setTimer(delay, this.retryDue, request);
  }
}
