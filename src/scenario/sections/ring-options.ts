/** Ring options and their defaults. */

import {
  COURSE_RING,
  type RingSettings,
  DEFAULT_TOKENS,
} from '../../hash-table/ring/placement/ring-settings';
import { fieldAt } from '../../common/field-location';
import { oneOf } from '../../common/validators';

export const COURSE_REPLICAS = 3;

export const RING_PRESETS = ['course', 'dstore'] as const;
/**
 * A named set of ring defaults: `course` for the ring of the course assignment, or `dstore` for
 * simple consistent hashing without replication.
 */
export type RingPreset = (typeof RING_PRESETS)[number];

/** Detailed ring options for `cluster`. */
export interface RingOptions {
  /**
   * Defaults for the other options. `course` uses the course's hash. `dstore` uses MurmurHash3, one
   * token per node, the `operator` policy and, by default, one replica per key.
   */
  readonly preset?: RingPreset;
  /**
   * Decides which nodes own token ranges. With `auto`, each node builds the ring from its own
   * membership view. With `operator`, the initial nodes own the ranges until `addOwner` and
   * `removeOwner` steps change the owners.
   */
  readonly policy?: 'auto' | 'operator';
  /**
   * The hash that maps keys to ring positions: the course assignment's hash with 512 positions
   * (default), or 32-bit MurmurHash3.
   */
  readonly hash?: 'course' | 'murmur3';
  /**
   * Number of tokens per node. It must be 1 with the `course` hash, and can be 1 to 1024 with
   * `murmur3` (default 150).
   */
  readonly tokens?: number;
  /**
   * How to order nodes whose tokens collide: lowest address first (`address`, the default), or in
   * the order they were first seen (`arrival`).
   */
  readonly ties?: 'address' | 'arrival';
  /**
   * How writes treat pending replicas during a ring change. `none` (default) ignores them.
   * `inflate` also writes to them and requires one more acknowledgment for each. `slot` counts a
   * pending replica and the replica it replaces as one, and needs acknowledgments from both.
   */
  readonly pending?: 'none' | 'inflate' | 'slot';
  /** Where a new replica streams its data from: `any` replica (default) or the one it replaces. */
  readonly streamFrom?: 'any' | 'replaced';
  /** Whether replicas reject requests made under a different ring version. Default: `off`. */
  readonly epochCheck?: 'on' | 'off';
}

/**
 * The `ring` option of `cluster`: either detailed ring options, or just the name of the ownership
 * policy.
 */
export type RingInput = RingSettings['policy'] | RingOptions;

/** A scenario's ring settings, with the preset if one was selected. */
export interface NamedRing extends RingSettings {
  /**
   * The preset that supplied the ring's defaults. If the key-value store is disabled, the preset
   * also determines the replication factor.
   */
  readonly preset?: RingPreset;
}

/**
 * Converts ring options to complete ring settings, filling in defaults.
 * @throws InputError if `epochCheck` or `preset` is invalid
 */
export function ringSettings(given: RingInput = 'auto'): NamedRing {
  if (typeof given === 'string') return { ...COURSE_RING, policy: given };
  const { epochCheck = 'off', ...choices } = given;
  oneOf('on', 'off')(epochCheck, fieldAt('ring', 'epochCheck'));
  oneOf(...RING_PRESETS)(choices.preset ?? 'course', fieldAt('ring', 'preset'));
  const isNaive = choices.preset === 'dstore';
  const hash = choices.hash ?? (isNaive ? 'murmur3' : 'course');
  return {
    ...COURSE_RING,
    policy: isNaive ? 'operator' : 'auto',
    tokens: hash === 'course' || isNaive ? 1 : DEFAULT_TOKENS,
    hash,
    ...choices,
    epochCheck: epochCheck === 'on',
  };
}

export function presetOf(given: RingInput | undefined): RingPreset | undefined {
  return typeof given === 'object' ? given.preset : undefined;
}

export function defaultReplicas(preset: RingPreset | undefined): number {
  return preset === 'dstore' ? 1 : COURSE_REPLICAS;
}
