/** The fault plan: what goes wrong when, as data. Every time is a whole number of ticks. */

import type { Address } from '../node/address';
import type { EventView } from '../node/events';
import type { FieldRange } from './field-ranges';
import type { Faults } from './shapes';

export { REPLICA_RANKS, type ReplicaRank, type Target } from './target';

/** When a step happens. */
export type Trigger =
  /** In this tick. */
  | { readonly at: number }
  /** In tick `first` and every `every` ticks, 1 or more, after it, up to `last`. */
  | { readonly every: number; readonly first: number; readonly last: number }
  /** `after` ticks, 1 or more, after each of the first `times` events that fit. */
  | { readonly when: EventPattern; readonly after: number; readonly times: number };

/** Events of a kind and, where given, on a node, about a member or a key. */
export interface EventPattern {
  readonly kind: string;
  readonly node?: Address;
  readonly member?: Address;
  readonly key?: string;
}

/** Whether an event of its kind is one of a pattern. */
export function fits({ node, data }: EventView, pattern: EventPattern): boolean {
  const { member, key } = (data ?? {}) as { readonly member?: Address; readonly key?: string };
  return (
    (pattern.node === undefined || pattern.node === node) &&
    (pattern.member === undefined || pattern.member === member) &&
    (pattern.key === undefined || pattern.key === key)
  );
}

/** What a step does. With `for` it is undone so many ticks, 1 or more, later. */
export type Action = Faults[keyof Faults];

const INCIDENTS = ['backup', 'restore', 'clone', 'changeAddress'] as const;

/** A fault that needs the production preset. */
export type Incident = Faults[(typeof INCIDENTS)[number]];

export function isIncident(action: Action): action is Incident {
  return INCIDENTS.some((name) => name in action);
}

/** One thing that goes wrong. */
export type FaultStep = Trigger & Action & StepName & Drawn;

/** What names a step. */
export interface StepName {
  /** Its name, of no other step: its draws come from a stream of this name. */
  readonly id: string;
  /** Lines for the operator, said for each node that goes down. */
  readonly announce?: readonly string[];
}

/** What of a step is another each time that it happens. */
export interface Drawn {
  /** Numbers that are drawn anew each time, whatever their fields say. */
  readonly ranges?: readonly FieldRange[];
}

/**
 * A step as it happened: when, and which nodes its rules came to. Steps of these alone, given
 * again, are the same plan. What a `for` or a `restartAfter` brought is a step of its own.
 */
export type ResolvedFault = Action &
  StepName & {
    readonly at: number;
    /** The action as it was given. */
    readonly rule: Action;
  };

/** The fields of a step that are not of its action. */
const NOT_THE_ACTION = [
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

/** What a step does, without its name and its trigger. */
export function actionOf(step: FaultStep | ResolvedFault): Action {
  const fields = Object.entries(step).filter(([name]) => !NOT_THE_ACTION.includes(name));
  return Object.fromEntries(fields) as unknown as Action;
}
