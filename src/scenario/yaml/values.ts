/**
 * Resolves parsed quantities to numbers: converts times to ticks, checks limits and samples ranges.
 */

import type { Address } from '../../node/address';
import { RandomRoot } from '../../simulation/random';
import { shown } from '../input-error';
import { hintOf } from '../nearest-word';
import { ticksInWords } from '../time-words';
import { type Hosts, whyNoHost } from '../require';
import type { Path, Problem } from './tree';
import { given } from './given';
import { type Rate, type Time, timeOf, timeText } from './quantities';

/** A range to sample from. For a single value, `low` equals `high`. */
export interface Ranged<T> {
  readonly path: Path;
  /** The original text. */
  readonly text: string;
  readonly low: T;
  readonly high: T;
  /** Inclusive limits: in ticks for a time, otherwise in the value's own unit. */
  readonly min: number;
  readonly max: number;
}

/** A value and its path in the file. */
export interface Placed<T> {
  readonly path: Path;
  readonly value: T;
}

/** Picks an integer or a real number from a range. */
export interface Chooser {
  /** @param name uniquely identifies the range */
  whole(name: string, low: number, high: number): number;
  between(name: string, low: number, high: number): number;
}

/** Samplers that always pick the lower or the upper end. */
export const LEAST: Chooser = { whole: (_, low) => low, between: (_, low) => low };
export const MOST: Chooser = { whole: (_, _low, high) => high, between: (_, _low, high) => high };

/** Samples each range from its own random stream, so adding a range changes no other value. */
export function drawnBy(seed: string): Chooser {
  const root = new RandomRoot(seed);
  const stream = (name: string) => root.stream(`range ${name}`);
  return {
    whole: (name, low, high) => stream(name).whole(low, high),
    between: (name, low, high) => stream(name).between(low, high),
  };
}

/** Formats a path, such as `faults[2].for`. */
export function pathText(path: Path): string {
  return suffixText(path).replace(/^\./, '');
}

function suffixText(path: Path): string {
  return path.map((part) => (typeof part === 'number' ? `[${part}]` : `.${part}`)).join('');
}

/** Limits suggestions per file, because the search is slow when there are many names. */
const HINTS_MAX = 50;

/** The value sampled from a range. */
export interface Draw {
  readonly path: Path;
  readonly value: string;
}

type Written = Pick<Ranged<unknown>, 'path' | 'text'>;
type InWords = (value: number) => string;

/** Significant digits shown for a fractional value. */
const DIGITS = 6;

function rounded(value: number): number {
  return Number.isInteger(value) ? value : Number(value.toPrecision(DIGITS));
}

export class Values {
  /**
   * Validation errors. An invalid value resolves to NaN, so later comparisons report nothing more.
   */
  readonly problems: Problem[] = [];
  /** Settings that are valid but probably unintended. */
  readonly doubts: Problem[] = [];
  /** The sampled values, formatted with units. */
  readonly drawn: Draw[] = [];
  /** Stream names of list elements by JSON-encoded path, and the number of uses of each name. */
  private readonly names = new Map<string, string>();
  private readonly namesakes = new Map<string, number>();
  private hints = 0;

  constructor(
    readonly tickMicros: number | undefined,
    private readonly chooser: Chooser,
  ) {}

  /**
   * Names the random streams of a list element, so that its samples do not depend on its index.
   * Repeated names get the suffix `, 2`, `, 3` and so on.
   */
  name(path: Path, name: string): void {
    const named = `${pathText(path.slice(0, -1))}[${JSON.stringify(name)}`;
    const count = (this.namesakes.get(named) ?? 0) + 1;
    this.namesakes.set(named, count);
    this.names.set(JSON.stringify(path), count === 1 ? `${named}]` : `${named}, ${count}]`);
  }

  /** @param basis the path of another value that the problem was inferred from */
  report(path: Path, text: string, basis?: Path): void {
    this.problems.push({ path, text, ...given({ basis }) });
  }

  /** Returns a "did you mean" suffix for an error message, or '' once the limit is reached. */
  hintOf(name: string, names: readonly string[]): string {
    return ++this.hints > HINTS_MAX ? '' : `, ${hintOf(name, names)}`;
  }

  doubt(path: Path, text: string): void {
    this.doubts.push({ path, text });
  }

  /** Resolves a time to a whole number of ticks. */
  ticks(range: Ranged<Time>, max = range.max): number {
    const low = this.inTicks(range, range.low);
    const high = this.inTicks(range, range.high);
    if (!Number.isInteger(low) || !Number.isInteger(high)) {
      const tick = timeText(1, this.tickMicros);
      if (!Number.isNaN(low + high))
        this.refuse(range, `must be a multiple of the tick length, ${tick}`);
      return NaN;
    }
    if (!this.isWithin(range, low, high, max)) return NaN;
    return this.chosen(range, low, high, (ticks) => this.timeInWords(ticks));
  }

  /**
   * Converts a default duration to ticks, rounding up.
   * @param path the path of the omitted key
   */
  defaultTicks(path: Path, text: string): number {
    const time = timeOf(text)!;
    if ('ticks' in time) return time.ticks;
    if (time.micros === 0) return 0;
    if (this.tickMicros === undefined) {
      this.report(
        path,
        'is missing: it has no default with `tick: course`, so specify it in ticks',
      );
      return NaN;
    }
    return Math.ceil(time.micros / this.tickMicros);
  }

  /** Resolves a time to a possibly fractional number of ticks, at least 1. */
  mean(range: Ranged<Time>): number {
    const low = this.inTicks(range, range.low);
    const high = this.inTicks(range, range.high);
    if (Number.isNaN(low + high) || !this.isWithin(range, low, high, range.max)) return NaN;
    return this.between(range, low, high, (ticks) => this.timeInWords(ticks));
  }

  /** Resolves a rate to the mean number of ticks between occurrences, at least 1. */
  interval(range: Ranged<Rate>): number {
    const longest = this.perTicks(range, range.low) / range.low.count;
    const shortest = this.perTicks(range, range.high) / range.high.count;
    if (Number.isNaN(shortest + longest)) return NaN;
    if (shortest < 1)
      this.refuse(range, `must be at most one per tick (${timeText(1, this.tickMicros)})`);
    else if (shortest > longest) this.refuse(range, 'the lower end of a range must come first');
    else if (longest > range.max) this.refuse(range, `must be at least one per ${range.max} ticks`);
    return this.between(range, shortest, longest, (ticks) => this.rateInWords(1 / ticks));
  }

  /** Resolves a rate to a count per 1,000 ticks. */
  perThousand(range: Ranged<Rate>): number {
    const low = range.low.count / (this.perTicks(range, range.low) / 1000);
    const high = range.high.count / (this.perTicks(range, range.high) / 1000);
    return this.between(range, low, high, (count) => this.rateInWords(count / 1000));
  }

  /** Resolves a real number, usually a fraction from 0 to 1. */
  share(range: Ranged<number>): number {
    const { low, high } = range;
    if (!this.isWithin(range, low, high, range.max)) return NaN;
    return this.between(range, low, high, (share) => `${rounded(100 * share)}%`);
  }

  /**
   * Resolves an integer.
   * @param rule explains the limit `max` in the error message
   */
  count(range: Ranged<number>, max = range.max, rule?: string): number {
    const { low, high } = range;
    if (!this.isWithin(range, low, high, max, rule)) return NaN;
    const [unit = ''] = /(B|ppm)$/.exec(range.text) ?? [];
    return this.chosen(range, low, high, (count) => `${count}${unit}`);
  }

  /** Returns the address, reporting a problem unless it is one of the nodes. */
  node(placed: Placed<Address>, nodes: number): Address {
    return this.host(placed, { nodes, clients: [] });
  }

  /** Returns the address, reporting a problem unless it is an existing node or client. */
  host({ path, value }: Placed<Address>, hosts: Hosts): Address {
    const why = Number.isNaN(value) ? undefined : whyNoHost(value, hosts);
    if (why !== undefined) this.report(path, why);
    return value;
  }

  private chosen({ path }: Written, low: number, high: number, inWords: InWords): number {
    if (low === high) return low;
    const value = this.chooser.whole(this.nameOf(path), low, high);
    this.drawn.push({ path, value: inWords(value) });
    return value;
  }

  private between({ path }: Written, low: number, high: number, inWords: InWords): number {
    if (low === high) return low;
    const value = this.chooser.between(this.nameOf(path), low, high);
    this.drawn.push({ path, value: inWords(value) });
    return value;
  }

  private timeInWords(ticks: number): string {
    const sign = ticks < 0 ? '-' : '';
    return `${sign}${ticksInWords(rounded(Math.abs(ticks)), this.tickMicros)}`;
  }

  private rateInWords(perTick: number): string {
    if (this.tickMicros === undefined) return `${rounded(perTick)}/tick`;
    return `${rounded((perTick * 1_000_000) / this.tickMicros)}/s`;
  }

  /**
   * Returns a range's stream name, such as `faults["crash at 5s"].crash.restartAfter`. Outside
   * named list elements, this is the plain path.
   */
  private nameOf(path: Path): string {
    for (let length = path.length; length > 0; length--) {
      const name = this.names.get(JSON.stringify(path.slice(0, length)));
      if (name !== undefined) return `${name}${suffixText(path.slice(length))}`;
    }
    return pathText(path);
  }

  private inTicks(range: Written, time: Time): number {
    if ('ticks' in time) return time.ticks;
    if (this.tickMicros !== undefined) return time.micros / this.tickMicros;
    this.refuse(range, 'with `tick: course`, times must be in ticks, such as 5 ticks');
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
    const inWords = (limit: number) =>
      typeof range.low === 'number' ? `${limit}` : timeText(limit, this.tickMicros);
    if (low > high) this.refuse(range, 'the lower end of a range must come first');
    else if (low < range.min) this.refuse(range, `must be at least ${inWords(range.min)}`);
    else if (high > max) this.refuse(range, `must be at most ${inWords(max)}${because}`);
    else return true;
    return false;
  }

  private refuse({ path, text }: Written, why: string): void {
    // Both ends of a range can produce the same message; report it once.
    const problem = `cannot be ${shown(text)}: ${why}`;
    if (this.problems.at(-1)?.text !== problem) this.report(path, problem);
  }
}
