/**
 * Parses and formats quantities with units: `15s`, `1%`, `50/s`, `4KiB`. Powers of ten are applied
 * by changing the exponent in the text, because multiplication would add rounding errors.
 */

import { pluralize } from './pluralize';

/** A duration in simulated microseconds or in ticks. */
export type Time = { readonly micros: number } | { readonly ticks: number };

export interface Rate {
  readonly count: number;
  readonly per: Time;
}

/** Regular expression source for an unsigned number. It allows enough digits for any double. */
const NUMBER = '[0-9]{1,21}(?:\\.[0-9]{1,25})?(?:e[+-]?[0-9]{1,3})?';

/** A unit equals `factor * 10^shift` base units (microseconds or bytes). */
interface Unit {
  readonly factor: number;
  readonly shift: number;
}

/** The units in which durations are written, smallest first. Every release can read them. */
const WRITTEN_TIMES = ['us', 'ms', 's', 'min', 'h'];

/** `m` is left out, because it may be a misspelled `ms` as well as a minute. */
const TIMES = unitsOf({
  'us µs': { factor: 1, shift: 0 },
  'ms msec': { factor: 1, shift: 3 },
  's sec secs second seconds': { factor: 1, shift: 6 },
  'min mins minute minutes': { factor: 6, shift: 7 },
  'h hr hrs hour hours': { factor: 36, shift: 8 },
  'd day days': { factor: 864, shift: 8 },
  'w week weeks': { factor: 6048, shift: 8 },
});

/** `kb` and `mb` are left out, because they mean powers of 1,024 to Redis, and bits to others. */
const SIZES = unitsOf({
  'B byte bytes': { factor: 1, shift: 0 },
  'kB KB': { factor: 1, shift: 3 },
  MB: { factor: 1, shift: 6 },
  GB: { factor: 1, shift: 9 },
  KiB: { factor: 1024, shift: 0 },
  MiB: { factor: 1_048_576, shift: 0 },
  GiB: { factor: 1_073_741_824, shift: 0 },
});

/** Indexes units by each of their names, which spaces separate. */
function unitsOf(units: Readonly<Record<string, Unit>>): ReadonlyMap<string, Unit> {
  return new Map(
    Object.entries(units).flatMap(([names, unit]) => names.split(' ').map((name) => [name, unit])),
  );
}

const TIME_UNIT = `${[...TIMES.keys()].join('|')}|ticks?`;

/** Regular expression sources that the JSON Schema uses to validate quantities with units. */
export const PATTERNS = {
  time: `${NUMBER} ?(?:${TIME_UNIT})`,
  rate: `${NUMBER}/(?:${NUMBER})? ?(?:${TIME_UNIT})`,
  size: `${NUMBER} ?(?:${[...SIZES.keys()].join('|')})`,
  share: `${NUMBER} ?%`,
} as const;

const TIME = new RegExp(`^(${NUMBER}) ?(${TIME_UNIT})$`);
const RATE = new RegExp(`^(${NUMBER})/(${NUMBER})? ?(${TIME_UNIT})$`);
const SIZE = new RegExp(`^(${NUMBER}) ?(${[...SIZES.keys()].join('|')})$`);
const SHARE = new RegExp(`^(${NUMBER}) ?%$`);

/** Parses `15s`, `1.5ms` or `7 ticks`. Returns undefined for invalid text. */
export function parseTime(text: string): Time | undefined {
  const [, number, unit] = TIME.exec(text) ?? [];
  return number === undefined ? undefined : inUnit(number, unit!);
}

/**
 * Parses `50/s`, `1/20ms` or `3/1000 ticks`. Returns undefined if invalid or if either part is
 * zero.
 */
export function parseRate(text: string): Rate | undefined {
  const [, count, number = '1', unit] = RATE.exec(text) ?? [];
  if (count === undefined) return undefined;
  const per = inUnit(number, unit!);
  const isSome = Number(count) > 0 && ('ticks' in per ? per.ticks : per.micros) > 0;
  return isSome ? { count: Number(count), per } : undefined;
}

/** Parses a size such as `4KiB` into bytes. Returns undefined for invalid text. */
export function parseSize(text: string): number | undefined {
  const [, number, unit] = SIZE.exec(text) ?? [];
  if (number === undefined) return undefined;
  const { factor, shift } = SIZES.get(unit!)!;
  return factor * shifted(number, shift);
}

/** Parses `1.5%` as 0.015. Returns undefined for invalid text. */
export function parsePercentage(text: string): number | undefined {
  const [, number] = SHARE.exec(text) ?? [];
  return number === undefined ? undefined : shifted(number, -2);
}

/** Formats a fraction as a percentage that parses back to exactly the same number. */
export function formatPercentage(share: number): string {
  const plain = `${shifted(String(share), 2)}%`;
  if (parsePercentage(plain) === share) return plain;
  const [, whole, fraction] = /^0\.(\d\d)(\d+)$/.exec(String(share)) ?? [];
  return `${whole === undefined ? shiftedText(String(share), 2) : `${Number(whole)}.${fraction}`}%`;
}

/** Formats the mean ticks between events as a rate that parses back to exactly the same number. */
export function formatInterval(ticks: number, formatTicks: (ticks: number) => string): string {
  const countIn = (period: number) => Math.round(period / ticks);
  const period = [1000, 10_000, 60_000].find((each) => each / countIn(each) === ticks);
  if (Number.isInteger(ticks) || period === undefined) return `1/${ticks} ticks`;
  return `${countIn(period)}/${formatTicks(period).replace(/^1(?=[a-z])/, '')}`;
}

/**
 * Formats a duration for a scenario file, using the largest unit in which it is a whole number,
 * such as `1500ms`.
 */
export function formatDurationLiteral(ticks: number, tickMicros: number | undefined): string {
  const micros = ticks * (tickMicros ?? NaN);
  // Write the duration in ticks if the tick length is undefined or the microsecond count is not a
  // safe integer.
  if (!Number.isSafeInteger(micros)) return pluralize(ticks, 'tick');
  if (micros === 0) return '0s';
  const lengthOf = (name: string) => TIMES.get(name)!.factor * shifted('1', TIMES.get(name)!.shift);
  const name = WRITTEN_TIMES.findLast((each) => micros % lengthOf(each) === 0)!;
  return `${micros / lengthOf(name)}${name}`;
}

function inUnit(number: string, unit: string): Time {
  const known = TIMES.get(unit);
  if (known === undefined) return { ticks: Number(number) };
  return { micros: known.factor * shifted(number, known.shift) };
}

function shifted(number: string, places: number): number {
  return Number(shiftedText(number, places));
}

/** Multiplies a number by 10^places by changing the exponent in its text. */
function shiftedText(number: string, places: number): string {
  const [mantissa = '', exponent = '0'] = number.split('e');
  return `${mantissa}e${Number(exponent) + places}`;
}

/** Parses a boolean in the spellings of YAML 1.2's core schema. */
export function parseBoolean(text: string): boolean | undefined {
  if (['true', 'True', 'TRUE'].includes(text)) return true;
  return ['false', 'False', 'FALSE'].includes(text) ? false : undefined;
}

export const TICKS_MAX = 0x7fff_ffff;
