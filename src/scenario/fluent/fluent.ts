/** Types of the fluent API, in which each call returns a new scenario with one more fault step. */

import type { Scenario } from '../model/scenario';
import type { EventWords } from './input-types';
import type { Duration, TargetWords } from '../parts/value-input-types';
import type { ActionWords, EveryWords, NamingWords, WhenWords } from '../generated/input-types';

/**
 * Methods that add a fault step, using scenario file syntax. The original scenario is unchanged.
 */
export interface Steps {
  /**
   * Adds a step that runs once: `.at('10s').crash('n3')`.
   * @throws InputError if the scenario was built from tick-based options, unless it uses only
   * `name`, `nodes` and `ring`
   */
  at(time: Duration, naming?: NamingWords): HealableStep;
  /**
   * Adds a repeating step: `.every('5s', { from: '20s' }).pause({ random: 1, for: '1s' })`.
   * @throws InputError in the same cases as `at`
   */
  every(time: Duration, more?: EveryWords & NamingWords): Step;
  /**
   * Adds a step that an event triggers: `.when('removed', { after: '1s' }).start('n3')`.
   * @throws InputError in the same cases as `at`
   */
  when(event: EventWords, more?: WhenWords & NamingWords): Step;
}

/**
 * A scenario with methods that add steps. The methods are non-enumerable, so it remains plain data.
 */
export interface FluentScenario extends Scenario, Steps {}

/** A scenario whose last step is a partition or link change that can be healed. */
export interface HealableScenario extends FluentScenario {
  /**
   * Heals the preceding partition or link change at the given time, as an alternative to `for`.
   * @throws InputError if the time is not between the step and the end of the run, or the step has
   * `for`
   */
  heal(time: Duration): FluentScenario;
}

/** One method per fault action, taking the same value as that key in a scenario file. */
type FaultMethods = { readonly [K in keyof ActionWords]: (what: ActionWords[K]) => FluentScenario };

/**
 * Selects the action of a step. Each method returns the extended scenario, or throws an InputError
 * with one line per problem.
 */
export interface Step extends Omit<FaultMethods, 'partition'> {
  /**
   * Drops all messages between groups of nodes. Takes the groups, or a map with `groups` and
   * options.
   */
  partition(groups: ActionWords['partition'] | readonly TargetWords[]): FluentScenario;
}

/** A step with a fixed time, whose partition or link change can be healed at a later time. */
export interface HealableStep extends Step {
  /** Partitions the network. Chain `.heal('25s')` to end the partition. */
  partition(groups: ActionWords['partition'] | readonly TargetWords[]): HealableScenario;
  /** Changes network links. Chain `.heal('25s')` to undo the change. */
  link(link: ActionWords['link']): HealableScenario;
}

/** Adds non-enumerable methods to an object. */
export function withHiddenMethods<T extends object, M extends object>(data: T, methods: M): T & M {
  const entries = Object.entries(methods) as [string, unknown][];
  const properties = Object.fromEntries(entries.map(([name, value]) => [name, { value }]));
  return Object.defineProperties(data, properties) as T & M;
}
