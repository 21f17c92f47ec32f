/** Converts the times that a test passes to the library. */

import { InputError, quoteInput } from '../../common/input-error';
import { formatDurationLiteral, parseTime } from '../../common/quantities';
import type { Duration } from './value-input-types';

/** A number of ticks, or a duration such as `'1s'` that is a multiple of the scenario's tick. */
export type TicksOrDuration = number | Duration;

/**
 * Converts a duration to ticks. Returns any other value unchanged, for the caller to validate.
 * @throws InputError if the duration is malformed or is not a whole number of ticks
 */
export function ticksOf<T>(
  place: string,
  time: T,
  tickMicros: number | undefined,
): Exclude<T, string> | number {
  if (typeof time !== 'string') return time as Exclude<T, string>;
  const reject = (problem: string) => new InputError(place, `${quoteInput(time)} ${problem}`);
  const parsed = parseTime(time);
  if (parsed === undefined) throw reject("is not a duration such as '250ms' or '1.5s'");
  if ('ticks' in parsed) return parsed.ticks;
  if (tickMicros === undefined)
    throw reject("needs a tick length, which the course's scenarios lack; pass a number of ticks");
  if (parsed.micros % tickMicros === 0) return parsed.micros / tickMicros;
  throw reject(`must be a multiple of the tick length, ${formatDurationLiteral(1, tickMicros)}`);
}
