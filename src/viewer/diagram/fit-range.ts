/** Chooses the time range that the diagram shows for a failed check. */

import { indexAfter } from '../data/event-columns';

/** The time range that the diagrams show, in ticks. */
export interface TimeRange {
  readonly middle: number;
  readonly length: number;
}

/** Margin added on each side of the time range, as a fraction of its length. */
const MARGIN = 0.1;
/**
 * A time range that is too large for the diagram is repeatedly multiplied by this factor until it
 * fits.
 */
const SHRINK = 0.8;
const MIN_SPAN_TICKS = 1;

/**
 * Returns a time range that covers `from` to `to`. If the range has more ticks or events than
 * `limits` allows, its start is moved later, so that `to` stays visible.
 * @param at the time of every event
 */
export function fitRange(
  at: Float64Array,
  [from, to]: readonly [from: number, to: number],
  limits: { readonly ticks: number; readonly events: number },
): TimeRange {
  for (let span = to - from; ; span *= SHRINK) {
    const middle = to - span / 2;
    const length = span * (1 + 2 * MARGIN);
    const events = indexAfter(at, middle + length / 2) - indexAfter(at, middle - length / 2);
    const fits = length <= limits.ticks && events <= limits.events;
    if (fits || span < MIN_SPAN_TICKS) return { middle, length };
  }
}
