/**
 * Messages of the gossiped heartbeat protocol. The phi accrual protocol uses them too, except for
 * `gossip`.
 */

import { ADDRESS_MAX, nodeName } from '../../host/base/address';
import { type Field, unsigned } from '../../host/base/fields';
import { Catalog } from '../../host/base/message';
import { countRows, ROW_WORDS, type Rows, widen } from './rows';

export type HeartbeatMessage =
  /** Asks a seed node to add the sender to the group. Retried until a reply arrives. */
  | { readonly kind: 'joinRequest'; readonly incarnation: number; readonly heartbeat: number }
  /** The reply to a join request. Carries one chunk of the seed node's member table. */
  | { readonly kind: 'joinReply'; readonly rows: Rows }
  /** One chunk of the sender's member table. The first row describes the sender. */
  | { readonly kind: 'gossip'; readonly rows: Rows }
  /** Notifies the receiver that it was removed and must rejoin with a higher incarnation. */
  | { readonly kind: 'removalNotice'; readonly incarnation: number }
  /**
   * Sent once to every member on a graceful leave. A member that misses it removes the sender after
   * a timeout instead.
   */
  | { readonly kind: 'leaving'; readonly incarnation: number };

/**
 * The encoded size of one member table row. It matches the course's format: a 4-byte id, a 2-byte
 * port, and 8 bytes that hold the heartbeat and incarnation.
 */
const ROW_BYTES = 14;
/** The size of a message header: 1 byte for the message kind and 2 for the row count. */
const HEADER_BYTES = 3;
const MAX_ROWS = 0xffff;
const INT31_MAX = 0x7fffffff;

export function rowsThatFit(maxMessageBytes: number): number {
  return Math.min(MAX_ROWS, Math.floor((maxMessageBytes - HEADER_BYTES) / ROW_BYTES));
}

/** Size in bytes of a message with the given number of rows. */
export function bytesForRows(rows: number): number {
  return HEADER_BYTES + rows * ROW_BYTES;
}

const rowsField: Field<Rows> = {
  size: (rows) => 2 + countRows(rows) * ROW_BYTES,
  digest: (rows, digest) => {
    if ('packed' in rows) digest.addPackedTriples(rows.packed, rows.start, rows.end);
    else digest.addWords(rows.words, rows.start, rows.end);
  },
  write: (rows, writer) => {
    const { words, start, end } = widen(rows);
    writer.u16((end - start) / ROW_WORDS);
    for (let i = start; i < end; i += ROW_WORDS) {
      writer.u32(words[i]!);
      writer.u16(0);
      writer.u32(words[i + 1]!);
      writer.u32(words[i + 2]!);
    }
  },
  read: (reader) => {
    const announced = reader.u16();
    const enough = announced * ROW_BYTES <= reader.remaining();
    if (!enough) reader.refuse();
    const words = new Int32Array(enough ? announced * ROW_WORDS : 0);
    for (let i = 0; i < words.length; i += ROW_WORDS) {
      const id = reader.u32();
      const port = reader.u16();
      words[i] = id;
      words[i + 1] = reader.u32();
      words[i + 2] = reader.u32();
      const inRange = words[i]! > 0 && words[i + 1]! >= 0 && words[i + 2]! >= 0;
      if (port !== 0 || id > ADDRESS_MAX || !inRange) reader.refuse();
    }
    return { words, start: 0, end: words.length };
  },
  plain: (rows) => {
    const { words, start, end } = widen(rows);
    return Array.from({ length: (end - start) / ROW_WORDS }, (_, i) => {
      const at = start + i * ROW_WORDS;
      return { member: nodeName(words[at]!), incarnation: words[at + 1], heartbeat: words[at + 2] };
    });
  },
};

export const heartbeatMessages = Catalog.of<HeartbeatMessage>({
  joinRequest: {
    number: 1,
    fields: { incarnation: unsigned(INT31_MAX), heartbeat: unsigned(INT31_MAX) },
  },
  joinReply: { number: 2, fields: { rows: rowsField } },
  gossip: { number: 3, fields: { rows: rowsField } },
  removalNotice: { number: 4, fields: { incarnation: unsigned(INT31_MAX) } },
  leaving: { number: 5, fields: { incarnation: unsigned(INT31_MAX) } },
});
