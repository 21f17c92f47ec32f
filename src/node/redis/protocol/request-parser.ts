/** An incremental parser for RESP requests: arrays of bulk strings, and inline commands. */

import { byteStringOf } from './byte-string';
import { InputBuffer } from './input-buffer';
import { splitInlineCommand } from './inline-command';

export interface RespRequest {
  /**
   * The command name and arguments, as byte strings. If an argument exceeded a size limit, it and all later ones are
   * omitted.
   */
  readonly args: readonly string[];
  /**
   * The error to reply with if the request is too large. The parser still consumes the whole
   * request, so the connection remains usable.
   */
  readonly rejection: string | undefined;
}

/** Malformed input. The start of the next request cannot be found, so the connection must close. */
export class ProtocolError extends Error {}

export const VALUE_BYTES_MAX = 1_048_576;
const LINE_BYTES_MAX = 65_536;
/** Maximum size of a length header, such as `$5`. */
const LENGTH_LINE_BYTES_MAX = 32;
const ARGS_MAX = 1_048_576;
/**
 * The longest oversized bulk string that the parser skips. A longer one is a protocol error, as in
 * Redis.
 */
const SKIPPED_BYTES_MAX = 536_870_912;
/** Approximate memory overhead per argument. */
const ARG_OVERHEAD_BYTES = 100;

const ARRAY = 0x2a;
const STRING = 0x24;
const MINUS = 0x2d;
const ZERO = 0x30;
const CARRIAGE_RETURN = 0x0d;
const LINE_FEED = 0x0a;

/** Approximate memory of a parsed request. */
export function requestBytes({ args }: Pick<RespRequest, 'args'>): number {
  return args.reduce((bytes, { length }) => bytes + length + ARG_OVERHEAD_BYTES, 0);
}

export class RequestParser {
  private readonly incoming = new InputBuffer();
  private args: string[] = [];
  private argsRemaining = 0;
  /** Length of the next argument, once its header has been parsed. */
  private argLength: number | undefined;
  private bytesToSkip = 0;
  private cost = 0;
  private rejection: string | undefined;

  push(chunk: Uint8Array): void {
    this.incoming.push(chunk);
  }

  /** Approximate memory of the input that has not been returned as a request. */
  get heldBytes(): number {
    return this.incoming.heldBytes + this.cost;
  }

  /** Whether any input has been received but not yet returned as a request. */
  get hasPartialRequest(): boolean {
    return this.incoming.length > 0 || this.argsRemaining > 0;
  }

  /**
   * Returns the next request, or undefined if it is incomplete.
   * @param bytesMax size limit; a larger request is skipped and returned with a `rejection`
   * @throws ProtocolError
   */
  next(bytesMax: number): RespRequest | undefined {
    for (;;) {
      if (this.argsRemaining > 0) return this.takeArgs(bytesMax) ? this.finish() : undefined;
      const first = this.incoming.peek();
      if (first === undefined) return undefined;
      if (first !== ARRAY) {
        const args = this.takeInline();
        if (args === undefined) return undefined;
        if (args.length > 0) return { args, rejection: undefined };
      } else {
        const count = this.takeLength('multibulk length', ARGS_MAX);
        if (count === undefined) return undefined;
        this.argsRemaining = Math.max(count, 0);
      }
    }
  }

  /** Parses an inline command. A blank line gives an empty array. */
  private takeInline(): string[] | undefined {
    const line = this.takeLine(LINE_BYTES_MAX, 'too big inline request');
    if (line === undefined) return undefined;
    const args = splitInlineCommand(byteStringOf(line));
    if (args === undefined) throw new ProtocolError('unbalanced quotes in request');
    return args;
  }

  private takeLine(bytesMax: number, problem: string): Uint8Array | undefined {
    const line = this.incoming.takeLine();
    if ((line?.length ?? this.incoming.length) > bytesMax) throw new ProtocolError(problem);
    return line;
  }

  /** Parses a length header, ignoring its leading type byte. */
  private takeLength(name: string, max: number): number | undefined {
    const line = this.takeLine(LENGTH_LINE_BYTES_MAX, `invalid ${name}`);
    if (line === undefined) return undefined;
    const length = parseInteger(line, 1);
    if (length === undefined || length > max) throw new ProtocolError(`invalid ${name}`);
    return length;
  }

  /** Returns true once all arguments of the request have been consumed. */
  private takeArgs(bytesMax: number): boolean {
    while (this.argsRemaining > 0) {
      if (this.bytesToSkip > 0) {
        this.bytesToSkip -= this.incoming.skip(this.bytesToSkip);
        if (this.bytesToSkip > 0) return false;
        this.argsRemaining--;
        continue;
      }
      this.argLength ??= this.takeArgLength();
      if (this.argLength === undefined) return false;
      this.rejection ??= this.checkSize(this.argLength, bytesMax);
      if (this.rejection !== undefined) {
        this.bytesToSkip = this.argLength + 2;
        this.argLength = undefined;
        continue;
      }
      const arg = this.incoming.take(this.argLength + 2);
      if (arg === undefined) return false;
      this.addArg(arg, this.argLength);
    }
    return true;
  }

  private takeArgLength(): number | undefined {
    const first = this.incoming.peek();
    if (first === undefined) return undefined;
    if (first !== STRING) {
      throw new ProtocolError(`expected '$', got '${String.fromCharCode(first)}'`);
    }
    const length = this.takeLength('bulk length', SKIPPED_BYTES_MAX);
    if (length !== undefined && length < 0) throw new ProtocolError('invalid bulk length');
    return length;
  }

  private checkSize(length: number, bytesMax: number): string | undefined {
    if (length > VALUE_BYTES_MAX) {
      return `argument of ${length} bytes exceeds the limit of ${VALUE_BYTES_MAX} bytes`;
    }
    const cost = this.cost + length + ARG_OVERHEAD_BYTES;
    return cost > bytesMax ? `request exceeds the limit of ${bytesMax} bytes` : undefined;
  }

  /**
   * Adds a bulk string to the arguments of the current request.
   * @param arg the argument, including its trailing CRLF
   */
  private addArg(arg: Uint8Array, length: number): void {
    if (arg[length] !== CARRIAGE_RETURN || arg[length + 1] !== LINE_FEED) {
      throw new ProtocolError('bulk string does not match its declared length');
    }
    this.args.push(byteStringOf(arg.subarray(0, length)));
    this.cost += length + ARG_OVERHEAD_BYTES;
    this.argLength = undefined;
    this.argsRemaining--;
  }

  private finish(): RespRequest {
    const { args, rejection } = this;
    this.args = [];
    this.cost = 0;
    this.rejection = undefined;
    return { args, rejection };
  }
}

/** Parses the bytes from `start` on as a decimal integer; undefined if they are not one. */
function parseInteger(bytes: Uint8Array, start: number): number | undefined {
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
