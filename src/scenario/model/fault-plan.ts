/** The types of a fault plan. All times are in whole ticks. */

import type { Address } from '../../node/address';
import type { EventView } from '../../node/events';
import type { FieldRange } from '../parts/field-ranges';
import type { Faults } from '../generated/validators';

export { REPLICA_RANKS, type ReplicaRank, type Target } from '../parts/target';

/** Determines when a fault step runs. */
export type Trigger =
  /** Runs the step once, at tick `at`. */
  | { readonly at: number }
  /** Repeats the step at an interval of `every` ticks (at least 1), from `first` through `last`. */
  | { readonly every: number; readonly first: number; readonly last: number }
  /**
   * Runs the step after each of the first `times` matching events, with a delay of `after` ticks
   * (at least 1).
   */
  | { readonly when: EventPattern; readonly after: number; readonly times: number };

/** Matches events by kind and, optionally, by node, member or key. */
export interface EventPattern {
  readonly kind: string;
  readonly node?: Address;
  readonly member?: Address;
  readonly key?: string;
}

/** True if an event matches the pattern's filters. The caller must have checked its kind. */
export function matchesPattern({ node, data }: EventView, pattern: EventPattern): boolean {
  const { member, key } = (data ?? {}) as { readonly member?: Address; readonly key?: string };
  return (
    (pattern.node === undefined || pattern.node === node) &&
    (pattern.member === undefined || pattern.member === member) &&
    (pattern.key === undefined || pattern.key === key)
  );
}

/** The fault that a step injects. With `for`, it is undone after that many ticks (at least 1). */
export type Action = Faults[keyof Faults];

const INCIDENTS = ['backup', 'restore', 'clone', 'changeAddress'] as const;

/**
 * An operational fault that needs the production preset: a backup, restore, clone or address
 * change.
 */
export type Incident = Faults[(typeof INCIDENTS)[number]];

export function isIncident(action: Action): action is Incident {
  return INCIDENTS.some((name) => name in action);
}

/** One step of a fault plan: a trigger, an action and an id. */
export type FaultStep = Trigger & Action & StepName & StepRanges;

/** The id of a fault step, and the lines that it prints. */
export interface StepName {
  /** The step's unique id. It also names the random number stream that the step uses. */
  readonly id: string;
  /** Lines to print for each node that the step takes down. */
  readonly announce?: readonly string[];
}

/** The parts of a repeating fault step that vary between repetitions. */
export interface StepRanges {
  /** Numeric fields that are sampled again on each repetition, overriding the step's own values. */
  readonly ranges?: readonly FieldRange[];
}

/**
 * A step as it ran, with a concrete time and concrete nodes. A plan of resolved steps reproduces
 * the original faults. The effects of `for` and `restartAfter` appear as separate steps.
 */
export type ResolvedFault = Action &
  StepName & {
    readonly at: number;
    /** The original action, before its target was resolved. */
    readonly rule: Action;
  };

const NON_ACTION_FIELDS = [
  'id',
  'announce',
  'ranges',
  'rule',
  'at',
  'every',
  'first',
  'last',
  'when',
  'after',
  'times',
];

/** Returns a step's action, without its id and trigger. */
export function actionOf(step: FaultStep | ResolvedFault): Action {
  const fields = Object.entries(step).filter(([name]) => !NON_ACTION_FIELDS.includes(name));
  return Object.fromEntries(fields) as unknown as Action;
}
