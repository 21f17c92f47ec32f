/**
 * Encodes RESP replies as Latin-1 strings (one character per byte). Values use the same
 * representation, so a reply can be written to a socket without an extra copy.
 */

import { toByteString } from './byte-string';

export type RespVersion = 2 | 3;

export const OK = '+OK\r\n';

/**
 * Encodes a simple string reply.
 * @param text must not contain line breaks
 */
export function simple(text: string): string {
  return `+${text}\r\n`;
}

/**
 * Encodes an error reply.
 * @param text an uppercase error code followed by a message; line breaks become spaces
 */
export function error(text: string): string {
  return `-${toByteString(text.replace(/[\r\n]/g, ' '))}\r\n`;
}

export function integer(number: number | bigint): string {
  return `:${number}\r\n`;
}

export function bulk(characters: string): string {
  return `$${characters.length}\r\n${characters}\r\n`;
}

export function array(items: readonly string[]): string {
  return `*${items.length}\r\n${items.join('')}`;
}

export function nullReply(protocol: RespVersion): string {
  return protocol === 3 ? '_\r\n' : '$-1\r\n';
}

export function nullArray(protocol: RespVersion): string {
  return protocol === 3 ? '_\r\n' : '*-1\r\n';
}

/** Encodes a map of already encoded values. RESP2 has no maps, so it gets a flat array. */
export function map(
  entries: readonly (readonly [string, string])[],
  protocol: RespVersion,
): string {
  const items = entries.flatMap(([name, reply]) => [bulk(name), reply]);
  return protocol === 3 ? `%${entries.length}\r\n${items.join('')}` : array(items);
}

export function set(items: readonly string[], protocol: RespVersion): string {
  return protocol === 3 ? `~${items.length}\r\n${items.join('')}` : array(items);
}

/** Encodes human-readable text: a verbatim string in RESP3, or a bulk string in RESP2. */
export function verbatim(text: string, protocol: RespVersion): string {
  const characters = toByteString(text);
  return protocol === 3 ? `=${characters.length + 4}\r\ntxt:${characters}\r\n` : bulk(characters);
}
