/**
 * Tracks the streaming progress of the active ring change, which adds, removes or replaces one
 * owner.
 */

import type { Address } from '../../host/base/address';
import {
  forcedLeavers,
  ringOfOwners,
  type RingState,
  stateAfterMovement,
  votersOf,
} from './consensus/ring-state';
import { gainersOf, type TokenRing } from './placement/token-ring';

export class Movement {
  private readonly streamed = new Set<Address>();
  /** Nodes that gain a token range in this ring change. Computed lazily. */
  private gainers: ReadonlySet<Address> | undefined;

  /**
   * @param initial the cluster's initial ring
   * @param replicas the replication factor
   */
  constructor(
    private readonly state: RingState,
    private readonly initial: TokenRing,
    private readonly replicas: number,
  ) {}

  /** The epoch in which this ring change began, which also identifies it. */
  get since(): number {
    return this.state.since;
  }

  /** Whether all nodes that gain token ranges have finished streaming them. */
  get isDone(): boolean {
    return this.streamed.size > 0 && this.awaited.length === 0;
  }

  /** Nodes that gain ranges and have not yet reported that streaming is complete. */
  get awaited(): readonly Address[] {
    const { state, initial, replicas } = this;
    // After a forced removal, wait for all remaining owners, because even those that gain no range
    // must stream from each other.
    if (forcedLeavers(state).length > 0)
      this.gainers ??= new Set(votersOf(stateAfterMovement(state)));
    this.gainers ??= gainersOf(
      ringOfOwners(initial, state),
      ringOfOwners(initial, stateAfterMovement(state)),
      replicas,
    );
    return [...this.gainers].filter((gainer) => !this.streamed.has(gainer));
  }

  /** Nodes that have reported that streaming is complete. */
  get ready(): readonly Address[] {
    return [...this.streamed];
  }

  onStreamed(from: Address): void {
    this.streamed.add(from);
  }

  /**
   * Called when a node restarts. It may have lost the streamed data, so it must report completion
   * again.
   */
  onReturn(member: Address): void {
    this.streamed.delete(member);
  }
}
