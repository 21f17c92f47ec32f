/** Requests from the bytes of a connection: arrays of strings as clients send them, or lines as people type them. */

import { IncomingBytes } from './incoming-bytes';
import { inlineWords } from './inline-words';

export interface Request {
  /** The command's name and its arguments; without those from the one on that was too large. */
  readonly words: readonly Buffer[];
  /** Why it cannot be served. It was read to its end, so that the next can be. */
  readonly refusal: string | undefined;
}

/** What came is no request, and nobody can tell where the next one begins. */
export class ProtocolError extends Error {}

export const VALUE_BYTES_MAX = 1_048_576;
const LINE_BYTES_MAX = 65_536;
/** The longest line with a length. */
const LENGTH_LINE_BYTES_MAX = 32;
const WORDS_MAX = 1_048_576;
/** Strings that are longer than Redis takes are not even skipped. */
const SKIPPED_BYTES_MAX = 536_870_912;
/** What a word costs besides its bytes. */
const WORD_OVERHEAD_BYTES = 100;

const ARRAY = 0x2a;
const STRING = 0x24;
const MINUS = 0x2d;
const ZERO = 0x30;
const CARRIAGE_RETURN = 0x0d;
const LINE_FEED = 0x0a;

/** Approximate memory of a parsed request. */
export function bytesOf({ words }: Request): number {
  return words.reduce((bytes, { length }) => bytes + length + WORD_OVERHEAD_BYTES, 0);
}

export class RequestParser {
  private readonly incoming = new IncomingBytes();
  private words: Buffer[] = [];
  private wordsToCome = 0;
  /** Of the word that comes next, once it is known. */
  private wordLength: number | undefined;
  private bytesToSkip = 0;
  private cost = 0;
  private refusal: string | undefined;

  push(chunk: Buffer): void {
    this.incoming.push(chunk);
  }

  /** Approximate memory of the input that has not been returned as a request. */
  get heldBytes(): number {
    return this.incoming.heldBytes + this.cost;
  }

  /** True where there are bytes of a request that was not returned yet. */
  get isWithinRequest(): boolean {
    return this.incoming.length > 0 || this.wordsToCome > 0;
  }

  /**
   * The next request; undefined while it is not all there.
   * @param bytesMax of a request; larger ones are skipped and refused
   * @throws ProtocolError
   */
  next(bytesMax: number): Request | undefined {
    for (;;) {
      if (this.wordsToCome > 0) return this.takeWords(bytesMax) ? this.finish() : undefined;
      const first = this.incoming.peek();
      if (first === undefined) return undefined;
      if (first !== ARRAY) {
        const words = this.takeInline();
        if (words === undefined) return undefined;
        if (words.length > 0) return { words, refusal: undefined };
      } else {
        const count = this.takeLength('multibulk length', WORDS_MAX);
        if (count === undefined) return undefined;
        this.wordsToCome = Math.max(count, 0);
      }
    }
  }

  /** A line's words: none where it is blank. */
  private takeInline(): Buffer[] | undefined {
    const line = this.takeLine(LINE_BYTES_MAX, 'too big inline request');
    if (line === undefined) return undefined;
    const words = inlineWords(line);
    if (words === undefined) throw new ProtocolError('unbalanced quotes in request');
    return words;
  }

  private takeLine(bytesMax: number, problem: string): Buffer | undefined {
    const line = this.incoming.takeLine();
    if ((line?.length ?? this.incoming.length) > bytesMax) throw new ProtocolError(problem);
    return line;
  }

  /** The number in a line, after the byte that says what it is the length of. */
  private takeLength(name: string, most: number): number | undefined {
    const line = this.takeLine(LENGTH_LINE_BYTES_MAX, `invalid ${name}`);
    if (line === undefined) return undefined;
    const length = wholeNumber(line, 1);
    if (length === undefined || length > most) throw new ProtocolError(`invalid ${name}`);
    return length;
  }

  /** True once all words of the request were taken. */
  private takeWords(bytesMax: number): boolean {
    while (this.wordsToCome > 0) {
      if (this.bytesToSkip > 0) {
        this.bytesToSkip -= this.incoming.skip(this.bytesToSkip);
        if (this.bytesToSkip > 0) return false;
        this.wordsToCome--;
        continue;
      }
      this.wordLength ??= this.takeWordLength();
      if (this.wordLength === undefined) return false;
      this.refusal ??= this.tooLarge(this.wordLength, bytesMax);
      if (this.refusal !== undefined) {
        this.bytesToSkip = this.wordLength + 2;
        this.wordLength = undefined;
        continue;
      }
      const word = this.incoming.take(this.wordLength + 2);
      if (word === undefined) return false;
      this.keep(word, this.wordLength);
    }
    return true;
  }

  private takeWordLength(): number | undefined {
    const first = this.incoming.peek();
    if (first === undefined) return undefined;
    if (first !== STRING) {
      throw new ProtocolError(`expected '$', got '${String.fromCharCode(first)}'`);
    }
    const length = this.takeLength('bulk length', SKIPPED_BYTES_MAX);
    if (length !== undefined && length < 0) throw new ProtocolError('invalid bulk length');
    return length;
  }

  private tooLarge(length: number, bytesMax: number): string | undefined {
    if (length > VALUE_BYTES_MAX) {
      return `a string of ${length} bytes is larger than ${VALUE_BYTES_MAX}`;
    }
    const cost = this.cost + length + WORD_OVERHEAD_BYTES;
    return cost > bytesMax ? `a request takes more than ${bytesMax} bytes` : undefined;
  }

  /** @param word with the line break after it */
  private keep(word: Buffer, length: number): void {
    if (word[length] !== CARRIAGE_RETURN || word[length + 1] !== LINE_FEED) {
      throw new ProtocolError('a string is not as long as it says');
    }
    this.words.push(word.subarray(0, length));
    this.cost += length + WORD_OVERHEAD_BYTES;
    this.wordLength = undefined;
    this.wordsToCome--;
  }

  private finish(): Request {
    const { words, refusal } = this;
    this.words = [];
    this.cost = 0;
    this.refusal = undefined;
    return { words, refusal };
  }
}

/** Undefined where the bytes from a place on are no digits, or too many. */
function wholeNumber(bytes: Buffer, start: number): number | undefined {
  const isNegative = bytes[start] === MINUS;
  let number = 0;
  const first = isNegative ? start + 1 : start;
  for (let at = first; at < bytes.length; at++) {
    const digit = bytes[at]! - ZERO;
    if (digit < 0 || digit > 9) return undefined;
    number = number * 10 + digit;
  }
  return first === bytes.length ? undefined : isNegative ? -number : number;
}
