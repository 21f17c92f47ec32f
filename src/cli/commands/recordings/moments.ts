/** Converts between the ticks of a recorded history and the times that users read in logs. */

import { InputError, quoteInput } from '../../../common/input-error';
import type { ClusterHistory } from '../../../recording/merge/cluster-history';
import { parseTime } from '../../../common/quantities';
import { notRecordedError } from './arguments';

const TIME_OF_DAY = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d(?:\.\d+)?))?$/;
const DATE_AND_TIME = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d/;
/** How far a time may lie outside the history, because people remember times only roughly. */
const TOLERANCE_TICKS = 60_000;

export const MOMENT_FORMS =
  'a time of day such as 14:03:27.5, an ISO 8601 time, or an offset such as 90s';

/** Formats a tick as a local date and time: `2025-03-01 14:03:27.512`. */
export function formatWallTime({ startMicros }: ClusterHistory, tick: number): string {
  const date = new Date(startMicros / 1000 + tick);
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  return local.toISOString().slice(0, -1).replace('T', ' ');
}

/**
 * Parses a flag's value into a tick of the history.
 * @throws InputError if the text is not a time, or the time is far outside the history
 */
export function parseMoment(flag: string, text: string, history: ClusterHistory): number {
  const ticks = candidatesOf(text, history.startMicros / 1000);
  if (ticks.length === 0)
    throw new InputError(flag, `must be ${MOMENT_FORMS}, got ${quoteInput(text)}`);
  const last = history.scenario.durationTicks - 1;
  const tick = ticks.find((each) => each >= -TOLERANCE_TICKS && each <= last + TOLERANCE_TICKS);
  if (tick !== undefined) return Math.min(last, Math.max(0, Math.round(tick)));
  const span = `${formatWallTime(history, 0)} to ${formatWallTime(history, last)}`;
  throw notRecordedError(
    flag,
    `${text} is outside the recordings, which last from ${span}`,
    history,
  );
}

/** A time of day may refer to the day on which the history starts, or to the next. */
function candidatesOf(text: string, start: number): number[] {
  const offset = parseTime(text);
  if (offset !== undefined) return ['micros' in offset ? offset.micros / 1000 : offset.ticks];
  if (DATE_AND_TIME.test(text)) return [Date.parse(text) - start].filter(Number.isFinite);
  const [, hours, minutes, seconds = '0'] = TIME_OF_DAY.exec(text) ?? [];
  if (hours === undefined) return [];
  return [0, 1].map((days) => {
    const date = new Date(start);
    date.setDate(date.getDate() + days);
    return date.setHours(Number(hours), Number(minutes), 0, 0) + Number(seconds) * 1000 - start;
  });
}
