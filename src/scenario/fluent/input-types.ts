/**
 * Input types for building scenarios in code with scenario file syntax. A test checks that they
 * have the same keys as the schema.
 */

import type { Expectation } from '../model/expectation';
import type { Duration } from '../values/value-input-types';
import type {
  ActionSpec,
  AppSpec,
  CheckWithParameters,
  CheckSpec,
  ClusterSpec,
  DiskSpec,
  EventPatternSpec,
  EverySpec,
  NamingSpec,
  NetworkSpec,
  ScheduleSpec,
  WhenSpec,
  WorkloadSpec,
} from '../generated/input-types';

/** Input type of the `partition` action. */
export type PartitionSpec = ActionSpec['partition'];
/** Input type of the `link` action. */
export type LinkSpec = ActionSpec['link'];
/** Input type of the `lose` action. */
export type LoseSpec = ActionSpec['lose'];
/** Input type of the `addOwner` and `removeOwner` actions. */
export type MoveSpec = ActionSpec['addOwner'];

/**
 * The event that triggers a fault step: an event kind such as `removed`, or a pattern that also
 * names a node, member, key or message kinds.
 */
export type EventSpec = string | EventPatternSpec;

/** Input type of a fault step's trigger. */
export type TriggerSpec =
  | { readonly at: Duration }
  | ({ readonly every: Duration } & EverySpec)
  | ({ readonly when: EventSpec } & WhenSpec);

/** An object with one of the fields of `T`. */
export type OneOf<T> = { [K in keyof T]: Readonly<Pick<T, K>> }[keyof T];

/** Input type of a fault step: a trigger, an action and an optional id. */
export type StepSpec = NamingSpec & TriggerSpec & OneOf<ActionSpec>;

/**
 * Input type of a check's deadline: the time after the last fault within which the check must pass.
 */
export type WithinSpec = CheckSpec['viewsAgree'];

/** Input type of a check: either its name alone, or a map from its name to its parameters. */
export type ExpectationSpec = Exclude<keyof CheckSpec, CheckWithParameters> | OneOf<CheckSpec>;

/**
 * Input type of a whole scenario. It has the keys of a scenario file, except that the keys of the
 * `cluster` section are at the top level.
 */
export interface ScenarioSpec extends ClusterSpec {
  /** Name shown in messages. Default: `cluster`. */
  readonly name?: string;
  /** Length of the run. Default: 60s. */
  readonly duration?: Duration;
  /** Resolution of the simulated clock. Default: 1ms. */
  readonly tick?: Duration | 'course';
  /**
   * Whether to use the defaults that give realistic latency and availability: preloaded keys, local
   * messages to self, clients in every zone that fail over in orders of their own, and refused
   * connections. An explicit key overrides its part. Default: true, except with `tick: course` or a
   * `schedule`.
   */
  readonly realistic?: boolean;
  readonly network?: NetworkSpec;
  readonly disk?: DiskSpec;
  readonly workload?: WorkloadSpec;
  /** Node.js programs to run. Their paths are relative to the working directory. */
  readonly apps?: readonly AppSpec[];
  /** Fault steps. The `at`, `every` and `when` methods append to this list. */
  readonly faults?: readonly StepSpec[];
  /** An explicit order of a plug-in's events. */
  readonly schedule?: ScheduleSpec;
  /** Checks that must pass. */
  readonly expect?: readonly ExpectationSpec[];
  /** Checks that must fail. */
  readonly expectFailure?: readonly ExpectationSpec[];
  /**
   * Bugs of `apps` that are not fixed yet. A failure whose message or source line contains one of
   * these texts is counted, and does not fail the run.
   */
  readonly knownFailures?: readonly string[];
  /** Checks that ringsim must not add, to the scenario or in a search. Those in `expect` still count. */
  readonly skipChecks?: readonly (Expectation['check'] | 'coverage')[];
}

/** Options for a scenario whose `apps` have a server or a client, and which needs no nodes. */
export interface ProgramOptions extends Partial<Omit<ScenarioSpec, 'faults'>> {
  readonly apps: readonly AppSpec[];
  /** Fault steps. They may name a program wherever a `StepSpec` names a node. */
  readonly faults?: readonly (StepSpec | Readonly<Record<string, unknown>>)[];
}
