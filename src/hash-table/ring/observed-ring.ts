/**
 * The ring as seen by an outside observer of a run. Under the `operator` policy it is the newest
 * version that any node has recorded. Under `auto` it consists of the nodes that are actually up.
 */

import type { Address } from '../../host/base/address';
import type { RingChangedEvent } from './consensus/ring-events';
import { ringOf } from './placement/initial-ring';
import type { TokenSpace } from './placement/token-space';
import { ownersOf, ringOfOwners, stateAfterMovement } from './consensus/ring-state';
import { newOwner, type TokenRing } from './placement/token-ring';

/** A cluster's token space and initial owners. */
export interface RingPlan {
  readonly space: TokenSpace;
  /**
   * The initial owners; undefined under the `auto` policy, where every running node is an owner.
   */
  readonly owners: readonly Address[] | undefined;
}

export class ObservedRing {
  /** Undefined until the ring changes. */
  private ring: TokenRing | undefined;
  private built: TokenRing | undefined;
  private epoch = 1;
  /** Whether a node is joining or leaving in the newest version. */
  isMoving = false;
  /** The latest list of running nodes, or undefined if `ring` already reflects it. */
  private up: readonly Address[] | undefined;

  constructor(private readonly plan: RingPlan) {}

  /** Built on first use, because most runs without a store never need it. */
  private get initial(): TokenRing {
    return (this.built ??= ringOf(this.plan.space, this.plan.owners ?? []));
  }

  get current(): TokenRing {
    this.applyRunningNodes();
    return this.ring ?? this.initial;
  }

  /**
   * Updates the list of running nodes. Returns true under the `auto` ring policy, where this list
   * determines the ring. Otherwise ignores the list and returns false.
   */
  onUp(up: Iterable<Address>): boolean {
    if (this.plan.owners !== undefined) return false;
    this.up = [...up];
    return true;
  }

  /** Applies a ring version that a node has recorded. Returns true if it is the newest so far. */
  onRingChanged(event: RingChangedEvent): boolean {
    if (!this.isNew(event)) return false;
    this.ring = this.afterChange(event);
    this.isMoving = event.moving.length > 0;
    this.epoch = event.epoch;
    return true;
  }

  isNew(event: RingChangedEvent): boolean {
    return event.epoch > this.epoch;
  }

  /** Returns what `current` will be once a node has recorded a ring version. */
  afterChange(event: RingChangedEvent): TokenRing {
    if (!this.isNew(event)) return this.current;
    return ringOfOwners(this.initial, ownersOf(this.initial, event));
  }

  /** Returns the ring that results from the change that a version has in progress. */
  afterMovement(event: RingChangedEvent): TokenRing {
    const state = { ...event, since: event.epoch, ...ownersOf(this.initial, event) };
    return ringOfOwners(this.initial, stateAfterMovement(state));
  }

  /** Returns what `current` will be once a node is running. */
  afterStart(address: Address): TokenRing {
    const { current, plan } = this;
    if (plan.owners !== undefined || current.ownerOf(address) !== undefined) return current;
    return current.withChanges({ joined: [newOwner(address, 0, plan.space.zoneOf(address))] });
  }

  private applyRunningNodes(): void {
    if (this.up === undefined) return;
    const up = new Set(this.up);
    this.up = undefined;
    const ring = this.ring ?? this.initial;
    const left = ring.owners.map(({ address }) => address).filter((address) => !up.has(address));
    for (const { address } of ring.owners) up.delete(address);
    const joined = Array.from(up, (address) => newOwner(address, 0, ring.space.zoneOf(address)));
    this.ring = ring.withChanges({ joined, left });
  }
}
