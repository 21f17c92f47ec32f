/** `Intl.DateTimeFormat`, for the numeric formats of the locale en-US in the time zone UTC. */

import { loading, rejectApi, withStandIns } from '../unsupported';

export type Options = Readonly<Record<string, string | number | boolean | undefined>>;

export const DATE_FIELDS = { year: 'numeric', month: 'numeric', day: 'numeric' };
export const TIME_FIELDS = { hour: 'numeric', minute: '2-digit', second: '2-digit' };

const SUPPORTED =
  /^((year|month|day|hour|minute|second)=(numeric|2-digit)|(weekday|era)=short|hour12=(true|false)|hourCycle=h(12|23|24)|fractionalSecondDigits=[123]|timeZone=(Etc\/)?(UTC|GMT)|timeZoneName=short(Offset)?)$/i;

function partsOf(date: Date, options: Options): { type: string; value: string }[] {
  if (Number.isNaN(date.getTime())) throw new RangeError('Invalid time value');
  const parts: ReturnType<typeof partsOf> = [];
  const add = (separator: string, type: string, value: string | number, style = options[type]) => {
    if (!style) return;
    if (parts.length > 0) parts.push({ type: 'literal', value: separator });
    parts.push({ type, value: style === '2-digit' ? `0${value}`.slice(-2) : String(value) });
  };
  const { hour, hour12, hourCycle = 'h12', fractionalSecondDigits: digits, timeZoneName } = options;
  const year = date.getUTCFullYear();
  const hours = date.getUTCHours();
  add('', 'weekday', date.toUTCString().slice(0, 3));
  add(', ', 'month', date.getUTCMonth() + 1);
  add('/', 'day', date.getUTCDate());
  add('/', 'year', year > 0 ? year : 1 - year);
  add(' ', 'era', year > 0 ? 'AD' : 'BC');
  if (hour) {
    const cycle = hour12 === undefined ? hourCycle : hour12 ? 'h12' : 'h23';
    if (cycle === 'h12') add(', ', 'hour', hours % 12 || 12);
    else add(', ', 'hour', cycle === 'h24' ? hours || 24 : hours, '2-digit');
    add(':', 'minute', date.getUTCMinutes(), '2-digit');
    add(':', 'second', date.getUTCSeconds(), '2-digit');
    add('.', 'fractionalSecond', date.toISOString().slice(-4, Number(digits) - 4), digits);
    add(' ', 'dayPeriod', hours < 12 ? 'AM' : 'PM', cycle === 'h12');
  }
  add(hour ? ' ' : ', ', 'timeZoneName', timeZoneName === 'short' ? 'UTC' : 'GMT+0');
  return parts;
}

export const formatDate = (date: Date, options: Options) =>
  partsOf(date, options).reduce((text, { value }) => text + value, '');

function dateOf(time: unknown): Date {
  const type = Object.prototype.toString.call(time).slice('[object '.length, -1);
  if (type.startsWith('Temporal.')) rejectApi(`Intl.DateTimeFormat of a ${type}`);
  return new Date(Number(time));
}

/** Packages create formats that the program may never use, so only the use of one stops the run. */
export function DateTimeFormat(locale: unknown = 'en-US', given: Options = {}): object {
  const set = Object.entries(given).filter(([, value]) => value !== undefined);
  const isField = (name: string) => !name.startsWith('timeZone');
  const hasFields = set.some(([name]) => isField(name));
  const options: Options = { ...(!hasFields && DATE_FIELDS), ...Object.fromEntries(set) };
  const fields = Object.keys(options).filter((name) => name in DATE_FIELDS || name in TIME_FIELDS);
  const isSupported =
    /^(en(-US)?)?$/.test(String(locale)) &&
    set.every((each) => SUPPORTED.test(each.join('='))) &&
    // Other combinations of fields have their own patterns.
    (fields.length === 6 ||
      Object.keys(options).filter(isField).sort().join() === 'day,month,year');
  const checked = () => (isSupported ? options : rejectApi('this Intl.DateTimeFormat'));
  // Programs validate the name of a time zone by creating a format.
  if (!loading.isPackage && !SUPPORTED.test(`timeZone=${String(given['timeZone'] ?? 'UTC')}`))
    checked();
  return withStandIns('Intl.DateTimeFormat', {
    __proto__: DateTimeFormat.prototype as object,
    format: (time: unknown = Date.now()) => formatDate(dateOf(time), checked()),
    formatToParts: (time: unknown = Date.now()) => partsOf(dateOf(time), checked()),
    resolvedOptions() {
      if (hasFields) rejectApi('resolvedOptions of this Intl.DateTimeFormat');
      const defaults = { calendar: 'gregory', numberingSystem: 'latn' };
      return { locale: String(locale) || 'en-US', ...defaults, ...checked(), timeZone: 'UTC' };
    },
  });
}
