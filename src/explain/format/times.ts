/**
 * Formats simulated time for explanations. Uses seconds if the scenario defines a tick duration,
 * and ticks otherwise.
 */

import type { RunRecord } from '../../history/run';
import { formatTime, formatDuration } from '../../common/time-format';
import type { PassResult } from '../../run/task';

export interface TickLength {
  /**
   * Microseconds per tick. Undefined for `.conf` scenarios, which do not define a tick duration.
   */
  readonly tickMicros?: number | undefined;
}

export type IdStyle = Pick<PassResult, 'omitsIds'>;
export type Innocence = Pick<PassResult, 'innocent'>;

/** Formats IDs to follow what they identify: ` (event 236)`. */
export function idSuffix(ids: string, { omitsIds }: IdStyle): string {
  return omitsIds === true ? '' : ` (${ids})`;
}

/** The fault steps and the tick length of a run, which are needed to describe its events. */
export interface TimedPlan
  extends TickLength, IdStyle, Innocence, Pick<RunRecord['plan'], 'faults'> {
  /** Tells the initial owners of the ring, on which ring events are based. */
  readonly scenario?: RunRecord['scenario'] | undefined;
}

export function timedPlanOf({ plan, scenario }: Pick<RunRecord, 'plan' | 'scenario'>): TimedPlan {
  return { faults: plan.faults, tickMicros: scenario.tickMicros, scenario };
}

/** The id and tick of an event. */
export interface Moment {
  readonly id: number;
  readonly time: number;
}

/** Formats a point in time: `10.072 s` or `tick 150`. */
export function timeOf(tick: number, { tickMicros }: TickLength): string {
  return formatTime(tick, tickMicros);
}

/** Formats the time and id of an event: `10.072 s (event 236)`. */
export function eventTimeOf({ time, id }: Moment, style: TickLength & IdStyle): string {
  return timeOf(time, style) + idSuffix(`event ${id}`, style);
}

/** Formats a duration: `300 ms` or `20 ticks`. */
export function durationOf(ticks: number, { tickMicros }: TickLength): string {
  return formatDuration(ticks, tickMicros);
}
