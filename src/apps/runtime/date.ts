/** A `Date` that follows the machine's wall clock, in the time zone UTC. */

import { host, realm } from './current-realm';
import { callHost } from './execution';

const { NativeDate } = realm;
const FIELDS = ['FullYear', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'];
const ISO_DATE = /^[+-]?\d{4,6}(-\d\d){0,2}$/;
const HAS_ZONE = /\dZ$|\b(Z|GMT|UTC?|[ECMP][SD]T)\b|:\d\d(\.\d+)?\s*[+-]\d\d/i;

export function wallMs(): number {
  return Math.floor(callHost(() => host.wallMs()));
}

function parse(input: unknown): number {
  const text = String(input);
  if (ISO_DATE.test(text) || HAS_ZONE.test(text)) return NativeDate.parse(text);
  return NativeDate.parse(text + (/\dT\d/.test(text) ? 'Z' : ' UTC'));
}

function timeOf(args: unknown[]): unknown {
  if (args.length === 0) return wallMs();
  if (args.length > 1) return NativeDate.UTC(...(args as [number, number]));
  return typeof args[0] === 'string' ? parse(args[0]) : args[0];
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

const TIME = '$5 GMT+0000 (Coordinated Universal Time)';
const methods: Record<string, unknown> = {
  constructor: VirtualDate,
  getTimezoneOffset: () => 0,
  getYear(this: Date) {
    return this.getUTCFullYear() - 1900;
  },
  toString: formatter(`$1 $3 $2 $4 ${TIME}`),
  toDateString: formatter('$1 $3 $2 $4'),
  toTimeString: formatter(TIME),
  // Programs use these in log lines. They ignore the locale and the options.
  toLocaleString: formatter('$2 $3 $4, $5'),
  toLocaleDateString: formatter('$2 $3 $4'),
  toLocaleTimeString: formatter('$5'),
};
for (const field of FIELDS) {
  methods[`get${field}`] = Reflect.get(NativeDate.prototype, `getUTC${field}`);
  if (field !== 'Day') methods[`set${field}`] = Reflect.get(NativeDate.prototype, `setUTC${field}`);
}

const prototype = Object.create(NativeDate.prototype) as object;
for (const [name, value] of Object.entries(methods)) {
  Object.defineProperty(prototype, name, { value, writable: true, configurable: true });
}
const UTC = (...args: [number, number]) => NativeDate.UTC(...args);
Object.assign(VirtualDate, { prototype, now: wallMs, parse, UTC });
Object.defineProperty(VirtualDate, 'name', { value: 'Date' });
