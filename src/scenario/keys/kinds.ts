/** The scalar value kinds of scenario files: durations, rates, sizes, nodes and so on. */

import { type Address, nodeName, parseAddress } from '../../node/address';
import { shortened } from '../input-error';
import { nearestWord } from '../nearest-word';
import type { Leaf, Path } from '../yaml/tree';
import {
  bytesOf,
  PATTERNS,
  type Rate,
  rateOf,
  shareOf,
  shareText,
  type Time,
  timeOf,
  timeText,
} from '../yaml/quantities';
import type { Setting } from '../yaml/setting';
import type { Placed, Ranged } from '../yaml/values';
import type { About, InWords, Kind, SingleForm } from './kind';
import { single } from './single';

export const TICKS_MAX = 0x7fff_ffff;

interface Limits extends About {
  readonly min?: number;
  readonly max?: number;
}

interface TimeLimits extends Limits {
  /** The default under `tick: course`, where ticks have no length. */
  readonly inCourse?: number;
}

/** Parses a leaf as a single value or as a range `low..high`. */
function ranged<T>(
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

/** Placeholder for an invalid range. Its ends are NaN, so it violates no limit. */
function unknownRange<T>(of: T): (path: Path) => Ranged<T> {
  return (path) => ({ path, text: '', low: of, high: of, min: 0, max: TICKS_MAX });
}

const unknownTime = unknownRange<Time>({ ticks: NaN });
const unknownNumber = unknownRange(NaN);
const unknownRate = unknownRange<Rate>({ count: NaN, per: { ticks: NaN } });

function unknownNode(path: Path): Placed<Address> {
  return { path, value: NaN };
}

function orRange(pattern: string): string {
  return `^${pattern}(?: ?\\.\\. ?${pattern})?$`;
}

const RANGE_HINT = 'or a range such as';

const SIGNED_TIMES = new RegExp(orRange(`-?${PATTERNS.time}`));

/** The parts shared by all duration kinds. */
function time({ min = 1, max = TICKS_MAX, inCourse, ...about }: TimeLimits) {
  return {
    unit: 'time',
    allowed: `a duration such as 15s or 2.5ms, ${RANGE_HINT} 5s..10s`,
    range: min === 0 ? '0 or more' : `at least ${min} tick`,
    json: { type: 'string', pattern: orRange(PATTERNS.time) },
    read: (found: Leaf) => ranged(found, { min, max }, timeOf),
    unknown: unknownTime,
    rule: (text: string) => {
      if (/^[0-9.]+$/.test(text)) return `add a unit, such as ${shortened(text)}s`;
      // If the text matches this pattern but did not parse, it is negative.
      if (!SIGNED_TIMES.test(text)) return undefined;
      return min === 0 ? 'must not be negative' : 'must be positive';
    },
    byDefault: ({ values }: Setting, path: Path) => {
      if (about.default === undefined) return undefined;
      if (values.tickMicros === undefined && inCourse !== undefined) return inCourse;
      return values.defaultTicks(path, String(about.default));
    },
    type: 'Duration',
    write: (ticks: number, inWords: InWords) => inWords(ticks),
  };
}

/** Returns the source text of an integer validator. */
function wholeShape(min: number, max: number): string {
  if (max < TICKS_MAX) return `whole(${min}, ${max})`;
  return min === 0 ? 'natural' : `whole(${min})`;
}

/** A duration that must be a whole number of ticks. */
export function duration(is: string, about: TimeLimits = {}) {
  return single<Ranged<Time>, number>(is, about, {
    ...time(about),
    build: (range, { values }) => values.ticks(range),
    shape: wholeShape(about.min ?? 1, about.max ?? TICKS_MAX),
  });
}

/** A mean duration, which may be a fractional number of ticks. */
export function mean(is: string, about: TimeLimits = {}) {
  return single<Ranged<Time>, number>(is, about, {
    ...time(about),
    build: (range, { values }) => values.mean(range),
    shape: 'number',
  });
}

/** A point in time, no later than the last tick of the run. */
export function moment(is: string, about: TimeLimits = {}) {
  return single<Ranged<Time>, number>(is, about, {
    ...time({ min: 0, ...about }),
    build: (range, { values, durationTicks }) => values.ticks(range, durationTicks - 1),
    shape: 'natural',
  });
}

/** An end time that defaults to the last tick of the run. */
export function end(is: string, about: About = {}) {
  const options: About = { ...about, usually: 'the end' };
  return {
    ...moment(is, options),
    byDefault: ({ durationTicks }: Setting) => durationTicks - 1,
  };
}

/** A duration that may be negative. */
export function shift(is: string, about: About = {}) {
  return single<Ranged<Time>, number>(is, about, {
    unit: 'time',
    allowed: 'a duration such as 3s or -3s',
    range: 'may be negative',
    json: { type: 'string', pattern: `^-?${PATTERNS.time}$` },
    read: (found) =>
      ranged(found, { min: -TICKS_MAX, max: TICKS_MAX }, (text) => {
        const time = timeOf(text.replace(/^-/, ''));
        if (time === undefined || !text.startsWith('-')) return time;
        return 'ticks' in time ? { ticks: -time.ticks } : { micros: -time.micros };
      }),
    unknown: unknownTime,
    build: (range, { values }) => values.ticks(range),
    write: (ticks, inWords) => `${ticks < 0 ? '-' : ''}${inWords(Math.abs(ticks))}`,
    type: 'Duration',
    shape: wholeShape(-TICKS_MAX, TICKS_MAX),
  });
}

/** A rate, stored as a count per 1,000 ticks. */
export function rate(is: string, about: About = {}) {
  return single<Ranged<Rate>, number>(is, about, {
    unit: 'rate',
    range: 'positive',
    allowed: `a rate such as 50/s or 1/20ms, ${RANGE_HINT} 10/s..50/s`,
    json: { type: 'string', pattern: orRange(PATTERNS.rate) },
    read: (found) => ranged(found, { min: 0, max: TICKS_MAX }, rateOf),
    unknown: unknownRate,
    build: (range, { values }) => values.perThousand(range),
    write: (count) => `${count}/1000 ticks`,
    type: 'Rate',
    shape: 'number',
  });
}

/** A rate, stored as the number of ticks between occurrences. */
export function interval(is: string, about: About = {}): Kind<Ranged<Rate>, number> {
  return {
    ...rate(is, about),
    build: (range, { values }) => values.interval(range),
    write: (ticks) => `1/${ticks} ticks`,
  };
}

export function decimal(is: string, about: Limits = {}) {
  const { min = 0, max = TICKS_MAX } = about;
  const pattern = '[0-9]{1,15}(?:\\.[0-9]{1,15})?';
  const read = (text: string) => {
    return new RegExp(`^${pattern}$`).test(text) ? within(Number(text), { min, max }) : undefined;
  };
  return single<Ranged<number>, number>(is, about, {
    range: `${min} to ${max}`,
    allowed: `a number from ${min} to ${max}, ${RANGE_HINT} ${min}..${max}`,
    json: { type: ['number', 'string'], minimum: min, maximum: max, pattern: orRange(pattern) },
    read: (found) => ranged(found, { min, max }, read),
    unknown: unknownNumber,
    build: (range, { values }) => values.share(range),
    write: (number) => number,
    type: 'Count',
    shape: 'number',
  });
}

/** A percentage, stored as a fraction from 0 to 1. */
export function share(is: string, about: About = {}) {
  return single<Ranged<number>, number>(is, about, {
    unit: '%',
    range: '0% to 100%',
    allowed: `a percentage from 0% to 100%, ${RANGE_HINT} 1%..5%`,
    json: { type: 'string', pattern: orRange(PATTERNS.share) },
    read: (found) =>
      ranged(found, { min: 0, max: 1 }, (text) => within(shareOf(text), { min: 0, max: 1 })),
    unknown: unknownNumber,
    build: (range, { values }) => values.share(range),
    write: shareText,
    type: 'Percentage',
    shape: 'between(0, 1)',
  });
}

export function count(is: string, about: Limits = {}) {
  const { min = 0, max = TICKS_MAX } = about;
  const pattern = '-?[0-9]{1,15}';
  return single<Ranged<number>, number>(is, about, {
    range: `${min} to ${max}`,
    allowed: `an integer from ${min} to ${max}, ${RANGE_HINT} ${min}..${max}`,
    json: { type: ['integer', 'string'], minimum: min, maximum: max, pattern: orRange(pattern) },
    read: (found) =>
      ranged(found, { min, max }, (text) => {
        return /^-?[0-9]{1,15}$/.test(text) ? within(Number(text), { min, max }) : undefined;
      }),
    unknown: unknownNumber,
    build: (range, { values }) => values.count(range),
    write: (number) => number,
    type: 'Count',
    shape: wholeShape(min, max),
  });
}

/** A count that cannot exceed the number of nodes. */
export function nodeCount(is: string, about: Limits = {}): Kind<Ranged<number>, number> {
  return {
    ...count(is, about),
    build: (range, { values, nodes }) => values.count(range, nodes),
  };
}

/** A signed integer with the unit `ppm`. */
export function partsPerMillion(is: string, about: About & { readonly most: number }) {
  const limits = { min: -about.most, max: about.most };
  return single<Ranged<number>, number>(is, about, {
    unit: 'ppm',
    range: `${limits.min} to ${limits.max}`,
    allowed: `an integer from ${limits.min}ppm to ${limits.max}ppm, ${RANGE_HINT} ${limits.min}ppm..${limits.max}ppm`,
    json: { type: 'string', pattern: orRange('-?[0-9]{1,15}ppm') },
    read: (found) =>
      ranged(found, limits, (text) => {
        const [, digits] = /^(-?[0-9]{1,15})ppm$/.exec(text) ?? [];
        return digits === undefined ? undefined : within(Number(digits), limits);
      }),
    unknown: unknownNumber,
    build: (range, { values }) => values.count(range),
    write: (number) => `${number}ppm`,
    type: '`${number}ppm` | RangeText',
    shape: wholeShape(limits.min, limits.max),
  });
}

/** A size, stored in bytes. */
export function size(is: string, about: Limits = {}) {
  const { min = 1, max = TICKS_MAX } = about;
  return single<Ranged<number>, number>(is, about, {
    unit: 'size',
    range: `${min}B to ${max}B`,
    allowed: `a size such as 1400B or 4KiB, from ${min}B to ${max}B, ${RANGE_HINT} 1kB..4kB`,
    json: { type: 'string', pattern: orRange(PATTERNS.size) },
    read: (found) =>
      ranged(found, { min, max }, (text) => {
        const bytes = within(bytesOf(text), { min, max });
        return Number.isInteger(bytes) ? bytes : undefined;
      }),
    unknown: unknownNumber,
    build: (range, { values }) => values.count(range),
    write: (bytes) => `${bytes}B`,
    type: 'Size',
    shape: wholeShape(min, max),
  });
}

function within(
  value: number | undefined,
  { min, max }: { readonly min: number; readonly max: number },
): number | undefined {
  return value !== undefined && value >= min && value <= max ? value : undefined;
}

/** Verbatim text: `007`, `1e3` and `yes` stay strings. */
export function text(is: string, about: About = {}) {
  return single<string, string>(is, about, {
    allowed: 'a string',
    json: { type: ['string', 'number', 'boolean'] },
    read: (found) => found(),
    unknown: () => '',
    ...asItIs,
    type: 'string',
    shape: 'text',
  });
}

/** Conversions for values that are the same in a file and in a `Scenario`. */
const asItIs = { build: <T>(found: T) => found, write: <T>(built: T) => built };

export function word<const W extends string>(is: string, words: readonly W[], about: About = {}) {
  const quoted = words.map((each) => `'${each}'`);
  return single<W, W>(is, about, {
    json: { enum: words },
    allowed: words.length === 1 ? `the value ${words[0]!}` : `one of ${words.join(', ')}`,
    read: (found) => words.find((known) => known === found()),
    unknown: () => words[0]!,
    hint: (given) => nearestWord(given, words),
    ...asItIs,
    type: quoted.join(' | '),
    shape: `oneOf(${quoted.join(', ')})`,
  });
}

/** A boolean, documented as `false` by default. */
export function flag(is: string, about: About = { without: false }) {
  const words = new Map([
    ['true', true],
    ['false', false],
  ]);
  return single<boolean, boolean>(is, about, {
    allowed: 'true or false',
    json: { type: 'boolean' },
    read: (found) => words.get(found()),
    unknown: () => false,
    ...asItIs,
    type: 'boolean',
    shape: 'flag',
  });
}

/** `on` or `off`. `cluster()` converts it to a boolean. */
export function onOff(is: string, about: About = {}): Kind<'on' | 'off'> {
  const { form, ...plain } = word(is, ['on', 'off'], about);
  const write = (built: unknown) => (built === true ? 'on' : 'off');
  return { ...plain, write, form: { ...(form as SingleForm), shape: 'flag' } };
}

/** The parts shared by node and client addresses. */
const named = {
  unit: 'node',
  allowed: 'a node such as n3',
  range: 'n1 to the last node',
  json: {
    type: 'string',
    pattern: '^([nc][0-9]+|[0-9]+:0|[0-9]+\\.[0-9]+\\.[0-9]+\\.[0-9]+:0)$',
  },
  read: (found: Leaf): Placed<Address> | undefined => {
    const value = parseAddress(found());
    return value === undefined ? undefined : { path: found.path, value };
  },
  unknown: unknownNode,
  write: nodeName,
  type: 'NodeWord',
  shape: 'address',
};

/** A node, written as `n3`, `3:0` or `3.0.0.0:0`. */
export function node(is: string, about: About = {}) {
  return single<Placed<Address>, Address>(is, about, {
    ...named,
    build: (found, { values, nodes }) => values.node(found, nodes),
  });
}

/** A node or a client. */
export function host(is: string, about: About = {}) {
  return single<Placed<Address>, Address>(is, about, {
    ...named,
    build: (found, setting) => setting.values.host(found, setting),
  });
}

/** A node, or a keyword that selects nodes. */
export function nodeOr<const W extends string>(is: string, words: readonly W[], about: About = {}) {
  return single<Placed<Address | W>, Address | W>(is, about, {
    allowed: `a node such as n3, or ${words.join(' or ')}`,
    json: { type: 'string' },
    read: (found) => {
      const value = words.find((known) => known === found()) ?? parseAddress(found());
      return value === undefined ? undefined : { path: found.path, value };
    },
    unknown: unknownNode,
    hint: (given) => nearestWord(given, words),
    build: ({ value }) => value,
    write: (value) => (typeof value === 'number' ? nodeName(value) : value),
    type: ['NodeWord', ...words.map((each) => `'${each}'`)].join(' | '),
    shape: 'natural',
  });
}

/** Text that refers to something else. It keeps its path, to report a failed lookup. */
export function placedText(is: string, about: About = {}) {
  return single<Placed<string>, string>(is, about, {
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

/** The tick length in microseconds, or undefined for `course`. */
export function tickLength(is: string, about: About = {}) {
  return single<{ readonly micros: number | undefined }, number | undefined>(is, about, {
    unit: 'time',
    range: '10us to 1s, or course',
    allowed: 'a duration from 10us to 1s, or course (ticks without a length)',
    json: { type: 'string', pattern: `^(?:course|${PATTERNS.time})$` },
    read: (found) => {
      if (found() === 'course') return { micros: undefined };
      const time = timeOf(found());
      if (time === undefined || 'ticks' in time) return undefined;
      const micros = within(time.micros, { min: 10, max: 1_000_000 });
      return Number.isInteger(micros) ? { micros } : undefined;
    },
    unknown: () => ({ micros: NaN }),
    build: ({ micros }) => micros,
    write: (micros) => (micros === undefined ? 'course' : timeText(1, micros)),
    type: "Duration | 'course'",
    shape: 'number',
  });
}
