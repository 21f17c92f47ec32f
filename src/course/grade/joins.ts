/** Tracks the `joined` lines of a log: which node reported the join of which other node. */

import type { LogEntry } from '../dbg-log';
import { NAMES_MAX } from './grading-budget';
import { LineSample } from './line-sample';
import type { NodeNames } from './node-names';

/** A bitset of small integers. It must be compact, because 1,000 nodes form a million pairs. */
class NumberSet {
  size = 0;
  private bits = new Uint8Array(16);

  /** Adds a number, and returns whether it was new. */
  add(number: number): boolean {
    const byte = number >>> 3;
    if (byte >= this.bits.length) {
      const { bits } = this;
      this.bits = new Uint8Array(2 * byte);
      this.bits.set(bits);
    }
    const bit = 1 << (number & 7);
    if ((this.bits[byte]! & bit) !== 0) return false;
    this.bits[byte]! |= bit;
    this.size++;
    return true;
  }

  has(number: number): boolean {
    return ((this.bits[number >>> 3] ?? 0) & (1 << (number & 7))) !== 0;
  }
}

interface Observer {
  readonly texts: NumberSet;
  /** The distinct join messages that this node logged about other nodes. */
  readonly others: NumberSet;
}

interface JoinText {
  readonly fields: readonly string[];
  /** Undefined if the log has too many distinct texts. */
  readonly number: number | undefined;
  /** The node that joined, or undefined if the text is malformed. */
  readonly member: string | undefined;
}

const CACHED_TEXTS_MAX = 4096;

export class Joins {
  /** Number of lines discarded because the log has too many distinct names. */
  discarded = 0;
  /** Lines that are malformed or refer to a node that does not exist. */
  readonly unexpected = new LineSample();
  /**
   * Assigns a number to each distinct join message. Like the course's grader, this compares only
   * fields 4 to 7 of a log line.
   */
  private readonly texts = new Map<string, number>();
  /** Recently parsed texts. In a large cluster, hundreds of nodes log each one. */
  private readonly parsed = new Map<string, JoinText>();
  private readonly observers = new Map<string, Observer>();

  constructor(
    private readonly nodes: number,
    private readonly names: NodeNames,
  ) {}

  add(entry: LogEntry): void {
    const { address, text } = entry;
    const { fields, number, member } = this.parsed.get(text) ?? this.parse(entry);
    const observer = this.observerAt(address);
    if (number === undefined || observer === undefined) {
      this.discarded++;
      return;
    }
    const isNew = observer.texts.add(number);
    if (!fields.includes(address)) observer.others.add(number);
    const isValid = member !== undefined && this.names.has(member) && this.names.has(address);
    if (isNew && !isValid) this.unexpected.addEntry(entry);
  }

  /** Counts the distinct (observer, joined node) pairs and the distinct observers. */
  counts(): { pairs: number; observers: number } {
    let pairs = 0;
    for (const { texts } of this.observers.values()) pairs += texts.size;
    return { pairs, observers: this.observers.size };
  }

  /** Whether every node logged the join of every other node. Nodes may also log their own joins. */
  areComplete(): boolean {
    const { nodes } = this;
    if (this.discarded > 0) return false;
    if (this.counts().pairs === nodes * nodes) return true;
    const all = [...this.observers.values()];
    return all.filter(({ others }) => others.size === nodes - 1).length === nodes;
  }

  /**
   * Adds to `lines` an example of each required join line that the log lacks. A node need not log
   * its own join unless it is the only node.
   */
  addMissing(lines: LineSample): void {
    const names = this.names.all();
    const numbers = names.map((name) => this.texts.get(textOf(name)));
    for (const name of names) {
      const texts = this.observers.get(name)?.texts;
      for (const [i, member] of names.entries()) {
        const number = numbers[i];
        const isThere = number !== undefined && texts?.has(number) === true;
        if (isThere || (member === name && names.length > 1)) continue;
        lines.add(` ${name} [t] ${textOf(member)} time t`);
      }
    }
  }

  private parse({ text, line }: LogEntry): JoinText {
    const fields = text.split(' ', 4);
    const [, name = ''] = fields;
    const compared = fields.join(' ');
    const member = compared === textOf(name) ? name : undefined;
    const parsed = { fields, number: this.numberOf(compared), member };
    if (this.parsed.size === CACHED_TEXTS_MAX) this.parsed.clear();
    // A text from a file is a slice, which would keep a whole block of the file in memory.
    if (line === undefined) this.parsed.set(text, parsed);
    return parsed;
  }

  private numberOf(text: string): number | undefined {
    const known = this.texts.get(text);
    if (known !== undefined) return known;
    const number = this.texts.size;
    if (number >= NAMES_MAX) return undefined;
    this.texts.set(text, number);
    return number;
  }

  private observerAt(address: string): Observer | undefined {
    const known = this.observers.get(address);
    if (known !== undefined) return known;
    if (this.observers.size >= NAMES_MAX) return undefined;
    const observer = { texts: new NumberSet(), others: new NumberSet() };
    this.observers.set(address, observer);
    return observer;
  }
}

/** The expected text of a join line, without the time. */
function textOf(member: string): string {
  return `Node ${member} joined at`;
}
