/** Types of the fluent API, in which each call returns a new scenario with one more fault step. */

import type { Scenario } from '../model/scenario';
import type { EventSpec } from './input-types';
import type { Duration, TargetSpec } from '../values/value-input-types';
import type { ActionSpec, EverySpec, NamingSpec, WhenSpec } from '../generated/input-types';

/**
 * Methods that return a copy of the scenario with one more fault step. Their arguments use the same
 * syntax as scenario files.
 */
export interface Steps {
  /**
   * Adds a fault step that runs once: `.at('10s').crash('n3')`.
   * @throws InputError if the scenario was built from options in ticks instead of scenario file
   * syntax. A scenario that sets only `name`, `nodes` and `ring` is accepted.
   */
  at(time: Duration, naming?: NamingSpec): HealableStep;
  /**
   * Adds a repeating step: `.every('5s', { from: '20s' }).pause({ random: 1, for: '1s' })`.
   * @throws InputError in the same cases as `at`
   */
  every(time: Duration, more?: EverySpec & NamingSpec): Step;
  /**
   * Adds a step that an event triggers: `.when('removed', { after: '1s' }).start('n3')`.
   * @throws InputError in the same cases as `at`
   */
  when(event: EventSpec, more?: WhenSpec & NamingSpec): Step;
}

/**
 * A scenario with methods that add fault steps. The methods are non-enumerable, so the scenario can
 * still be serialized and compared as plain data.
 */
export interface FluentScenario extends Scenario, Steps {}

/** A scenario whose last step is a fault that can be healed. */
export interface HealableScenario extends FluentScenario {
  /**
   * Heals the preceding fault at the given time, as an alternative to `for`.
   * @throws InputError if the time is not between the step and the end of the run, or the step has
   * `for`
   */
  heal(time: Duration): FluentScenario;
}

/**
 * One method per fault action, such as `crash`. Each takes the value that the action has in a
 * scenario file.
 */
type FaultMethods = { readonly [K in keyof ActionSpec]: (what: ActionSpec[K]) => FluentScenario };

/**
 * A fault step that has a trigger and still needs an action. Each method sets the action and
 * returns the scenario with the step added, or throws an InputError with one line per problem.
 */
export interface Step extends Omit<FaultMethods, 'partition'> {
  /**
   * Drops all messages between groups of nodes. Takes the groups, or a map with `groups` and
   * options.
   */
  partition(groups: ActionSpec['partition'] | readonly TargetSpec[]): FluentScenario;
}

/** A step with a fixed time, whose fault can be healed at a later time. */
export interface HealableStep extends Step {
  /** Partitions the network. Chain `.heal('25s')` to end the partition. */
  partition(groups: ActionSpec['partition'] | readonly TargetSpec[]): HealableScenario;
  /** Changes network links. Chain `.heal('25s')` to undo the change. */
  link(link: ActionSpec['link']): HealableScenario;
  /** Slows down the CPUs of nodes. Chain `.heal('25s')` to restore their speed. */
  slow(slow: ActionSpec['slow']): HealableScenario;
  /** Makes clients send more often. Chain `.heal('25s')` to end the surge. */
  surge(surge: ActionSpec['surge']): HealableScenario;
}

/** Adds non-enumerable methods to an object. */
export function withHiddenMethods<T extends object, M extends object>(data: T, methods: M): T & M {
  const entries = Object.entries(methods) as [string, unknown][];
  const properties = Object.fromEntries(entries.map(([name, value]) => [name, { value }]));
  return Object.defineProperties(data, properties) as T & M;
}
