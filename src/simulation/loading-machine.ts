/**
 * The clocks, `Math.random`, time zone and locale that the module of a synchronous plug-in sees while
 * it loads. They cannot throw as in a run, because many packages read them at their top level.
 */

import { utcDates, withFixedDefaults } from '../common/utc-date';
import { Stream } from './random';

export const LOAD_TIME_MS = Date.UTC(2026, 0, 1);
/** A day, an hour, a minute, a second and a millisecond, so that each of those fields differs. */
const INSTANCE_GAP_MS = 90_061_001;

const NativeDate = Date;
const utc = utcDates(NativeDate, (problem) => {
  throw new RangeError(problem);
});

/** A call of a function that the leak guard has replaced. */
interface Call {
  readonly name: string;
  readonly self: unknown;
  readonly args: unknown[];
  readonly isNew: boolean;
  /** Calls the original. */
  readonly forward: (...args: unknown[]) => unknown;
}

export class LoadingMachine {
  private readonly random: Stream;
  private readings = 0;

  /** @param instance each gets other values, so that a search notices a run that depends on them */
  constructor(private readonly instance: number) {
    this.random = new Stream(1, instance);
  }

  restarted(): LoadingMachine {
    return new LoadingMachine(this.instance);
  }

  answer(call: Call): unknown {
    const { name, args, forward } = call;
    if (name === 'Math.random') return this.random.between(0, 1);
    if (/toLocale|localeCompare/.test(name)) return forward(...localeArguments(call));
    if (name.startsWith('Date')) return this.date(call);
    if (name.startsWith('Temporal.Now.')) return this.temporal(call);
    if (name.startsWith('Intl.DateTimeFormat.prototype.format') && args[0] === undefined)
      return forward(this.wallMs());
    if (name === 'perf_hooks.performance.now') return this.uptimeMs();
    if (name === 'process.uptime') return this.uptimeMs() / 1000;
    if (name === 'process.hrtime.bigint') return BigInt(this.uptimeMs()) * 1_000_000n;
    if (name !== 'process.hrtime') return forward(...args);
    const [seconds = 0, nanos = 0] = (args[0] ?? []) as number[];
    const ms = this.uptimeMs() - seconds * 1000 - nanos / 1e6;
    return [Math.floor(ms / 1000), (ms % 1000) * 1e6];
  }

  /** Each reading takes a millisecond, so that a loop which waits for the clock ends. */
  private uptimeMs(): number {
    return this.instance * INSTANCE_GAP_MS + this.readings++;
  }

  private wallMs(): number {
    return LOAD_TIME_MS + this.uptimeMs();
  }

  private date({ name, self, args, isNew, forward }: Call): unknown {
    const key = name.split('.').at(-1)!;
    if (key === 'now') return this.wallMs();
    if (key === 'parse') return utc.parse(args[0]);
    if (key === 'UTC') return forward(...args);
    if (isNew) return forward(args.length === 0 ? this.wallMs() : utc.timeOf(args));
    if (Object.hasOwn(utc.methods, key))
      return Reflect.apply(utc.methods[key] as Call['forward'], self, args);
    return String(new NativeDate(this.wallMs()));
  }

  private temporal({ name, args: [zone = 'UTC'] }: Call): unknown {
    if (name.endsWith('timeZoneId')) return 'UTC';
    const instant = Temporal.Instant.fromEpochMilliseconds(this.wallMs());
    if (name.endsWith('instant')) return instant;
    const zoned = instant.toZonedDateTimeISO(zone as string);
    if (name.endsWith('plainDateISO')) return zoned.toPlainDate();
    if (name.endsWith('plainTimeISO')) return zoned.toPlainTime();
    return name.endsWith('plainDateTimeISO') ? zoned.toPlainDateTime() : zoned;
  }
}

function localeArguments({ name, args }: Call): unknown[] {
  if (name.endsWith('localeCompare')) return [args[0], ...withFixedDefaults(args.slice(1))];
  return withFixedDefaults(args, !name.includes('ZonedDateTime'));
}
