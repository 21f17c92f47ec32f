/**
 * Resolves parsed quantities to numbers: converts times to ticks, checks limits and samples ranges.
 */

import type { Address } from '../../../host/base/address';
import { RandomRoot } from '../../../simulation/random';
import { quoteInput } from '../../../common/input-error';
import { suggestName } from '../../../common/nearest-word';
import { formatDuration } from '../../../common/time-format';
import { type Hosts, describeUnknownHost } from '../../validate/assertions';
import type { Path, Problem } from './tree';
import { omitUndefined } from '../../../common/omit-undefined';
import {
  type Rate,
  type Time,
  parseTime,
  formatDurationLiteral,
  TICKS_MAX,
} from '../../../common/quantities';

/** A range to sample from. For a single value, `low` equals `high`. */
export interface Ranged<T> {
  readonly path: Path;
  /** The original text. */
  readonly text: string;
  readonly low: T;
  readonly high: T;
  /** The smallest value allowed. For a time, `min` and `max` are in ticks. */
  readonly min: number;
  readonly max: number;
}

/** A value and its path in the file. */
export interface Located<T> {
  readonly path: Path;
  readonly value: T;
  /** The name of a program's machine, which stands for an address that is not known yet. */
  readonly hostName?: string;
}

/** Picks an integer or a real number from a range. */
export interface Sampler {
  /**
   * Picks an integer from `low` to `high`.
   * @param name uniquely identifies the range
   */
  whole(name: string, low: number, high: number): number;
  between(name: string, low: number, high: number): number;
}

/** A sampler that always picks the lower end of a range. `MOST` always picks the upper end. */
export const LEAST: Sampler = { whole: (_, low) => low, between: (_, low) => low };
export const MOST: Sampler = { whole: (_, _low, high) => high, between: (_, _low, high) => high };

/**
 * Returns a sampler that uses a separate random number stream for each range, so that adding a
 * range to a file does not change the other sampled values.
 */
export function seededSampler(seed: string): Sampler {
  const root = new RandomRoot(seed);
  const stream = (name: string) => root.stream(`range ${name}`);
  return {
    whole: (name, low, high) => stream(name).integer(low, high),
    between: (name, low, high) => stream(name).between(low, high),
  };
}

/** Formats a path, such as `faults[2].for`. */
export function formatKeyPath(path: Path): string {
  return suffixText(path).replace(/^\./, '');
}

function suffixText(path: Path): string {
  return path.map((part) => (typeof part === 'number' ? `[${part}]` : `.${part}`)).join('');
}

/**
 * Maximum number of spelling suggestions per file, because finding one is slow when there are many
 * names.
 */
const HINTS_MAX = 50;

/** The value sampled from a range. */
export interface SampledValue {
  readonly path: Path;
  readonly value: string;
}

type SourceText = Pick<Ranged<unknown>, 'path' | 'text'>;
type Formatter = (value: number) => string;

/** Number of significant digits shown for a sampled value that is not an integer. */
const DIGITS = 6;

function rounded(value: number): number {
  return Number.isInteger(value) ? value : Number(value.toPrecision(DIGITS));
}

export class ValueResolver {
  /**
   * The validation errors found so far. An invalid value resolves to NaN, so that it causes no
   * further errors.
   */
  readonly problems: Problem[] = [];
  /** Warnings about settings that are valid but probably unintended. */
  readonly warnings: Problem[] = [];
  /** The values sampled so far from `low..high` ranges, formatted with units. */
  readonly drawn: SampledValue[] = [];
  /**
   * The names that `name` has assigned to list elements, keyed by the element's JSON-encoded path.
   */
  private readonly names = new Map<string, string>();
  /** How many list elements have each name, used to make repeated names unique. */
  private readonly nameCounts = new Map<string, number>();
  private hints = 0;

  constructor(
    readonly tickMicros: number | undefined,
    private readonly chooser: Sampler,
  ) {}

  /**
   * Assigns a name to a list element. Ranges inside the element are seeded from this name instead
   * of the element's index, so reordering the list does not change their values. Repeated names get
   * a numeric suffix.
   */
  name(path: Path, name: string): void {
    const named = `${formatKeyPath(path.slice(0, -1))}[${JSON.stringify(name)}`;
    const count = (this.nameCounts.get(named) ?? 0) + 1;
    this.nameCounts.set(named, count);
    this.names.set(JSON.stringify(path), count === 1 ? `${named}]` : `${named}, ${count}]`);
  }

  /**
   * Records a validation error at the given path.
   * @param basis the path of another value that the error depends on; if that value is itself
   * invalid, this error is not shown
   */
  report(path: Path, text: string, basis?: Path): void {
    this.problems.push({ path, text, ...omitUndefined({ basis }) });
  }

  /** Returns a "did you mean" suffix for an error message, or '' after `HINTS_MAX` suggestions. */
  hintOf(name: string, names: readonly string[]): string {
    return ++this.hints > HINTS_MAX ? '' : `, ${suggestName(name, names)}`;
  }

  warn(path: Path, text: string): void {
    this.warnings.push({ path, text });
  }

  /** Resolves a time to a whole number of ticks. */
  ticks(range: Ranged<Time>, max = range.max): number {
    const low = this.inTicks(range, range.low);
    const high = this.inTicks(range, range.high);
    if (!Number.isInteger(low) || !Number.isInteger(high)) {
      const tick = formatDurationLiteral(1, this.tickMicros);
      if (!Number.isNaN(low + high))
        this.reject(range, `must be a multiple of the tick length, ${tick}`);
      return NaN;
    }
    if (!this.isWithin(range, low, high, max)) return NaN;
    return this.sampleInteger(range, low, high, (ticks) => this.formatTime(ticks));
  }

  /**
   * Converts a default duration to ticks, rounding up.
   * @param path the path of the omitted key
   */
  defaultTicks(path: Path, text: string): number {
    const time = parseTime(text)!;
    if ('ticks' in time) return time.ticks;
    if (time.micros === 0) return 0;
    if (this.tickMicros === undefined) {
      this.report(
        path,
        'is missing: it has no default with `tick: course`, so specify it in ticks',
      );
      return NaN;
    }
    // No run is longer than this limit, so a longer default would mean the same.
    return Math.min(Math.ceil(time.micros / this.tickMicros), TICKS_MAX);
  }

  /** Resolves a time to a possibly fractional number of ticks, at least 1. */
  mean(range: Ranged<Time>): number {
    const low = this.inTicks(range, range.low);
    const high = this.inTicks(range, range.high);
    if (Number.isNaN(low + high) || !this.isWithin(range, low, high, range.max)) return NaN;
    return this.sampleReal(range, low, high, (ticks) => this.formatTime(ticks));
  }

  /** Converts a rate such as `50/s` to the mean number of ticks between events, at least 1. */
  interval(range: Ranged<Rate>): number {
    const longest = this.perTicks(range, range.low) / range.low.count;
    const shortest = this.perTicks(range, range.high) / range.high.count;
    if (Number.isNaN(shortest + longest)) return NaN;
    if (shortest < 1)
      this.reject(
        range,
        `must be at most one per tick (${formatDurationLiteral(1, this.tickMicros)})`,
      );
    else if (shortest > longest) this.reject(range, 'the lower end of a range must come first');
    else if (longest > range.max) this.reject(range, `must be at least one per ${range.max} ticks`);
    return this.sampleReal(range, shortest, longest, (ticks) => this.formatRate(1 / ticks));
  }

  /** Resolves a rate to a count per 1,000 ticks. */
  perThousand(range: Ranged<Rate>): number {
    const low = range.low.count / (this.perTicks(range, range.low) / 1000);
    const high = range.high.count / (this.perTicks(range, range.high) / 1000);
    return this.sampleReal(range, low, high, (count) => this.formatRate(count / 1000));
  }

  /**
   * Samples a real number from a range and checks its limits. It is usually a fraction from 0 to 1.
   */
  share(range: Ranged<number>): number {
    return this.decimal(range, (share) => `${rounded(100 * share)}%`);
  }

  decimal(range: Ranged<number>, format = (value: number) => `${rounded(value)}`): number {
    const { low, high } = range;
    if (!this.isWithin(range, low, high, range.max)) return NaN;
    return this.sampleReal(range, low, high, format);
  }

  /**
   * Samples an integer from a range and checks its limits.
   * @param rule the reason to give in the error message if the value exceeds `max`
   */
  count(range: Ranged<number>, max = range.max, rule?: string): number {
    const { low, high } = range;
    if (!this.isWithin(range, low, high, max, rule)) return NaN;
    const [unit = ''] = /(B|ppm)$/.exec(range.text) ?? [];
    return this.sampleInteger(range, low, high, (count) => `${count}${unit}`);
  }

  /** Returns the address, and records an error if the cluster has no such node. */
  node(placed: Located<Address>, nodes: number): Address {
    return this.host(placed, { nodes, clients: [] });
  }

  /** Returns the address, and records an error if there is no such node or client. */
  host({ path, value, hostName }: Located<Address>, hosts: Hosts): Address {
    if (hostName !== undefined) {
      const { programs = [], clients } = hosts;
      const usable = programs.filter(({ address }) => clients.includes(address));
      const names = usable.map(({ name }) => name);
      const fix = path.includes('interrupt')
        ? '; to name a program, write `apps` instead of `nodes`'
        : '';
      const hint =
        names.length === 0 ? `: expected a node such as n3${fix}` : this.hintOf(hostName, names);
      if (!names.includes(hostName)) this.report(path, `cannot be ${quoteInput(hostName)}${hint}`);
      return usable[names.indexOf(hostName)]?.address ?? NaN;
    }
    const why = Number.isNaN(value) ? undefined : describeUnknownHost(value, hosts);
    if (why !== undefined) this.report(path, why);
    return value;
  }

  private sampleInteger(
    { path }: SourceText,
    low: number,
    high: number,
    format: Formatter,
  ): number {
    if (low === high) return low;
    const value = this.chooser.whole(this.streamNameOf(path), low, high);
    this.drawn.push({ path, value: format(value) });
    return value;
  }

  private sampleReal({ path }: SourceText, low: number, high: number, format: Formatter): number {
    if (low === high) return low;
    const value = this.chooser.between(this.streamNameOf(path), low, high);
    this.drawn.push({ path, value: format(value) });
    return value;
  }

  private formatTime(ticks: number): string {
    const sign = ticks < 0 ? '-' : '';
    return `${sign}${formatDuration(rounded(Math.abs(ticks)), this.tickMicros)}`;
  }

  private formatRate(perTick: number): string {
    if (this.tickMicros === undefined) return `${rounded(perTick)}/tick`;
    return `${rounded((perTick * 1_000_000) / this.tickMicros)}/s`;
  }

  /**
   * Returns the name of the random number stream for the range at a path, such as `faults["crash at
   * 5s"].crash.restartAfter`. Outside named list elements, this is the plain path.
   */
  private streamNameOf(path: Path): string {
    for (let length = path.length; length > 0; length--) {
      const name = this.names.get(JSON.stringify(path.slice(0, length)));
      if (name !== undefined) return `${name}${suffixText(path.slice(length))}`;
    }
    return formatKeyPath(path);
  }

  private inTicks(range: SourceText, time: Time): number {
    if ('ticks' in time) return time.ticks;
    if (this.tickMicros !== undefined) return time.micros / this.tickMicros;
    this.reject(range, 'with `tick: course`, times must be in ticks, such as 5 ticks');
    return NaN;
  }

  private perTicks(range: Ranged<Rate>, { per }: Rate): number {
    return this.inTicks(range, per);
  }

  private isWithin(
    range: Ranged<Time | number>,
    low: number,
    high: number,
    max: number,
    rule?: string,
  ): boolean {
    const because = rule === undefined ? '' : `, ${rule}`;
    const format = (limit: number) =>
      typeof range.low === 'number' ? `${limit}` : formatDurationLiteral(limit, this.tickMicros);
    if (low > high) this.reject(range, 'the lower end of a range must come first');
    else if (low < range.min) this.reject(range, `must be at least ${format(range.min)}`);
    else if (high > max) this.reject(range, `must be at most ${format(max)}${because}`);
    else return true;
    return false;
  }

  private reject({ path, text }: SourceText, why: string): void {
    // Both ends of a range can produce the same message; report it once.
    const problem = `cannot be ${quoteInput(text)}: ${why}`;
    if (this.problems.at(-1)?.text !== problem) this.report(path, problem);
  }
}
