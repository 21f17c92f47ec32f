/** The interface between a membership protocol and the rest of a node. */

import type { Address } from '../../host/base/address';
import type { DiskResult, DiskToken, TimerKind } from '../../host/host';
import type { Message } from '../../host/base/message';

/** A member's state as seen by one node. Removed members are remembered but are not in the view. */
export type MemberState = 'alive' | 'suspected' | 'removed';

/** Receives every change to a node's membership view as it happens. */
export interface MembershipListener {
  /** A member entered the view, for the first time or again. */
  joined(member: Address, incarnation: number): void;
  /** A member that is in the view restarted and now has a higher incarnation. */
  returned(member: Address, incarnation: number): void;
  /** A member timed out and is suspected of having failed. */
  suspected(member: Address): void;
  /** A suspected member turned out to be alive. */
  aliveAgain(member: Address): void;
  /** A member was declared failed and removed from the view. */
  removed(member: Address): void;
  /** A member left the group voluntarily. */
  left(member: Address): void;
}

/** The members that a node considers alive or suspected, including itself. */
export interface View {
  readonly size: number;
  /** Returns a member's state, or undefined if it was never in the view. */
  stateOf(member: Address): MemberState | undefined;
  /** Returns the incarnation of a member that has a state. */
  incarnationOf?(member: Address): number;
  /**
   * Returns at least the ticks for which the timeout that would make a live member suspected has run.
   * @internal
   */
  silenceOf?(member: Address): number;
  /**
   * False if this node has stopped spreading the changes that it knows, which a peer may then never learn.
   * @internal
   */
  readonly isSpreading?: boolean;
  /** The members in the view, in the order in which they first joined it. */
  members(): Iterable<Address>;
}

/**
 * A membership protocol running on one node. Each boot creates a new instance.
 * @typeParam M the messages of the protocol
 */
export interface Membership<M extends Message = Message> {
  readonly view: View;
  /** Starts the protocol. Called once, before any other handler. */
  start(): void;
  /** Announces to the other members that this node is leaving. */
  leave(): void;
  /** Handles a message. Returns false if its kind does not belong to this protocol. */
  onMessage(from: Address, message: M): boolean;
  /** Handles an expired timer. `kind` and `data` are the values passed to `Host.setTimer`. */
  onTimer(kind: TimerKind, data: number): void;
  /**
   * Returns false if the protocol did not submit this disk operation.
   * @internal
   */
  onDisk?(token: DiskToken, result: DiskResult): boolean;
  /**
   * Optional optimization: reads state that the next event will need, to warm the CPU cache. Must
   * have no side effects. The result is ignored.
   */
  prefetch?(): number;
  /** Returns the protocol's state as plain data, for debugging and tests. */
  inspect(): unknown;
}
