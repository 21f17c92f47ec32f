/**
 * A definition states what a check means, as a short and slow function of the complete event log.
 * It follows the manual and imports nothing from `src/analysis`, so it is a second source for the
 * verdict of the check's streaming tracker.
 */

import type { RunRecord } from '../../src/history/run';
import { type EventName, type EventView, hasKind } from '../../src/host/base/events';
import type { Expectation } from '../../src/scenario/model/expectation';
import type { Scenario } from '../../src/scenario/model/scenario';

export type Answer = 'pass' | 'fail' | 'unknown';
export type CheckName = Expectation['check'];
export type OptionsOf<Check extends CheckName> = Extract<Expectation, { readonly check: Check }>;

/** Everything that happened in a run. */
export interface Log {
  readonly scenario: Scenario;
  readonly run: RunRecord;
  /** All events, including messages, oldest first. */
  readonly events: readonly EventView[];
  /** The first tick that was not run. */
  readonly end: number;
  /** The scenario file. */
  readonly text: string;
}

export type Definition<Check extends CheckName> = (log: Log, options: OptionsOf<Check>) => Answer;
export type Definitions = { readonly [Check in CheckName]?: Definition<Check> };

const selections = memoized<Log, Map<string, readonly EventView[]>>(() => new Map());

export function eventsOf<K extends EventName>(log: Log, ...kinds: K[]): readonly EventView<K>[] {
  const known = selections(log);
  const name = kinds.join();
  if (!known.has(name))
    known.set(
      name,
      log.events.filter((event) => hasKind(event, kinds)),
    );
  return known.get(name) as readonly EventView<K>[];
}

/** The ticks of the run at which `network.loss` starts or ends. */
export function lossChanges({ scenario: { network, durationTicks } }: Log): number[] {
  const { probability = 0, firstTick = 0, lastTick = 0 } = network.loss ?? {};
  return [firstTick, lastTick + 1].filter((tick) => probability > 0 && tick < durationTicks);
}

export function passIf(holds: boolean): Answer {
  return holds ? 'pass' : 'fail';
}

/** Returns the worst answer. A check that examined nothing is undecided. */
export function allOf(answers: readonly (Answer | 'excused')[]): Answer {
  return (['fail', 'unknown', 'pass'] as const).find((each) => answers.includes(each)) ?? 'unknown';
}

export function memoized<K extends object, V>(compute: (key: K) => V): (key: K) => V {
  const known = new WeakMap<K, V>();
  return (key) => {
    if (!known.has(key)) known.set(key, compute(key));
    return known.get(key)!;
  };
}
