/** A `Date` that follows the machine's wall clock, in the time zone UTC. */

import { utcDates } from '../../../common/utc-date';
import { host, realm } from '../current-realm';
import { noteDifference } from '../differences';
import { callHost, refuse } from '../execution';
import { DATE_FIELDS, formatDate, type Options, TIME_FIELDS } from './date-format';
import { engineGlobal } from './engine-globals';
import { wallMs } from './wall-clock';

const { NativeDate } = realm;
const { parse, timeOf, methods: inUtc } = utcDates(NativeDate, refuse);

/** Formats the time for an HTTP header, which does not make the program depend on the clock. */
export function utcNow(): string {
  return new NativeDate(callHost(() => host.wallMs())).toUTCString();
}

/** Not a class, because `Date()` also works without `new`. */
export function VirtualDate(...args: unknown[]): unknown {
  const target = new.target as typeof VirtualDate | undefined;
  if (target === undefined) return String(Reflect.construct(VirtualDate, []));
  return Reflect.construct(NativeDate, [args.length === 0 ? wallMs() : timeOf(args)], target);
}

/** Programs use these methods in log lines, so a locale or an option does not stop the run. */
function localeFormatter(fields: Options) {
  return function (this: Date, locale: unknown = 'en-US', options?: Options) {
    if (locale !== 'en-US' || options !== undefined)
      noteDifference('formats a date with a locale or options, which are ignored');
    return Number.isNaN(this.getTime()) ? 'Invalid Date' : formatDate(this, fields);
  };
}

const methods: Record<string, unknown> = {
  ...inUtc,
  constructor: VirtualDate,
  toTemporalInstant(this: Date) {
    return (engineGlobal('Temporal') as typeof Temporal).Instant.fromEpochMilliseconds(
      this.getTime(),
    );
  },
  toLocaleString: localeFormatter({ ...DATE_FIELDS, ...TIME_FIELDS }),
  toLocaleDateString: localeFormatter(DATE_FIELDS),
  toLocaleTimeString: localeFormatter(TIME_FIELDS),
};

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
