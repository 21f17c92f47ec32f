/** The command interface, and helpers for parsing arguments. */

import { parseInteger as parseDecimal } from '../../../hash-table/data/numbers';
import type { CommandStore, KeyAccess } from './command-store';
import { strictTextOf, textOf } from '../protocol/byte-string';
import { unsupportedCommandError } from './unsupported-commands';
import { error, type RespVersion } from '../protocol/reply';
import type { ServerContext } from './server-context';
import type { ClientSession } from './client-session';

/** One invocation of a command that can also run within a script or transaction. */
export interface DataCall {
  /** The command name in lowercase. */
  readonly name: string;
  /**
   * The command name as sent, followed by the arguments, as byte strings. The argument count has already been
   * checked against the command's arity.
   */
  readonly args: readonly string[];
  /**
   * The RESP version for the reply, fixed at request time so that a later HELLO cannot change it.
   */
  readonly protocol: RespVersion;
  readonly store: KeyAccess;
  /** The wall-clock time in Unix milliseconds. */
  readonly now: () => number;
  /** Adds `bytes` to the connection's memory usage until the command replies. */
  readonly hold: (bytes: number) => void;
  /** Sends the encoded reply. Must be called exactly once. */
  readonly respond: (reply: string) => void;
}

/** One invocation of a command on a connection. */
export interface CommandCall extends DataCall {
  readonly session: ClientSession;
  readonly store: CommandStore;
  readonly server: ServerContext;
}

export type DataCommand = RespCommand<DataCall>;

export interface RespCommand<Call = CommandCall> {
  /** The command name in lowercase. */
  readonly name: string;
  /** Number of arguments, including the command name. As in Redis, -N means at least N. */
  readonly arity: number;
  readonly summary: string;
  readonly group: 'string' | 'generic' | 'scripting' | 'transactions' | 'connection' | 'server';
  readonly isWrite?: true;
  /** Whether the reply is sent as soon as it is ready, instead of in request order. */
  readonly isUnordered?: true;
  /** Key positions: first, last (negative counts from the end) and step. */
  readonly keys?: readonly [number, number, number];
  /** Executes the command. It may throw a CommandError only before it has had any effect. */
  readonly run: (call: Call) => void;
}

/**
 * An error whose message is sent to the client as the error reply. The message must start with an
 * error code such as ERR.
 */
export class CommandError extends Error {}

/** Encodes a CommandError as a reply, and rethrows any other error. */
export function errorReplyOf(problem: unknown): string {
  if (!(problem instanceof CommandError)) throw problem;
  return error(problem.message);
}

export const SYNTAX_ERROR = 'ERR syntax error';
export const NOT_AN_INTEGER = 'ERR value is not an integer or out of range';
export const INT64_MIN = -(1n << 63n);
/** The maximum number of bytes of a client's input that an error message repeats. */
export const SHOWN_MAX = 128;

const KEY_BYTES_MAX = 1024;
const PATTERN_BYTES_MAX = 4096;

export function parseKey(arg: string): string {
  if (arg.length === 0) throw new CommandError('ERR invalid key: must not be empty');
  if (arg.length > KEY_BYTES_MAX) {
    throw new CommandError(
      `ERR invalid key: ${arg.length} bytes exceeds the limit of ${KEY_BYTES_MAX}`,
    );
  }
  if (arg.startsWith('\0'))
    throw new CommandError('ERR invalid key: must not start with a NUL byte');
  const key = strictTextOf(arg);
  if (key === undefined) throw new CommandError('ERR invalid key: must be valid UTF-8');
  return key;
}

/** Parses a 64-bit integer argument, as Redis does. */
export function parseInt64(arg: string): bigint {
  const value = parseDecimal(arg);
  if (value === undefined) throw new CommandError(NOT_AN_INTEGER);
  return value;
}

/** Like `parseInt64`, but rounds beyond 2^53, so callers must check their own range. */
export function parseInteger(arg: string): number {
  return Number(parseInt64(arg));
}

/**
 * Rejects glob patterns that are too long, because matching blocks the event loop for up to
 * (pattern length × text length) steps.
 */
export function requireShortPatterns(patterns: readonly string[]): void {
  if (patterns.reduce((bytes, { length }) => bytes + length, 0) > PATTERN_BYTES_MAX) {
    throw new CommandError(`ERR pattern too long: use at most ${PATTERN_BYTES_MAX} bytes`);
  }
}

/** Decodes an option or subcommand name to lowercase. */
export function parseKeyword(arg: string | undefined): string {
  return arg?.toLowerCase() ?? '';
}

/** Decodes the start of an argument for an error message. */
export function excerptOf(arg: string, bytesMax = SHOWN_MAX): string {
  return textOf(arg.slice(0, bytesMax));
}

export function hasArity({ arity }: RespCommand, args: readonly string[]): boolean {
  return arity < 0 ? args.length >= -arity : args.length === arity;
}

export function arityError(name: string): string {
  return `ERR wrong number of arguments for '${name}' command`;
}

/** The error for an unsupported subcommand, with a reason if it is a known Redis subcommand. */
export function unknownSubcommandError(command: string, name: string): string {
  return (
    unsupportedCommandError(`${command}|${name}`) ??
    `ERR unknown subcommand '${name.slice(0, SHOWN_MAX)}' of ${command.toUpperCase()}`
  );
}
