/** Chooses the time range that the diagram shows for a failed check. */

import { indexAfter } from '../data/event-columns';

/** The time range that the diagrams show, in ticks. */
export interface TimeRange {
  readonly middle: number;
  readonly length: number;
}

/** Margin on each side, as a fraction of the time between the cause and the failure. */
const MARGIN = 0.1;
/** Factor by which a range that exceeds a limit is shortened in each step. */
const SHRINK = 0.8;
const MIN_SPAN_TICKS = 1;

/**
 * Returns a range that covers `from` to `to`. If that exceeds a limit of the diagram, the start is
 * cut off, so that `to` stays visible.
 * @param at the time of every event
 */
export function fitRange(
  at: Float64Array,
  [from, to]: readonly [from: number, to: number],
  limits: { readonly ticks: number; readonly events: number },
): TimeRange {
  for (let span = to - from; ; span *= SHRINK) {
    const [middle, length] = [to - span / 2, span * (1 + 2 * MARGIN)];
    const events = indexAfter(at, middle + length / 2) - indexAfter(at, middle - length / 2);
    const fits = length <= limits.ticks && events <= limits.events;
    if (fits || span < MIN_SPAN_TICKS) return { middle, length };
  }
}
