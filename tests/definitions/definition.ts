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

export function eventsOf<K extends EventName>({ events }: Log, ...kinds: K[]): EventView<K>[] {
  return events.filter((event) => hasKind(event, kinds));
}

/** The ticks of the run at which `network.loss` starts or ends. */
export function lossChanges({ scenario: { network, durationTicks } }: Log): number[] {
  const { probability = 0, firstTick = 0, lastTick = 0 } = network.loss ?? {};
  return [firstTick, lastTick + 1].filter((tick) => probability > 0 && tick < durationTicks);
}
