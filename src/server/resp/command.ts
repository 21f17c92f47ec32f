/** What a command is, and how it reads its arguments. */

import { isUtf8 } from 'node:buffer';
import type { OrderedStore } from './ordered-store';
import { refusalOfCommand } from './refused-commands';
import type { Protocol } from './reply';
import type { ServerFacts } from './server-facts';
import type { Session } from './session';

/** One request to a command. */
export interface Call {
  /** The command's name in small letters. */
  readonly name: string;
  /** The name as it came and the arguments, as many as its arity asks for. */
  readonly words: readonly Buffer[];
  /** In which its reply is to be, whatever the client asks for in the meantime. */
  readonly protocol: Protocol;
  readonly session: Session;
  readonly store: OrderedStore;
  readonly server: ServerFacts;
  /** Charges the connection for bytes that the command keeps until it answers. */
  readonly hold: (bytes: number) => void;
  /** To be called once. */
  readonly answer: (reply: string) => void;
}

export interface Command {
  /** In small letters. */
  readonly name: string;
  /** How many words a request has with the name; where less than 0, so many or more. */
  readonly arity: number;
  readonly summary: string;
  readonly group: 'string' | 'generic' | 'connection' | 'server';
  readonly isWrite?: true;
  /** Where its keys are: the first word, the last (from the end where less than 0) and how far apart. */
  readonly keys?: readonly [number, number, number];
  /** Does it, or throws a CommandError before anything has been done. */
  readonly run: (call: Call) => void;
}

/** The message is the reply, which begins with its code. */
export class CommandError extends Error {}

export const SYNTAX_ERROR = 'ERR syntax error';

const KEY_BYTES_MAX = 1024;
const PATTERN_BYTES_MAX = 4096;
const WHOLE = /^(?:0|-?[1-9][0-9]{0,18})$/;

export function keyOf(word: Buffer): string {
  if (word.length === 0) throw new CommandError('ERR invalid key: it is empty');
  if (word.length > KEY_BYTES_MAX) {
    throw new CommandError(`ERR invalid key: ${word.length} bytes are more than ${KEY_BYTES_MAX}`);
  }
  if (word[0] === 0) throw new CommandError('ERR invalid key: it begins with U+0000');
  if (!isUtf8(word)) throw new CommandError('ERR invalid key: it is not UTF-8');
  return word.toString('utf8');
}

/** Accepts 64-bit integers, as Redis does. The result is rounded beyond 2^53, so callers must check their own range. */
export function integerOf(word: Buffer): number {
  const text = word.toString('latin1');
  if (!WHOLE.test(text) || BigInt.asIntN(64, BigInt(text)) !== BigInt(text)) {
    throw new CommandError('ERR value is not an integer or out of range');
  }
  return Number(text);
}

/** Matching blocks the event loop for up to (pattern length × text length) steps. */
export function requireShortPatterns(patterns: readonly Buffer[]): void {
  if (patterns.reduce((bytes, { length }) => bytes + length, 0) > PATTERN_BYTES_MAX) {
    throw new CommandError(`ERR pattern too long: use at most ${PATTERN_BYTES_MAX} bytes`);
  }
}

/** An option or a subcommand, in small letters. */
export function wordOf(word: Buffer | undefined): string {
  return word?.toString('latin1').toLowerCase() ?? '';
}

export function wrongNumber(name: string): string {
  return `ERR wrong number of arguments for '${name}' command`;
}

/** The error for a subcommand that is not served, with the reason if Redis has it. */
export function unknownSubcommand(command: string, name: string): string {
  return (
    refusalOfCommand(`${command}|${name}`) ??
    `ERR unknown subcommand '${name.slice(0, 128)}' of ${command.toUpperCase()}`
  );
}
