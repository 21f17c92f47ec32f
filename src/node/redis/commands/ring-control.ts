/** The ring administration interface behind the RING command. */

import type { Info } from './info';

/**
 * An operator's request to add, remove or replace a ring owner. Nodes are identified by their IDs.
 */
export type OwnerChange =
  | { readonly kind: 'add' | 'remove'; readonly member: string }
  /** `member` takes over the token ranges of `replaced`. */
  | { readonly kind: 'replace'; readonly member: string; readonly replaced: string };

export type RingOutcome =
  /** The owners have agreed on the change. It finishes when streaming completes. */
  | { readonly outcome: 'begun' }
  /** The change was rejected and had no effect. */
  | { readonly outcome: 'refused'; readonly reason: string }
  /** The outcome is not known yet; the change may still start later. */
  | { readonly outcome: 'unknown'; readonly reason: string };

/** What a forced ring change would do, or why it would be rejected. */
export type ForcePlan =
  | { readonly outcome: 'planned'; readonly warnings: readonly string[] }
  | Extract<RingOutcome, { readonly outcome: 'refused' }>;

export interface RingControl {
  /** The fields of the RING STATUS reply. */
  status(): Info[string];
  /** Adds, removes or replaces an owner; `done` is called once. */
  change(change: OwnerChange, done: (outcome: RingOutcome) => void): void;
  /** Describes what `force` would do, without changing anything. */
  planForce(ids: readonly string[]): ForcePlan;
  /**
   * Removes dead ring owners without the agreement of a majority. If `ids` is empty, removes no
   * owner and only lets owners that lost their Paxos state vote again. `done` is called once.
   */
  force(ids: readonly string[], done: (outcome: RingOutcome) => void): void;
}
