/** The times that a plug-in gives to ringsim. */

import { parseTime } from '../../common/quantities';

/** A number of ticks, or a time such as `'500ms'`, which is rounded up to a whole tick. */
export type PluginTime =
  number | `${number}${'' | ' '}${'us' | 'ms' | 's' | 'min' | 'h' | 'd' | 'w' | 'ticks'}`;

export const TIME_EXPECTED = "a number of ticks or a time such as '500ms'";

/** To a plug-in, a tick of the course's scenarios, which has no length, lasts 1 ms. */
export const DEFAULT_TICK_MICROS = 1000;

/** Converts a time with a unit to ticks. Returns any other value for the caller to validate. */
export function inTicks<T>(time: T, tickMicros = DEFAULT_TICK_MICROS): T | number {
  const parsed = typeof time === 'string' ? parseTime(time) : undefined;
  if (parsed === undefined) return time;
  return 'ticks' in parsed ? parsed.ticks : Math.ceil(parsed.micros / tickMicros);
}
