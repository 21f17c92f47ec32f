/** An incremental parser for RESP requests: arrays of bulk strings, and inline commands. */

import { IncomingBytes } from './incoming-bytes';
import { inlineWords } from './inline-words';

export interface Request {
  /** The command name and arguments, cut off at the first one that exceeded a size limit. */
  readonly words: readonly Buffer[];
  /**
   * Set if the request is too large. It was still consumed in full, so the connection remains
   * usable.
   */
  readonly refusal: string | undefined;
}

/** Malformed input. The start of the next request cannot be found, so the connection must close. */
export class ProtocolError extends Error {}

export const VALUE_BYTES_MAX = 1_048_576;
const LINE_BYTES_MAX = 65_536;
/** Maximum size of a length header, such as `$5`. */
const LENGTH_LINE_BYTES_MAX = 32;
const WORDS_MAX = 1_048_576;
/** The bulk string limit of Redis. A longer string is a protocol error instead of being skipped. */
const SKIPPED_BYTES_MAX = 536_870_912;
/** Approximate memory overhead per argument. */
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
  /** Length of the next argument, once its header has been parsed. */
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

  /** Whether any input has been received but not yet returned as a request. */
  get isWithinRequest(): boolean {
    return this.incoming.length > 0 || this.wordsToCome > 0;
  }

  /**
   * Returns the next request, or undefined if it is incomplete.
   * @param bytesMax size limit; a larger request is skipped and returned with a `rejection`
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

  /** Parses an inline command. A blank line gives an empty array. */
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

  /** Parses a length header, ignoring its leading type byte. */
  private takeLength(name: string, most: number): number | undefined {
    const line = this.takeLine(LENGTH_LINE_BYTES_MAX, `invalid ${name}`);
    if (line === undefined) return undefined;
    const length = wholeNumber(line, 1);
    if (length === undefined || length > most) throw new ProtocolError(`invalid ${name}`);
    return length;
  }

  /** Returns true once all arguments of the request have been consumed. */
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
      return `argument of ${length} bytes exceeds the limit of ${VALUE_BYTES_MAX} bytes`;
    }
    const cost = this.cost + length + WORD_OVERHEAD_BYTES;
    return cost > bytesMax ? `request exceeds the limit of ${bytesMax} bytes` : undefined;
  }

  /** @param word the argument, including its trailing CRLF */
  private keep(word: Buffer, length: number): void {
    if (word[length] !== CARRIAGE_RETURN || word[length + 1] !== LINE_FEED) {
      throw new ProtocolError('bulk string does not match its declared length');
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

/** Parses the bytes from `start` on as a decimal integer; undefined if they are not one. */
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
