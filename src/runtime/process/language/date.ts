/** A `Date` that follows the machine's wall clock, in the time zone UTC. */

import { host, realm } from '../current-realm';
import { noteDifference } from '../differences';
import { callHost, isObject } from '../execution';
import { DATE_FIELDS, formatDate, type Options, TIME_FIELDS } from './date-format';
import { engineGlobal } from './engine-globals';
import { wallMs } from './wall-clock';

const { NativeDate } = realm;
const FIELDS = ['FullYear', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'];
/** A date without a time is in UTC, but only if it has exactly this form. */
const ISO_DATE = /^(\d{4}|(?!-0{6})[+-]\d{6})(-(0[1-9]|1[0-2])(-(0[1-9]|[12]\d|3[01]))?)?$/;
/** The name of a zone counts after any number, and an offset after a time. */
const HAS_ZONE =
  /\d.*(?<![a-z])(Z|GMT|UTC?|[ECMP][SD]T)(?![a-z])|\d:.*\+|\d:\d+(\.\d+)?-|\d:.*([^\da-z]|[AP]M)-/is;

/** Formats the time for an HTTP header, which does not make the program depend on the clock. */
export function utcNow(): string {
  return new NativeDate(callHost(() => host.wallMs())).toUTCString();
}

function parse(input: unknown): number {
  const text = String(input);
  const time = NativeDate.parse(text);
  const bare = withoutComments(text);
  if (Number.isNaN(time) || ISO_DATE.test(text) || HAS_ZONE.test(bare)) return time;
  // The engine has assumed the real machine's time zone.
  return NativeDate.parse(bare + (/\dT\d/i.test(bare) ? 'Z' : ' UTC'));
}

/** Text in parentheses is a comment, even if it names a zone. Comments can be nested. */
function withoutComments(text: string): string {
  let depth = 0;
  return text.replace(/./gs, (character) => {
    if (character === '(') depth++;
    if (depth === 0) return character;
    if (character === ')') depth--;
    return ' ';
  });
}

function timeOf(args: unknown[]): unknown {
  if (args.length === 0) return wallMs();
  if (args.length > 1) return NativeDate.UTC(...(args as [number, number]));
  const value: unknown = args[0]?.valueOf() ?? args[0];
  return typeof value === 'string' || isObject(value) ? parse(value) : value;
}

/** Not a class, because `Date()` also works without `new`. */
export function VirtualDate(...args: unknown[]): unknown {
  const target = new.target as typeof VirtualDate | undefined;
  if (target === undefined) return String(Reflect.construct(VirtualDate, []));
  return Reflect.construct(NativeDate, [timeOf(args)], target);
}

/** Creates a method that rearranges `Thu, 01 Jan 1970 00:00:00 GMT`. */
function formatter(pattern: string): (this: Date) => string {
  return function () {
    return this.toUTCString().replace(/^(\w+), (\d+) (\w+) (\S+) (\S+) GMT$/, pattern);
  };
}

/** Programs use these methods in log lines, so a locale or an option does not stop the run. */
function localeFormatter(fields: Options) {
  return function (this: Date, locale: unknown = 'en-US', options?: Options) {
    if (locale !== 'en-US' || options !== undefined)
      noteDifference('formats a date with a locale or options, which are ignored');
    return Number.isNaN(this.getTime()) ? 'Invalid Date' : formatDate(this, fields);
  };
}

const TIME = '$5 GMT+0000 (Coordinated Universal Time)';
const methods: Record<string, unknown> = {
  constructor: VirtualDate,
  getTimezoneOffset(this: Date) {
    return Number.isNaN(this.getTime()) ? NaN : 0;
  },
  setYear(this: Date, given: unknown) {
    const year = Math.trunc(Number(given));
    return this.setUTCFullYear(year >= 0 && year <= 99 ? 1900 + year : year);
  },
  toTemporalInstant(this: Date) {
    return (engineGlobal('Temporal') as typeof Temporal).Instant.fromEpochMilliseconds(
      this.getTime(),
    );
  },
  getYear(this: Date) {
    return this.getUTCFullYear() - 1900;
  },
  toString: formatter(`$1 $3 $2 $4 ${TIME}`),
  toDateString: formatter('$1 $3 $2 $4'),
  toTimeString: formatter(TIME),
  toLocaleString: localeFormatter({ ...DATE_FIELDS, ...TIME_FIELDS }),
  toLocaleDateString: localeFormatter(DATE_FIELDS),
  toLocaleTimeString: localeFormatter(TIME_FIELDS),
};
for (const field of FIELDS) {
  methods[`get${field}`] = Reflect.get(NativeDate.prototype, `getUTC${field}`);
  if (field !== 'Day') methods[`set${field}`] = Reflect.get(NativeDate.prototype, `setUTC${field}`);
}

// A copy, because inheritance would lead to the engine's constructor and its local time.
const prototype = Object.defineProperties(
  {},
  Object.getOwnPropertyDescriptors(NativeDate.prototype),
);
for (const [name, value] of Object.entries(methods)) {
  Object.defineProperty(prototype, name, { value, writable: true, configurable: true });
}
const UTC = (...args: [number, number]) => NativeDate.UTC(...args);
Object.assign(VirtualDate, { prototype, now: wallMs, parse, UTC });
Object.defineProperty(VirtualDate, 'name', { value: 'Date' });
