/** The form in which scripts and transactions travel to the node that evaluates them. */

import { byteStringOf, bytesOf } from '../protocol/byte-string';
import { bulk, type RespVersion } from '../protocol/reply';

/** A command name and its arguments, as byte strings. */
export type Words = readonly string[];

export interface Procedure {
  /**
   * Determines the reply: that of the only `command`, the array of a `transaction`, or the
   * `encodeList` of the replies to one key's `part` of a transaction.
   */
  readonly kind: 'command' | 'transaction' | 'part';
  readonly protocol: RespVersion;
  readonly commands: readonly Words[];
}

export function encodeProcedure({ kind, protocol, commands }: Procedure): string {
  return encodeList([kind, String(protocol), ...commands.map(encodeList)]);
}

/** Returns undefined for malformed input, which a client of the RINGSIM command can send. */
export function decodeProcedure(encoded: string): Procedure | undefined {
  const [kind, protocol, ...rest] = decodeList(encoded);
  // A word may become a stored value, and a slice would keep the whole procedure in memory.
  const commands = rest.map((words) =>
    decodeList(words).map((word) => byteStringOf(bytesOf(word))),
  );
  if (kind !== 'command' && kind !== 'transaction' && kind !== 'part') return undefined;
  if (kind === 'command' && commands.length !== 1) return undefined;
  return { kind, protocol: protocol === '3' ? 3 : 2, commands };
}

export function encodeScript(source: string, keys: Words, args: Words): string {
  const commands = [['eval', source, String(keys.length), ...keys, ...args]];
  return encodeProcedure({ kind: 'command', protocol: 2, commands });
}

export function encodeTransaction(commands: readonly Words[]): string {
  return encodeProcedure({ kind: 'transaction', protocol: 2, commands });
}

export function encodeList(items: Words): string {
  return items.map(bulk).join('');
}

/** Returns an empty list for malformed input. */
export function decodeList(encoded: string): string[] {
  const header = /\$(\d{1,9})\r\n/y;
  const items: string[] = [];
  while (header.lastIndex !== encoded.length) {
    const length = header.exec(encoded)?.[1];
    if (length === undefined) return [];
    const end = header.lastIndex + Number(length);
    items.push(encoded.slice(header.lastIndex, end));
    header.lastIndex = end + 2;
  }
  return items;
}
