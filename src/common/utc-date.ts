/** The parts of `Date` that read the time zone, as they behave in UTC. */

const FIELDS = ['FullYear', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'];
const TIME = '$5 GMT+0000 (Coordinated Universal Time)';
/** A date without a time is in UTC, but only if it has exactly this form. */
const ISO_DATE = /^(\d{4}|(?!-0{6})[+-]\d{6})(-(0[1-9]|1[0-2])(-(0[1-9]|[12]\d|3[01]))?)?$/;
/** The name of a zone counts after any number. In V8, every character from `A` up is a letter. */
const ZONE_NAME = /\d.*(?<![A-\uffff])(Z|GMT|UTC?|[ECMP][SD]T)(?![A-\uffff])/i;
/** An offset counts after a time, but a hyphen after a day or a month belongs to the date. */
const OFFSET = /\d:.*\+|\d:\d+(\.\d+)?-|\d:.*([^\dA-\uffff]|[AP]M)-/i;
/** If the time has another form, a hyphen after it could be either. */
const REGULAR_TIME = /^[^:]*(?<![\d-])\d\d?:[0-5]?\d(:[0-5]?\d(:\d{1,3})?)?(?![\d:]|\.\d+:)/;

/** @param refuse stops the program, for a text whose time zone is unknown */
export function utcDates(NativeDate: DateConstructor, refuse: (problem: string) => never) {
  function parse(input: unknown): number {
    const text = String(input);
    const time = NativeDate.parse(text);
    if (Number.isNaN(time) || ISO_DATE.test(text)) return time;
    const bare = significantPart(text);
    if (ZONE_NAME.test(bare)) return time;
    if (/:.*-/.test(bare) && !REGULAR_TIME.test(bare))
      refuse(
        `Date.parse of ${JSON.stringify(text)} is not available in the simulation; write the time as HH:MM:SS`,
      );
    if (OFFSET.test(bare)) return time;
    // The engine has assumed the real machine's time zone.
    return NativeDate.parse(bare + (/\dT\d/i.test(bare) ? 'Z' : ' UTC'));
  }

  /** Converts the arguments of `new Date`, of which there must be at least one. */
  function timeOf(args: unknown[]): unknown {
    if (args.length > 1) return NativeDate.UTC(...(args as [number, number]));
    const value: unknown = args[0]?.valueOf() ?? args[0];
    return typeof value === 'string' || Object(value) === value ? parse(value) : value;
  }

  const methods: Record<string, unknown> = {
    getTimezoneOffset(this: Date) {
      return Number.isNaN(this.getTime()) ? NaN : 0;
    },
    getYear(this: Date) {
      return this.getUTCFullYear() - 1900;
    },
    setYear(this: Date, given: unknown) {
      const year = Math.trunc(Number(given));
      return this.setUTCFullYear(year >= 0 && year <= 99 ? 1900 + year : year);
    },
    toString: formatter(`$1 $3 $2 $4 ${TIME}`),
    toDateString: formatter('$1 $3 $2 $4'),
    toTimeString: formatter(TIME),
  };
  for (const field of FIELDS)
    for (const verb of field === 'Day' ? ['get'] : ['get', 'set'])
      methods[verb + field] = Reflect.get(NativeDate.prototype, `${verb}UTC${field}`);
  return { parse, timeOf, methods };
}

/** Returns the arguments of a locale function, with en-US and UTC in place of the machine's defaults. */
export function withFixedDefaults(
  [locales = [], options = {}]: unknown[],
  takesZone = true,
): [locales: unknown[], options: object] {
  const given = Object(options) as { timeZone?: unknown };
  const lacksZone = takesZone && given.timeZone === undefined;
  // The engine uses the machine's locale if it has none of those listed.
  return [[locales, 'en-US'].flat(), lacksZone ? { __proto__: given, timeZone: 'UTC' } : given];
}

/** Blanks the comments, which are in parentheses and can be nested. A NUL ends the text. */
function significantPart(text: string): string {
  let depth = 0;
  return text.replace(/\0.*/s, '').replace(/./gs, (character) => {
    if (character === '(') depth++;
    if (depth === 0) return /\s/.test(character) ? ' ' : character;
    if (character === ')') depth--;
    return ' ';
  });
}

/** Creates a method that rearranges `Thu, 01 Jan 1970 00:00:00 GMT`. */
function formatter(pattern: string): (this: Date) => string {
  return function () {
    return this.toUTCString().replace(/^(\w+), (\d+) (\w+) (\S+) (\S+) GMT$/, pattern);
  };
}
