/** How a scenario says what its ring is like. */

import { COURSE_RING, type RingSettings, TOKENS } from '../node/ring/ring-settings';
import { fieldAt } from './field-location';
import { oneOf } from './shape';

export const COURSE_REPLICAS = 3;

export const RING_PRESETS = ['course', 'dstore'] as const;
/** Settings of a ring under one name: the course's, or a naive one without replicas (`dstore`). */
export type RingPreset = (typeof RING_PRESETS)[number];

/** What `cluster` takes of a ring, beside the policy in one word. */
export interface RingChoices {
  /**
   * What the others are unless given: `course` has the course's hash; `dstore` MurmurHash3 with one token
   * a node, the operator's policy and, where the store does not say otherwise, one copy of each key.
   */
  readonly preset?: RingPreset;
  /**
   * Who owns what: whoever is in a node's view, at once (`auto`), or the nodes that start by themselves
   * and whom `addOwner` and `removeOwner` steps add and remove (`operator`).
   */
  readonly policy?: 'auto' | 'operator';
  /** The course's on 512 slots (unless given), or MurmurHash3 on 2^32. */
  readonly hash?: 'course' | 'murmur3';
  /** Tokens of a node: 1 with the course's hash, 1 to 1024, 150 unless given, with `murmur3`. */
  readonly tokens?: number;
  /** Of owners on one token the lower address comes first (unless given), or whoever a node knew first. */
  readonly ties?: 'address' | 'arrival';
  /** What writes do while ranges move; `none` unless given. */
  readonly pending?: 'none' | 'inflate' | 'slot';
  /** Whom new replicas have their copies from; `any` unless given. */
  readonly streamFrom?: 'any' | 'replaced';
  /** Whether replicas refuse requests made by another ring than theirs; `off` unless given. */
  readonly epochCheck?: 'on' | 'off';
}

/** A policy in one word, or more of the ring. */
export type GivenRing = RingSettings['policy'] | RingChoices;

/** A scenario's ring: its settings and, where it was named, the preset. */
export interface NamedRing extends RingSettings {
  /** Says how many copies a key would have where nodes keep no store. */
  readonly preset?: RingPreset;
}

/** @throws InputError for words that would be lost: JavaScript lets any through */
export function ringSettings(given: GivenRing = 'auto'): NamedRing {
  if (typeof given === 'string') return { ...COURSE_RING, policy: given };
  const { epochCheck = 'off', ...choices } = given;
  oneOf('on', 'off')(epochCheck, fieldAt('ring', 'epochCheck'));
  oneOf(...RING_PRESETS)(choices.preset ?? 'course', fieldAt('ring', 'preset'));
  const isNaive = choices.preset === 'dstore';
  const hash = choices.hash ?? (isNaive ? 'murmur3' : 'course');
  return {
    ...COURSE_RING,
    policy: isNaive ? 'operator' : 'auto',
    tokens: hash === 'course' || isNaive ? 1 : TOKENS,
    hash,
    ...choices,
    epochCheck: epochCheck === 'on',
  };
}

export function presetOf(given: GivenRing | undefined): RingPreset | undefined {
  return typeof given === 'object' ? given.preset : undefined;
}

/** Copies of a key where the store does not say. */
export function defaultReplicas(preset: RingPreset | undefined): number {
  return preset === 'dstore' ? 1 : COURSE_REPLICAS;
}
