/** Settings for token placement and ring changes. They must be the same on all nodes. */

/** The ring's hash function: the course's hash with 512 positions, or MurmurHash3 with 2^32. */
export type RingHash = 'course' | 'murmur3';
/** How to order owners that share a token: lowest address first, or in order of discovery. */
export type RingTies = 'address' | 'arrival';
/**
 * How writes reach pending replicas while a node joins or leaves. `none` writes only to the current
 * replicas. `inflate` also writes to the pending replicas, and requires one more acknowledgment for
 * each. `slot` pairs each pending replica with the replica that it replaces, and counts the pair as
 * one acknowledgment when both have responded.
 */
export type PendingRule = 'none' | 'inflate' | 'slot';
/** Where a pending replica streams its data from: any replica, or the one that it replaces. */
export type StreamSource = 'any' | 'replaced';

/** A cluster's settings for token placement and ring changes. */
export interface RingSettings {
  /**
   * With `auto`, each node's ring follows its membership view. With `operator`, ownership changes
   * only on command.
   */
  readonly policy: 'auto' | 'operator';
  readonly hash: RingHash;
  /** Tokens (virtual nodes) per node, from 1 to 1024. Must be 1 with the `course` hash. */
  readonly tokens: number;
  readonly ties: RingTies;
  readonly pending: PendingRule;
  readonly streamFrom: StreamSource;
  /** Whether replicas reject requests from a coordinator that uses a different ring version. */
  readonly epochCheck: boolean;
}

export const TOKENS_MAX = 1024;
/** Default number of tokens per node with `murmur3`. */
export const DEFAULT_TOKENS = 150;

/** Ring settings that place keys and nodes exactly as the course's programs do. */
export const COURSE_RING: RingSettings = {
  policy: 'auto',
  hash: 'course',
  tokens: 1,
  ties: 'address',
  pending: 'none',
  streamFrom: 'any',
  epochCheck: false,
};
