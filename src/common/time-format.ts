/** Formats simulated times and durations for display. */

import { pluralize } from './pluralize';

/** Number of significant digits printed for a time. Rounding hides floating-point error. */
const DIGITS = 12;
/** `formatRunLength` rounds up to whole seconds when a duration is at least this many seconds. */
const ROUND_UP_FROM_SECONDS = 10;

/**
 * Formats a duration as `60 s`, `2.5 ms` or `40 us`, or as `700 ticks` if the scenario defines no
 * tick length.
 * @param tickMicros tick length in microseconds, if the scenario has one
 */
export function formatDuration(ticks: number, tickMicros: number | undefined): string {
  if (tickMicros === undefined) return pluralize(ticks, 'tick');
  const micros = ticks * tickMicros;
  if (micros >= 1_000_000) return `${rounded(micros / 1_000_000)} s`;
  return micros >= 1000 ? `${rounded(micros / 1000)} ms` : `${rounded(micros)} us`;
}

/**
 * Formats a simulation length for a message that suggests running longer. Lengths of 10 s or more
 * are rounded up to whole seconds.
 */
export function formatRunLength(ticks: number, tickMicros: number | undefined): string {
  const seconds = (ticks * (tickMicros ?? 0)) / 1_000_000;
  return seconds >= ROUND_UP_FROM_SECONDS
    ? `${Math.ceil(seconds)} s`
    : formatDuration(ticks, tickMicros);
}

/**
 * Formats a point in simulated time as `10.072 s` or `250 ms`, or as `tick 150` if the scenario
 * defines no tick length.
 */
export function formatTime(tick: number, tickMicros: number | undefined): string {
  if (tickMicros === undefined) return `tick ${tick}`;
  return tick === 0 ? '0 s' : formatDuration(tick, tickMicros);
}

function rounded(value: number): number {
  return Number(value.toPrecision(DIGITS));
}
