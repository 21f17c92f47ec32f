/** What a server for clients needs, for operators, of the ring behind it. */

import type { Info } from './info';

/** Nodes by their ids. */
export type OwnerChange =
  | { readonly kind: 'add' | 'remove'; readonly member: string }
  /** The member takes the place of an owner. */
  | { readonly kind: 'replace'; readonly member: string; readonly replaced: string };

/** What became of it. */
export type RingOutcome =
  /** The owners have agreed on it; it ends once all have what they gain by it. */
  | { readonly outcome: 'begun' }
  /** Nothing changes. */
  | { readonly outcome: 'refused'; readonly reason: string }
  /** It may begin yet. */
  | { readonly outcome: 'unknown'; readonly reason: string };

/** What a forced change would do, or why it would be rejected. */
export type ForcePlan =
  | { readonly outcome: 'planned'; readonly warnings: readonly string[] }
  | Extract<RingOutcome, { readonly outcome: 'refused' }>;

export interface RingControl {
  /** Who owns the ring, and what changes, as names with values. */
  status(): Info[string];
  /** Has an owner come or go; `done` is called once. */
  change(change: OwnerChange, done: (outcome: RingOutcome) => void): void;
  /** Describes `force` without changing anything. */
  planForce(ids: readonly string[]): ForcePlan;
  /** Removes dead owners without a majority or, given no ids, only resets lost votes; `done` is called once. */
  force(ids: readonly string[], done: (outcome: RingOutcome) => void): void;
}
