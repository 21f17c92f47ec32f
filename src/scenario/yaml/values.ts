/** Quantities of a scenario file as numbers: in ticks, and with one value drawn from each range. */

import type { Address } from '../../node/address';
import { RandomRoot } from '../../simulation/random';
import { shown } from '../input-error';
import { hintOf } from '../nearest-word';
import { ticksInWords } from '../time-words';
import { type Hosts, whyNoHost } from '../require';
import type { Path, Problem } from './tree';
import { given } from './given';
import { type Rate, type Time, timeOf, timeText } from './quantities';

/** A value of a range that the seed draws from; a single value is a range of one. */
export interface Ranged<T> {
  readonly path: Path;
  /** As it was written. */
  readonly text: string;
  readonly low: T;
  readonly high: T;
  /** What is allowed: ticks for a time, else the number's own unit. */
  readonly min: number;
  readonly max: number;
}

/** A value with where it stands. */
export interface Placed<T> {
  readonly path: Path;
  readonly value: T;
}

/** Chooses from a range: a whole number, or any number where the range is not of whole ones. */
export interface Chooser {
  /** @param name of the range, of no other */
  whole(name: string, low: number, high: number): number;
  between(name: string, low: number, high: number): number;
}

/** The least, or the most, of every range. */
export const LEAST: Chooser = { whole: (_, low) => low, between: (_, low) => low };
export const MOST: Chooser = { whole: (_, _low, high) => high, between: (_, _low, high) => high };

/** What a seed draws: from a stream for each range, so that one more changes no other draw. */
export function drawnBy(seed: string): Chooser {
  const root = new RandomRoot(seed);
  const stream = (name: string) => root.stream(`range ${name}`);
  return {
    whole: (name, low, high) => stream(name).whole(low, high),
    between: (name, low, high) => stream(name).between(low, high),
  };
}

/** `faults[2].for` */
export function pathText(path: Path): string {
  return suffixText(path).replace(/^\./, '');
}

function suffixText(path: Path): string {
  return path.map((part) => (typeof part === 'number' ? `[${part}]` : `.${part}`)).join('');
}

/** So many problems of a file are told with a hint: to look for what was meant takes long among many names. */
const HINTS_MAX = 50;

/** A range, and what came of it. */
export interface Draw {
  readonly path: Path;
  readonly value: string;
}

/** What is in a file, and where. */
type Written = Pick<Ranged<unknown>, 'path' | 'text'>;
type InWords = (value: number) => string;

/** So many digits are told of what need not be a whole number. */
const DIGITS = 6;

function rounded(value: number): number {
  return Number.isInteger(value) ? value : Number(value.toPrecision(DIGITS));
}

export class Values {
  /** What was found wrong. Such a value is NaN, which is neither more nor less than others. */
  readonly problems: Problem[] = [];
  /** What makes sense, and is hardly meant. */
  readonly doubts: Problem[] = [];
  /** What was drawn from ranges, in the words of files. */
  readonly drawn: Draw[] = [];
  /** By path as JSON, and how many have each of them. */
  private readonly names = new Map<string, string>();
  private readonly namesakes = new Map<string, number>();
  private hints = 0;

  constructor(
    readonly tickMicros: number | undefined,
    private readonly chooser: Chooser,
  ) {}

  /**
   * Gives an item of a list a name by which its ranges are drawn, so that it may stand anywhere in the
   * list. Where several have one name, the second is `, 2` and so on.
   */
  name(path: Path, name: string): void {
    const named = `${pathText(path.slice(0, -1))}[${JSON.stringify(name)}`;
    const count = (this.namesakes.get(named) ?? 0) + 1;
    this.namesakes.set(named, count);
    this.names.set(JSON.stringify(path), count === 1 ? `${named}]` : `${named}, ${count}]`);
  }

  /** @param basis what else it was concluded from */
  report(path: Path, text: string, basis?: Path): void {
    this.problems.push({ path, text, ...given({ basis }) });
  }

  /** Which of the names that there are somebody may have meant, to end a problem with. */
  hintOf(name: string, names: readonly string[]): string {
    return ++this.hints > HINTS_MAX ? '' : `, ${hintOf(name, names)}`;
  }

  doubt(path: Path, text: string): void {
    this.doubts.push({ path, text });
  }

  /** Whole ticks. */
  ticks(range: Ranged<Time>, max = range.max): number {
    const low = this.inTicks(range, range.low);
    const high = this.inTicks(range, range.high);
    if (!Number.isInteger(low) || !Number.isInteger(high)) {
      const tick = timeText(1, this.tickMicros);
      if (!Number.isNaN(low + high)) this.refuse(range, `no whole number of ticks of ${tick}`);
      return NaN;
    }
    if (!this.isWithin(range, low, high, max)) return NaN;
    return this.chosen(range, low, high, (ticks) => this.timeInWords(ticks));
  }

  /**
   * The ticks of a default, which the file does not say: rounded up to whole ones.
   * @param path where the file would say it
   */
  defaultTicks(path: Path, text: string): number {
    const time = timeOf(text)!;
    if ('ticks' in time) return time.ticks;
    if (time.micros === 0) return 0;
    if (this.tickMicros === undefined) {
      this.report(
        path,
        'is missing: it has no default in ticks of the course, which have no length',
      );
      return NaN;
    }
    return Math.ceil(time.micros / this.tickMicros);
  }

  /** Ticks that need not be whole, 1 or more. */
  mean(range: Ranged<Time>): number {
    const low = this.inTicks(range, range.low);
    const high = this.inTicks(range, range.high);
    if (Number.isNaN(low + high) || !this.isWithin(range, low, high, range.max)) return NaN;
    return this.between(range, low, high, (ticks) => this.timeInWords(ticks));
  }

  /** The ticks from one to the next, on average, 1 or more. */
  interval(range: Ranged<Rate>): number {
    const longest = this.perTicks(range, range.low) / range.low.count;
    const shortest = this.perTicks(range, range.high) / range.high.count;
    if (Number.isNaN(shortest + longest)) return NaN;
    if (shortest < 1) this.refuse(range, `more than one in ${timeText(1, this.tickMicros)}`);
    else if (shortest > longest) this.refuse(range, 'the first of a range is the lower one');
    else if (longest > range.max) this.refuse(range, `less than one in ${range.max} ticks`);
    return this.between(range, shortest, longest, (ticks) => this.rateInWords(1 / ticks));
  }

  /** So many in a thousand ticks. */
  perThousand(range: Ranged<Rate>): number {
    const low = range.low.count / (this.perTicks(range, range.low) / 1000);
    const high = range.high.count / (this.perTicks(range, range.high) / 1000);
    return this.between(range, low, high, (count) => this.rateInWords(count / 1000));
  }

  /** A share, 0..1. */
  share(range: Ranged<number>): number {
    const { low, high } = range;
    if (!this.isWithin(range, low, high, range.max)) return NaN;
    return this.between(range, low, high, (share) => `${rounded(100 * share)}%`);
  }

  /**
   * A whole number.
   * @param rule why it is `max` at most
   */
  count(range: Ranged<number>, max = range.max, rule?: string): number {
    const { low, high } = range;
    if (!this.isWithin(range, low, high, max, rule)) return NaN;
    const [unit = ''] = /(B|ppm)$/.exec(range.text) ?? [];
    return this.chosen(range, low, high, (count) => `${count}${unit}`);
  }

  /** A node of so many. */
  node(placed: Placed<Address>, nodes: number): Address {
    return this.host(placed, { nodes, clients: [] });
  }

  /** A node or a client of those that there are. */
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

  /** `faults["crash at 5s"].crash.restartAfter`, or where it stands if it is in nothing with a name. */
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
    this.refuse(range, 'ticks of the course have no length: give it in ticks, such as 5 ticks');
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
    if (low > high) this.refuse(range, 'the first of a range is the lower one');
    else if (low < range.min) this.refuse(range, `${inWords(range.min)} or more`);
    else if (high > max) this.refuse(range, `${inWords(max)} at most${because}`);
    else return true;
    return false;
  }

  private refuse({ path, text }: Written, why: string): void {
    // Both ends of a range may have the same to be said of them.
    const problem = `cannot be ${shown(text)}: ${why}`;
    if (this.problems.at(-1)?.text !== problem) this.report(path, problem);
  }
}
