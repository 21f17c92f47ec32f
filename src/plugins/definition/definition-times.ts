/** Reads the times that a definition states. */

import { InputError } from '../../common/input-error';
import { whole } from '../../common/validators';
import type { AdaptedPlugin } from '../running/adapted-plugin';
import { describe } from '../running/field-types';
import { inTicks, TIME_EXPECTED } from '../running/plugin-time';
import { callMember, type Members, rejecter } from './plugin-definition';

/** The two spellings of each time, which mean the same. */
const SPELLINGS = {
  settle: ['settleTime', 'settleTicks'],
  notice: ['noticeTime', 'noticeTicks'],
  clockStep: ['maxClockStep', 'maxClockStepTicks'],
  diskDelay: ['maxDiskDelay', 'maxDiskDelayTicks'],
} as const;
export const TIME_KEYS = Object.values(SPELLINGS).flat();

const NOTICE_TICKS = 1000;
/** A day of milliseconds. Runs are lengthened by multiples of a bound, which must fit in a time. */
const BOUND_TICKS_MAX = 86_400_000;

type Time = AdaptedPlugin['settleTicks'];

/** @throws InputError if a time is invalid, or is missing although `eventually` needs it */
export function timesOf(given: Members, origin: string) {
  const keyOf = (time: keyof typeof SPELLINGS) => {
    const [key, second] = SPELLINGS[time].filter((each) => given[each] !== undefined);
    if (second !== undefined) rejecter(origin)(second, `means the same as ${key!}; remove one`);
    return key;
  };
  const [settle, notice] = [keyOf('settle'), keyOf('notice')].map(
    (key) => key && timeOf(given, origin, key),
  );
  if (given['eventually'] !== undefined && settle === undefined)
    rejecter(origin)(
      'settleTime',
      'is required with `eventually`, as the time that recovery may take',
    );
  const [clockStep, diskDelay] = [keyOf('clockStep'), keyOf('diskDelay')].map(
    (key) => key && boundOf(given, origin, key),
  );
  return {
    settleTicks: settle ?? (() => 0),
    noticeTicks: notice ?? settle ?? (() => NOTICE_TICKS),
    bounds: (tickMicros?: number) => ({
      clockStepTicks: clockStep?.(tickMicros),
      diskDelayTicks: diskDelay?.(tickMicros),
    }),
  };
}

function boundOf(given: Members, origin: string, key: string) {
  const bound = (tickMicros?: number) => {
    const ticks = inTicks(given[key], tickMicros);
    if (typeof ticks !== 'number') throw invalidTime(origin, key, ticks);
    whole(1, BOUND_TICKS_MAX)(ticks, `${origin}: ${key}`);
    return ticks;
  };
  // Reports an invalid bound now, instead of in the first search.
  bound();
  return bound;
}

/** Wraps a member that is a time, or a function that computes one. */
function timeOf(given: Members, origin: string, key: string): Time {
  const member = given[key];
  const isComputed = typeof member === 'function';
  const resolve: Time = (options, nodes, tickMicros) => {
    const time = isComputed ? callMember(given, origin, key, options, nodes) : member;
    const ticks = inTicks(time, tickMicros);
    if (Number.isSafeInteger(ticks) && Number(ticks) >= 0) return Number(ticks);
    throw invalidTime(origin, key, time);
  };
  if (!isComputed) resolve({}, 0);
  return resolve;
}

function invalidTime(origin: string, key: string, time: unknown): InputError {
  return new InputError(`${origin}: ${key}`, `expected ${TIME_EXPECTED}, not ${describe(time)}`);
}

/** Wraps a member that computes a time, which is 0 if the definition lacks that member. */
export function ticksOf(given: unknown, origin: string, key: string) {
  return (options: object, nodes: number): number => {
    const ticks: unknown = callMember(given, origin, key, options, nodes) ?? 0;
    if (Number.isSafeInteger(ticks) && Number(ticks) >= 0) return Number(ticks);
    const allowed = 'expected a non-negative integer number of ticks';
    throw new InputError(`${origin}: ${key}`, `returned ${String(ticks)}: ${allowed}`);
  };
}
