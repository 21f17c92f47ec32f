/** Validates the arguments of `fs`, with the error codes of Node.js. */

import { Buffer } from 'buffer';
import { failure, integerOf } from '../node-errors';
import { O, O_DSYNC } from '../../machine/system-calls';

export interface Options {
  readonly encoding?: BufferEncoding | 'buffer' | null;
  readonly flag?: string | number;
  readonly mode?: number | string;
  readonly signal?: AbortSignal;
  readonly flush?: boolean;
  readonly force?: boolean;
  readonly recursive?: boolean;
  readonly throwIfNoEntry?: boolean;
  readonly withFileTypes?: boolean;
  readonly bigint?: boolean;
}

export function invalid(kind: 'TYPE' | 'VALUE', name: string, expected: string): never {
  throw failure(`ERR_INVALID_ARG_${kind}`, `The "${name}" argument must be ${expected}`, TypeError);
}

export function pathOf(given: unknown): string {
  const isFileUrl = given instanceof URL && given.protocol === 'file:';
  const text = given instanceof Uint8Array ? Buffer.from(given).toString() : given;
  const path = isFileUrl ? decodeURIComponent(given.pathname) : text;
  if (typeof path !== 'string') invalid('TYPE', 'path', 'a string, a Buffer or a file URL');
  return path.includes('\0') ? invalid('VALUE', 'path', 'without null bytes') : path;
}

export const modeOf = (mode: unknown): number =>
  integerOf(typeof mode === 'string' ? parseInt(mode, 8) : mode, 'mode') & 0o7777;

export function optionsOf(given: unknown): Options {
  const options = (typeof given === 'string' ? { encoding: given } : (given ?? {})) as Options;
  const { encoding } = options;
  if (encoding && encoding !== 'buffer' && !Buffer.isEncoding(encoding))
    invalid('VALUE', 'encoding', 'a valid encoding');
  return options;
}

export function flagsOf(given: unknown): number {
  if (typeof given === 'number') return given;
  const text = String(given);
  if (!/^(rs?|sr|wx?|xw|a[xs]?|[xs]a)\+?$/.test(text)) invalid('VALUE', 'flags', 'a valid flag');
  const bits = { w: O.CREAT | O.TRUNC, a: O.CREAT | O.APPEND, x: O.EXCL, s: O_DSYNC };
  const access = text.endsWith('+') ? O.RDWR : text.includes('r') ? 0 : O.WRONLY;
  return Object.entries(bits).reduce(
    (all, [key, bit]) => all | (text.includes(key) ? bit : 0),
    access,
  );
}

/** The result shares the memory of a view. */
export function bytesOf(data: unknown, encoding?: unknown): Uint8Array {
  if (typeof data === 'string') return Buffer.from(data, (encoding ?? 'utf8') as BufferEncoding);
  if (!ArrayBuffer.isView(data)) invalid('TYPE', 'data', 'a string, a Buffer or a typed array');
  return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
}

/** Returns the bytes and the position that the arguments of `read` or `write` select. */
export function sliceOf(
  data: unknown,
  args: unknown[],
  isRead = false,
): [Uint8Array, number | undefined] {
  if (typeof data === 'string') return [bytesOf(data, args[1]), positionOf(args[0])];
  const listed = { offset: args[0], length: args[1], position: args[2] };
  const { offset, length, position } =
    Object(args[0]) === args[0] ? (args[0] as typeof listed) : listed;
  // A write takes any invalid position for the current one.
  if (isRead && typeof position !== 'bigint' && position !== -1)
    integerOf(position ?? 0, 'position');
  const all = bytesOf(data);
  const rest = all.subarray(integerOf(offset ?? 0, 'offset', all.length));
  return [
    rest.subarray(0, integerOf(length ?? rest.length, 'length', rest.length)),
    positionOf(position),
  ];
}

function positionOf(given: unknown): number | undefined {
  const position = typeof given === 'bigint' ? Number(given) : given;
  return typeof position === 'number' && position >= 0
    ? integerOf(position, 'position')
    : undefined;
}
