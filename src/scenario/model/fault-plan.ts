/**
 * The types of a fault plan, the list of faults to inject during a run. All times are in whole
 * ticks.
 */

import { omitUndefined } from '../../common/omit-undefined';
import type { Address } from '../../host/base/address';
import type { EventPattern } from './event-pattern';
import type { Target } from '../values/target';
import { targets } from '../values/value-validators';
import type { FieldRange } from '../values/field-ranges';
import type { Faults } from '../generated/validators';

export type { EventPattern } from './event-pattern';
export { REPLICA_RANKS, type ReplicaRank, type Target } from '../values/target';

/** Determines when a fault step runs. */
export type Trigger =
  /** Runs the step once, at tick `at`. */
  | { readonly at: number }
  /** Repeats the step at an interval of `every` ticks (at least 1), from `first` through `last`. */
  | { readonly every: number; readonly first: number; readonly last: number }
  /**
   * Runs the step after each of the first `times` matching events, with a delay of `after` ticks
   * (at least 1). Events before tick `first` or after tick `last` are ignored.
   */
  | {
      readonly when: EventPattern;
      readonly after: number;
      readonly times: number;
      readonly first?: number;
      readonly last?: number;
    };

/**
 * The fault that a step injects. If it has a `for` field, the fault is undone after that many ticks
 * (at least 1).
 */
export type Action = Faults[keyof Faults];

/** The ring changes that take either one node or a list. */
type OwnerChange<Nodes> =
  | (Omit<Faults['addOwner'], 'addOwner'> & { readonly addOwner: Nodes })
  | (Omit<Faults['removeOwner'], 'removeOwner'> & { readonly removeOwner: Nodes });

/** An action that runs as several single ones. */
export type SeriesAction = Faults['rollingRestart'] | OwnerChange<readonly Address[]>;

/** An action that runs as it is. The plan of a run has no others. */
export type SingleAction =
  | Faults[Exclude<keyof Faults, 'rollingRestart' | 'addOwner' | 'removeOwner'>]
  | OwnerChange<Address>;

/** Returns one change for each node of an `addOwner` or `removeOwner` step, and none for other steps. */
export function singleChangesOf(step: Action): OwnerChange<Address>[] {
  if ('addOwner' in step) {
    const options = omitUndefined({ replaces: step.replaces, by: step.by, spare: step.spare });
    return [step.addOwner].flat().map((addOwner) => ({ addOwner, ...options }));
  }
  if (!('removeOwner' in step)) return [];
  const options = omitUndefined({ by: step.by });
  return [step.removeOwner].flat().map((removeOwner) => ({ removeOwner, ...options }));
}

/** Returns the production nodes that wait for one of the steps, instead of adding themselves to the ring. */
export function sparesOf(steps: readonly Action[]): Address[] {
  return steps.flatMap((step) => ('addOwner' in step && step.spare !== false ? step.addOwner : []));
}

export const DEFAULT_BURST_KEYS: readonly string[] = ['hot'];

/** A fault that waits for a call of an app. */
export type Interrupt = Faults['interrupt'];

/** One step of a fault plan: a trigger, an action and an id. */
export type FaultStep = Trigger & Action & StepName & StepRanges & StepWindow;

/** Ties a fault step to a client's `withFaults`. */
export interface StepWindow {
  /**
   * If set, the step's times count from the first call of `withFaults`. It runs only while such a
   * call is in progress, and its fault ends before the call returns.
   */
  readonly during?: 'faults';
}

/** The id of a fault step, and the optional log lines that the step prints when it runs. */
export interface StepName {
  /** The step's unique id. The step's random choices are seeded from it. */
  readonly id: string;
  /** Lines to print for each node that the step takes down. */
  readonly announce?: readonly string[];
}

/** The parts of a repeating fault step that vary between repetitions. */
export interface StepRanges {
  /**
   * The `low..high` ranges of the step's numeric fields. On each repetition, these fields are set
   * to newly sampled values.
   */
  readonly ranges?: readonly FieldRange[];
}

/**
 * A fault step as it was executed, with its actual time and target nodes. Replaying these steps
 * reproduces the run's faults. Undoing a fault (`for`, `restartAfter`) is recorded as a separate
 * step.
 */
export type ResolvedFault = SingleAction &
  StepName & {
    readonly at: number;
    /**
     * The action as the scenario specified it, before a selector such as `random` was replaced with
     * actual nodes.
     */
    readonly rule: Action;
  };

const NON_ACTION_FIELDS = [
  'id',
  'announce',
  'ranges',
  'during',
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

/** Returns all the targets that a step names. */
export function targetsOf(step: object): readonly Target[] {
  const isTarget = (value: unknown): value is Target =>
    typeof value === 'object' && value !== null && Object.keys(targets).some((key) => key in value);
  return (Object.values(step) as unknown[]).flat().filter(isTarget);
}
