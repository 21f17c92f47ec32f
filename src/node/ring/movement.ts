/** The movement that a state tells of, as far as this node has heard who has what it gains by it. */

import type { Address } from '../address';
import { forcedLeavers, ringOfOwners, type RingState, stateAfter, votersOf } from './ring-state';
import { gainersOf, type TokenRing } from './token-ring';

export class Movement {
  private readonly streamed = new Set<Address>();
  /** Who becomes a replica of anything by it; found when first asked for. */
  private gainers: ReadonlySet<Address> | undefined;

  /**
   * @param initial the ring as it was set up
   * @param replicas of a key
   */
  constructor(
    private readonly state: RingState,
    private readonly initial: TokenRing,
    private readonly replicas: number,
  ) {}

  /** Names it: the epoch in which it began. */
  get since(): number {
    return this.state.since;
  }

  /** Whether everybody who gains by it has what it gains. Whoever has heard of nobody need not find out who does. */
  get isDone(): boolean {
    return this.streamed.size > 0 && this.awaited.length === 0;
  }

  /** Who has not said yet that it has all that it gains. */
  get awaited(): readonly Address[] {
    const { state, initial, replicas } = this;
    // After a forced removal, replicas that gain no range still merge their copies.
    if (forcedLeavers(state).length > 0) this.gainers ??= new Set(votersOf(stateAfter(state)));
    this.gainers ??= gainersOf(
      ringOfOwners(initial, state),
      ringOfOwners(initial, stateAfter(state)),
      replicas,
    );
    return [...this.gainers].filter((gainer) => !this.streamed.has(gainer));
  }

  /** Who has said so. */
  get ready(): readonly Address[] {
    return [...this.streamed];
  }

  onStreamed(from: Address): void {
    this.streamed.add(from);
  }

  /** A node has come up again: it may have lost what it had. */
  onReturn(member: Address): void {
    this.streamed.delete(member);
  }
}
