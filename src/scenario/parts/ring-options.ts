/** Ring options and their defaults. */

import { COURSE_RING, type RingSettings, DEFAULT_TOKENS } from '../../node/ring/ring-settings';
import { fieldAt } from '../../common/field-location';
import { oneOf } from '../../common/validators';

export const COURSE_REPLICAS = 3;

export const RING_PRESETS = ['course', 'dstore'] as const;
/** Named ring defaults: the course's ring, or a naive one without replication (`dstore`). */
export type RingPreset = (typeof RING_PRESETS)[number];

/** Detailed ring options for `cluster`. */
export interface RingOptions {
  /**
   * Defaults for the other options. `course` uses the course's hash. `dstore` uses MurmurHash3, one
   * token per node, the `operator` policy and, by default, one replica per key.
   */
  readonly preset?: RingPreset;
  /**
   * With `auto`, the members in each node's view own the ring. With `operator`, the initial nodes
   * own it until `addOwner` and `removeOwner` steps change the owners.
   */
  readonly policy?: 'auto' | 'operator';
  /** The course's hash with 512 slots (default), or 32-bit MurmurHash3. */
  readonly hash?: 'course' | 'murmur3';
  /** Tokens per node: always 1 with `course`; 1 to 1024 with `murmur3` (default 150). */
  readonly tokens?: number;
  /** Order of owners with the same token: lowest address first (default), or first seen. */
  readonly ties?: 'address' | 'arrival';
  /**
   * How writes treat pending replicas while ranges move: ignore them (`none`, the default), add
   * them and enlarge the quorum (`inflate`), or count each old and new pair as one replica
   * (`slot`).
   */
  readonly pending?: 'none' | 'inflate' | 'slot';
  /** Where a new replica streams its data from: `any` replica (default) or the one it replaces. */
  readonly streamFrom?: 'any' | 'replaced';
  /** Whether replicas reject requests made under a different ring version. Default: `off`. */
  readonly epochCheck?: 'on' | 'off';
}

/** An ownership policy, or detailed ring options. */
export type RingInput = RingSettings['policy'] | RingOptions;

/** A scenario's ring settings, with the preset if one was selected. */
export interface NamedRing extends RingSettings {
  /** The selected preset. It determines the number of replicas when the scenario has no store. */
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
