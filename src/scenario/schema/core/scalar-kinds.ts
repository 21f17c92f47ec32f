/** The scalar value kinds of scenario files: durations, rates, sizes, nodes and so on. */

import { type Address, nodeName, parseAddress } from '../../../host/base/address';
import { truncateInput } from '../../../common/input-error';
import { nearestWord } from '../../../common/nearest-word';
import type { Leaf, Path } from './tree';
import {
  formatDurationLiteral,
  formatPercentage,
  parseBoolean,
  parsePercentage,
  parseRate,
  parseSize,
  parseTime,
  PATTERNS,
  type Rate,
  TICKS_MAX,
  type Time,
  formatInterval,
} from '../../../common/quantities';
import type { BuildContext } from './build-context';
import type { Located, Ranged } from './value-resolver';
import type { KeyOptions, TickFormatter, ValueKind, ScalarForm } from './value-kind';
import { scalarKind } from './scalar';

interface Limits extends KeyOptions {
  readonly min?: number;
  readonly max?: number;
}

interface TimeLimits extends Limits {
  /**
   * Default value, in ticks, for scenarios that set `tick: course`. Those scenarios have no tick
   * length, so a default such as `5s` cannot be converted to ticks.
   */
  readonly inCourse?: number;
}

/** Parses a YAML scalar as a single value or as a range `low..high`. */
function parseRange<T>(
  found: Leaf,
  limits: { readonly min: number; readonly max: number },
  read: (text: string) => T | undefined,
): Ranged<T> | undefined {
  const { path } = found;
  const text = found();
  const [, first = text, last = first] = /^(.+?) ?\.\. ?(.+)$/.exec(text) ?? [];
  const low = read(first);
  const high = read(last);
  return low === undefined || high === undefined ? undefined : { path, text, low, high, ...limits };
}

/**
 * Returns a function that creates the placeholder for an invalid range. Callers pass NaN for both
 * ends, so that the placeholder causes no further errors.
 */
function placeholderRange<T>(of: T): (path: Path) => Ranged<T> {
  return (path) => ({ path, text: '', low: of, high: of, min: 0, max: TICKS_MAX });
}

const placeholderTime = placeholderRange<Time>({ ticks: NaN });
const placeholderNumber = placeholderRange(NaN);
const placeholderRate = placeholderRange<Rate>({ count: NaN, per: { ticks: NaN } });

function placeholderNode(path: Path): Located<Address> {
  return { path, value: NaN };
}

function orRange(pattern: string): string {
  return `^${pattern}(?: ?\\.\\. ?${pattern})?$`;
}

const RANGE_HINT = 'or a range such as';

const SIGNED_TIMES = new RegExp(orRange(`-?${PATTERNS.time}`));

/** Returns the parsing rules and limits that all duration types share. */
function time({ min = 1, max = TICKS_MAX, inCourse, ...about }: TimeLimits) {
  return {
    unit: 'time',
    allowed: `a duration such as 15s or 2.5ms, ${RANGE_HINT} 5s..10s`,
    range: min === 0 ? '0 or more' : `at least ${min} tick`,
    json: { type: 'string', pattern: orRange(PATTERNS.time) },
    read: (found: Leaf) => parseRange(found, { min, max }, parseTime),
    unknown: placeholderTime,
    rule: (text: string) => {
      if (/^[0-9.]+$/.test(text)) return `add a unit, such as ${truncateInput(text)}s`;
      if (/^[0-9.]+ ?m$/.test(text)) return 'write min for minutes, or ms for milliseconds';
      // Text that looks like a signed duration but failed to parse must be negative.
      if (!SIGNED_TIMES.test(text)) return undefined;
      return min === 0 ? 'must not be negative' : 'must be positive';
    },
    byDefault: ({ values }: BuildContext, path: Path) => {
      if (about.default === undefined) return undefined;
      if (values.tickMicros === undefined && inCourse !== undefined) return inCourse;
      return values.defaultTicks(path, String(about.default));
    },
    type: 'Duration',
    write: (ticks: number, inWords: TickFormatter) => inWords(ticks),
  };
}

/**
 * Returns the TypeScript source of a validator for integers from `min` to `max`, for use in
 * generated code.
 */
function integerValidatorSource(min: number, max: number): string {
  if (max < TICKS_MAX) return `whole(${min}, ${max})`;
  return min === 0 ? 'natural' : `whole(${min})`;
}

/** Declares a duration that must be a whole number of ticks. */
export function duration(description: string, about: TimeLimits = {}) {
  return scalarKind<Ranged<Time>, number>(description, about, {
    ...time(about),
    build: (range, { values }) => values.ticks(range),
    shape: integerValidatorSource(about.min ?? 1, about.max ?? TICKS_MAX),
  });
}

/** Declares a mean duration, which may be a fractional number of ticks. */
export function mean(description: string, about: TimeLimits = {}) {
  return scalarKind<Ranged<Time>, number>(description, about, {
    ...time(about),
    build: (range, { values }) => values.mean(range),
    shape: 'number',
  });
}

/** Declares a point in time, no later than the last tick of the run. */
export function moment(description: string, about: TimeLimits = {}) {
  return scalarKind<Ranged<Time>, number>(description, about, {
    ...time({ min: 0, ...about }),
    build: (range, { values, durationTicks }) => values.ticks(range, durationTicks - 1),
    shape: 'natural',
  });
}

/** Declares an end time that defaults to the last tick of the run. */
export function end(description: string, about: KeyOptions = {}) {
  const options: KeyOptions = { ...about, builderDefault: 'the end' };
  return {
    ...moment(description, options),
    byDefault: ({ durationTicks }: BuildContext) => durationTicks - 1,
  };
}

/** Declares a duration that may be negative. */
export function shift(description: string, about: KeyOptions = {}) {
  return scalarKind<Ranged<Time>, number>(description, about, {
    unit: 'time',
    allowed: 'a duration such as 3s or -3s',
    range: 'may be negative',
    json: { type: 'string', pattern: `^-?${PATTERNS.time}$` },
    read: (found) =>
      parseRange(found, { min: -TICKS_MAX, max: TICKS_MAX }, (text) => {
        const time = parseTime(text.replace(/^-/, ''));
        if (time === undefined || !text.startsWith('-')) return time;
        return 'ticks' in time ? { ticks: -time.ticks } : { micros: -time.micros };
      }),
    unknown: placeholderTime,
    build: (range, { values }) => values.ticks(range),
    write: (ticks, inWords) => `${ticks < 0 ? '-' : ''}${inWords(Math.abs(ticks))}`,
    type: 'Duration',
    shape: integerValidatorSource(-TICKS_MAX, TICKS_MAX),
  });
}

/** Declares a rate such as `50/s`, which is stored as a count per 1,000 ticks. */
export function rate(description: string, about: KeyOptions = {}) {
  return scalarKind<Ranged<Rate>, number>(description, about, {
    unit: 'rate',
    range: 'positive',
    allowed: `a rate such as 50/s or 1/20ms, ${RANGE_HINT} 10/s..50/s`,
    json: { type: 'string', pattern: orRange(PATTERNS.rate) },
    read: (found) => parseRange(found, { min: 0, max: TICKS_MAX }, parseRate),
    unknown: placeholderRate,
    build: (range, { values }) => values.perThousand(range),
    write: (count) => `${count}/1000 ticks`,
    type: 'Rate',
    shape: 'number',
  });
}

/** Declares a rate such as `50/s`, which is stored as the mean number of ticks between events. */
export function interval(
  description: string,
  about: KeyOptions = {},
): ValueKind<Ranged<Rate>, number> {
  return {
    ...rate(description, about),
    build: (range, { values }) => values.interval(range),
    write: formatInterval,
  };
}

export function decimal(description: string, about: Limits = {}) {
  const { min = 0, max = TICKS_MAX } = about;
  const pattern = '[0-9]{1,15}(?:\\.[0-9]{1,17})?';
  const read = (text: string) => {
    return new RegExp(`^${pattern}$`).test(text) ? within(Number(text), { min, max }) : undefined;
  };
  return scalarKind<Ranged<number>, number>(description, about, {
    range: `${min} to ${max}`,
    allowed: `a number from ${min} to ${max}, ${RANGE_HINT} ${min}..${max}`,
    json: { type: ['number', 'string'], minimum: min, maximum: max, pattern: orRange(pattern) },
    read: (found) => parseRange(found, { min, max }, read),
    unknown: placeholderNumber,
    build: (range, { values }) => values.decimal(range),
    write: (number) => number,
    type: 'Count',
    shape: `between(${min}, ${max})`,
  });
}

/** Declares a percentage, which is stored as a fraction from 0 to 1. */
export function share(description: string, about: KeyOptions = {}) {
  return scalarKind<Ranged<number>, number>(description, about, {
    unit: '%',
    range: '0% to 100%',
    allowed: `a percentage from 0% to 100%, ${RANGE_HINT} 1%..5%`,
    json: { type: 'string', pattern: orRange(PATTERNS.share) },
    read: (found) =>
      parseRange(found, { min: 0, max: 1 }, (text) =>
        within(parsePercentage(text), { min: 0, max: 1 }),
      ),
    unknown: placeholderNumber,
    build: (range, { values }) => values.share(range),
    write: formatPercentage,
    type: 'Percentage',
    shape: 'between(0, 1)',
  });
}

export function count(description: string, about: Limits = {}) {
  const { min = 0, max = TICKS_MAX } = about;
  const pattern = '-?[0-9]{1,15}';
  return scalarKind<Ranged<number>, number>(description, about, {
    range: `${min} to ${max}`,
    allowed: `an integer from ${min} to ${max}, ${RANGE_HINT} ${min}..${max}`,
    json: { type: ['integer', 'string'], minimum: min, maximum: max, pattern: orRange(pattern) },
    read: (found) =>
      parseRange(found, { min, max }, (text) => {
        return /^-?[0-9]{1,15}$/.test(text) ? within(Number(text), { min, max }) : undefined;
      }),
    unknown: placeholderNumber,
    build: (range, { values }) => values.count(range),
    write: (number) => number,
    type: 'Count',
    shape: integerValidatorSource(min, max),
  });
}

/** Declares a signed integer in parts per million (`ppm`). */
export function partsPerMillion(
  description: string,
  about: KeyOptions & { readonly most: number },
) {
  const limits = { min: -about.most, max: about.most };
  return scalarKind<Ranged<number>, number>(description, about, {
    unit: 'ppm',
    range: `${limits.min} to ${limits.max}`,
    allowed: `an integer from ${limits.min}ppm to ${limits.max}ppm, ${RANGE_HINT} ${limits.min}ppm..${limits.max}ppm`,
    json: { type: 'string', pattern: orRange('-?[0-9]{1,15}ppm') },
    read: (found) =>
      parseRange(found, limits, (text) => {
        const [, digits] = /^(-?[0-9]{1,15})ppm$/.exec(text) ?? [];
        return digits === undefined ? undefined : within(Number(digits), limits);
      }),
    unknown: placeholderNumber,
    build: (range, { values }) => values.count(range),
    write: (number) => `${number}ppm`,
    type: '`${number}ppm` | RangeText',
    shape: integerValidatorSource(limits.min, limits.max),
  });
}

/** Declares a size such as `4KiB`, which is stored in bytes. */
export function size(description: string, about: Limits = {}) {
  const { min = 1, max = TICKS_MAX } = about;
  return scalarKind<Ranged<number>, number>(description, about, {
    unit: 'size',
    range: `${min}B to ${max}B`,
    allowed: `a size such as 1400B or 4KiB, from ${min}B to ${max}B, ${RANGE_HINT} 1kB..4kB`,
    json: { type: 'string', pattern: orRange(PATTERNS.size) },
    read: (found) =>
      parseRange(found, { min, max }, (text) => {
        const bytes = within(parseSize(text), { min, max });
        return Number.isInteger(bytes) ? bytes : undefined;
      }),
    unknown: placeholderNumber,
    build: (range, { values }) => values.count(range),
    write: (bytes) => `${bytes}B`,
    type: 'Size',
    shape: integerValidatorSource(min, max),
  });
}

function within(
  value: number | undefined,
  { min, max }: { readonly min: number; readonly max: number },
): number | undefined {
  return value !== undefined && value >= min && value <= max ? value : undefined;
}

/**
 * Declares a string that is read verbatim: `007`, `1e3` and `yes` are not converted to numbers or
 * booleans.
 */
export function text(description: string, about: KeyOptions = {}) {
  return scalarKind<string, string>(description, about, {
    allowed: 'a string',
    json: { type: ['string', 'number', 'boolean'] },
    read: (found) => found(),
    unknown: () => '',
    ...identityConversions,
    type: 'string',
    shape: 'text',
  });
}

/** Conversions for values that are the same in a file and in a `Scenario`. */
const identityConversions = { build: <T>(found: T) => found, write: <T>(built: T) => built };

/** Ignores letter case, unless it tells two of the words apart. */
function findWord<W extends string>(words: readonly W[], text: string): W | undefined {
  const lower = text.toLowerCase();
  return words.find((each) => each === text) ?? words.find((each) => each.toLowerCase() === lower);
}

export function word<const W extends string>(
  description: string,
  words: readonly W[],
  about: KeyOptions = {},
) {
  const quoted = words.map((each) => `'${each}'`);
  return scalarKind<W, W>(description, about, {
    json: { enum: words },
    allowed: words.length === 1 ? `the value ${words[0]!}` : `one of ${words.join(', ')}`,
    read: (found) => findWord(words, found()),
    unknown: () => words[0]!,
    hint: (given) => nearestWord(given, words),
    ...identityConversions,
    type: quoted.join(' | '),
    shape: `oneOf(${quoted.join(', ')})`,
  });
}

/** Declares a value that is either a positive integer or one of the given keywords. */
export function countOr<const W extends string>(
  description: string,
  words: readonly W[],
  about: KeyOptions & { readonly max: number },
) {
  const limits = { min: 1, max: about.max };
  const digits = '[0-9]{1,15}';
  const readCount = (text: string) =>
    new RegExp(`^${digits}$`).test(text) ? within(Number(text), limits) : undefined;
  return scalarKind<Ranged<number> | W, number | W>(description, about, {
    allowed: `${words.join(', ')}, an integer from 1 to ${about.max}, ${RANGE_HINT} 1..3`,
    json: {
      type: ['integer', 'string'],
      minimum: 1,
      maximum: about.max,
      pattern: `^(?:${words.join('|')})$|${orRange(digits)}`,
    },
    read: (found) => findWord(words, found()) ?? parseRange(found, limits, readCount),
    unknown: placeholderNumber,
    hint: (given) => nearestWord(given, words),
    build: (found, { values }) => (typeof found === 'string' ? found : values.count(found)),
    write: (value) => value,
    type: ['Count', ...words.map((each) => `'${each}'`)].join(' | '),
    shape: 'natural',
  });
}

/** Declares a boolean. Unless `about` is given, its documented default is `false`. */
export function flag(description: string, about: KeyOptions = { implicitDefault: false }) {
  return scalarKind<boolean, boolean>(description, about, {
    allowed: 'true or false',
    json: { type: 'boolean' },
    read: (found) => parseBoolean(found()),
    unknown: () => false,
    ...identityConversions,
    type: 'boolean',
    shape: 'flag',
  });
}

/** Declares a switch that is written as `on` or `off`. `cluster()` converts it to a boolean. */
export function onOff(description: string, about: KeyOptions = {}): ValueKind<'on' | 'off'> {
  const { form, ...plain } = word(description, ['on', 'off'], about);
  const write = (built: unknown) => (built === true ? 'on' : 'off');
  return { ...plain, write, form: { ...(form as ScalarForm), shape: 'flag' } };
}

function readAddress(found: Leaf): Located<Address> | undefined {
  const value = parseAddress(found());
  const { path } = found;
  if (value !== undefined) return { path, value };
  return found.mayNameHost && { path, value: NaN, hostName: found() };
}

export function writeAddress(address: Address, { nameOf = nodeName }: TickFormatter): string {
  return nameOf(address);
}

/** The parsing and formatting rules that node and client addresses share. */
const addressKind = {
  unit: 'node',
  allowed: 'a node such as n3',
  range: 'n1 to the last node',
  json: {
    type: 'string',
    pattern: '^([a-z][a-z0-9.-]*|[0-9]+:0|[0-9]+\\.[0-9]+\\.[0-9]+\\.[0-9]+:0)$',
  },
  read: readAddress,
  unknown: placeholderNode,
  write: writeAddress,
  type: 'NodeSpec',
  shape: 'address',
};

/** Declares a node address, written as `n3`, `3:0` or `3.0.0.0:0`. */
export function node(description: string, about: KeyOptions = {}) {
  return scalarKind<Located<Address>, Address>(description, about, {
    ...addressKind,
    build: (found, { values, nodes }) => values.node(found, nodes),
  });
}

/** Declares the address of a node or a client. */
export function host(description: string, about: KeyOptions = {}) {
  return scalarKind<Located<Address>, Address>(description, about, {
    ...addressKind,
    build: (found, setting) => setting.values.host(found, setting),
  });
}

/** Declares a value that is either a node address or one of the given keywords. */
export function nodeOr<const W extends string>(
  description: string,
  words: readonly W[],
  about: KeyOptions = {},
) {
  return scalarKind<Located<Address | W>, Address | W>(description, about, {
    allowed: `a node such as n3, or ${words.join(' or ')}`,
    json: { type: 'string' },
    read: (found) => {
      const value = findWord(words, found());
      return value === undefined ? readAddress(found) : { path: found.path, value };
    },
    unknown: placeholderNode,
    hint: (given) => nearestWord(given, words),
    build: (found, { values, nodes }) =>
      found.hostName === undefined ? found.value : values.node(found as Located<Address>, nodes),
    write: (value) => (typeof value === 'number' ? nodeName(value) : value),
    type: ['NodeSpec', ...words.map((each) => `'${each}'`)].join(' | '),
    shape: 'natural',
  });
}

/**
 * Declares a string that refers to something else, such as the id of a fault step. The parsed value
 * records its path in the file, so that an unknown reference can be reported there.
 */
export function locatedText(description: string, about: KeyOptions = {}) {
  return scalarKind<Located<string>, string>(description, about, {
    allowed: 'a string',
    json: { type: ['string', 'number', 'boolean'] },
    read: (found) => ({ path: found.path, value: found() }),
    unknown: (path) => ({ path, value: '' }),
    build: ({ value }) => value,
    write: (value) => value,
    type: 'string',
    shape: 'text',
  });
}

/** Declares the tick length. It is stored in microseconds, or as undefined for `tick: course`. */
export function tickLength(description: string, about: KeyOptions = {}) {
  return scalarKind<{ readonly micros: number | undefined }, number | undefined>(
    description,
    about,
    {
      unit: 'time',
      range: '10us to 1s, or course',
      allowed: 'a duration from 10us to 1s, or course (ticks without a length)',
      json: { type: 'string', pattern: `^(?:course|${PATTERNS.time})$` },
      read: (found) => {
        if (found() === 'course') return { micros: undefined };
        const time = parseTime(found());
        if (time === undefined || 'ticks' in time) return undefined;
        const micros = within(time.micros, { min: 10, max: 1_000_000 });
        return Number.isInteger(micros) ? { micros } : undefined;
      },
      unknown: () => ({ micros: NaN }),
      build: ({ micros }) => micros,
      write: (micros) => (micros === undefined ? 'course' : formatDurationLiteral(1, micros)),
      type: "Duration | 'course'",
      shape: 'number',
    },
  );
}
