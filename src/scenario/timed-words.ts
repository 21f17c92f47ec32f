/**
 * The words of scenario files as types, for scenarios that are built in code. `yaml/schema.ts` says
 * which of them are allowed; a test holds that these types are the same.
 */

import type { Duration } from './value-words';
import type {
  ActionWords,
  CheckWithWords,
  CheckWords,
  ClusterWords,
  DiskWords,
  EventPatternWords,
  EveryWords,
  NamingWords,
  NetworkWords,
  WhenWords,
  WorkloadWords,
} from './words';

/** What `partition` takes. */
export type PartitionWords = ActionWords['partition'];
/** What `link` takes. */
export type LinkWords = ActionWords['link'];
/** What `lose` takes. */
export type LoseWords = ActionWords['lose'];
/** What `addOwner` and `removeOwner` take. */
export type MoveWords = ActionWords['addOwner'];

/** An event, by its kind or more closely. */
export type EventWords = string | EventPatternWords;

/** When a step happens. */
export type TriggerWords =
  | { readonly at: Duration }
  | ({ readonly every: Duration } & EveryWords)
  | ({ readonly when: EventWords } & WhenWords);

/** Exactly one of the fields. */
export type OneOf<T> = { [K in keyof T]: Readonly<Pick<T, K>> }[keyof T];

/** A step of the plan: a trigger, an action and, where it is to be called something, a name. */
export type StepWords = NamingWords & TriggerWords & OneOf<ActionWords>;

/** How long after the last fault a check is to hold. */
export type WithinWords = CheckWords['viewsAgree'];

/** A check: its name or, where it takes something, with that. */
export type ExpectationWords = Exclude<keyof CheckWords, CheckWithWords> | OneOf<CheckWords>;

/** The words of a scenario file, with what a file has under `cluster` beside the others. */
export interface ScenarioWords extends ClusterWords {
  /** Shown in messages; `cluster` unless given. */
  readonly name?: string;
  /** How long the run is; 60s unless given. */
  readonly duration?: Duration;
  /** The step of the simulated clock; 1ms unless given. */
  readonly tick?: Duration | 'course';
  readonly network?: NetworkWords;
  readonly disk?: DiskWords;
  readonly workload?: WorkloadWords;
  /** What goes wrong, step by step; `at`, `every` and `when` add to it. */
  readonly faults?: readonly StepWords[];
  /** Checks that are to hold. */
  readonly expect?: readonly ExpectationWords[];
  /** Checks that are to fail. */
  readonly expectFailure?: readonly ExpectationWords[];
}

/** Words that options in ticks do not have: by one of them options are known to be in words. */
export type TimedMark = 'duration' | 'tick' | 'replication' | 'order' | 'preset';
export const MARKS: readonly TimedMark[] = ['duration', 'tick', 'replication', 'order', 'preset'];

/**
 * What `cluster` takes in the words of scenario files: `duration`, `tick`, `replication`, `order` or `preset`, by
 * one of which it knows them, and any of the others.
 */
export type TimedOptions = ScenarioWords &
  { [K in TimedMark]: Required<Pick<ScenarioWords, K>> }[TimedMark];

/** What is said in words in the place of an option in ticks. */
export const INSTEAD: ReadonlyMap<string, string> = new Map([
  ['durationTicks', "duration: '60s'"],
  ['tickMicros', "tick: '1ms'"],
  ['store', 'replication: {}'],
  ['nodeOrder', 'order'],
]);
