/** Messages of the SWIM protocol. */

import { ADDRESS_MAX, nodeName } from '../../host/base/address';
import { address, type Field, unsigned } from '../../host/base/fields';
import { Catalog } from '../../host/base/message';
import { ALIVE, LEFT } from './table/members';
import {
  ACCUSER,
  countOf,
  INCARNATION,
  MEMBER,
  STATE,
  UPDATE_WORDS,
  updateAt,
  type Updates,
  writeUpdate,
} from './table/updates';

export type SwimMessage =
  /** A direct probe. */
  | { readonly kind: 'ping'; readonly sequence: number; readonly updates: Updates }
  /** Asks the receiver to ping `target` on the sender's behalf. */
  | {
      readonly kind: 'pingRequest';
      readonly sequence: number;
      readonly target: number;
      readonly updates: Updates;
    }
  /** The response to a ping, or a relayed response to a `pingRequest`. */
  | { readonly kind: 'ack'; readonly sequence: number; readonly updates: Updates }
  /** Reports that the target of a `pingRequest` did not respond to the indirect ping. */
  | { readonly kind: 'nack'; readonly sequence: number }
  /** `connect` and `connected` model the TCP handshake that precedes a fallback ping. */
  | { readonly kind: 'connect'; readonly sequence: number }
  | { readonly kind: 'connected'; readonly sequence: number }
  /** Standalone gossip: updates that are not piggybacked on a probe. */
  | { readonly kind: 'news'; readonly updates: Updates }
  /**
   * A push-pull request. It carries one page of the sender's member table, and asks for the page of
   * the receiver's table that starts at index `wanted`.
   */
  | {
      readonly kind: 'pushPull';
      readonly session: number;
      readonly wanted: number;
      readonly updates: Updates;
    }
  /**
   * The reply to a push-pull request, with one page of the member table. `next` is the index at
   * which the following page starts, or 0 after the last page.
   */
  | {
      readonly kind: 'pushPullReply';
      readonly session: number;
      readonly wanted: number;
      readonly next: number;
      readonly updates: Updates;
    };

/**
 * The encoded size of a membership update: 1 byte for the state, and 4 bytes each for the member,
 * its incarnation and the node that suspects it.
 */
const UPDATE_BYTES = 13;
/** The size of the largest message header: the kind, three 32-bit numbers and the update count. */
const HEADER_BYTES = 15;
const MAX_UPDATES = 0xffff;
/** State names, indexed by state number. */
const STATES = ['unknown', 'alive', 'suspect', 'dead', 'left'];
const INT31_MAX = 0x7fffffff;
const UINT32_MAX = 0xffffffff;

/** Number of updates that fit in a message of any kind under the given size limit. */
export function updatesThatFit(maxMessageBytes: number): number {
  return Math.min(MAX_UPDATES, Math.floor((maxMessageBytes - HEADER_BYTES) / UPDATE_BYTES));
}

/** The smallest message size limit that fits the given number of updates. */
function bytesForUpdates(updates: number): number {
  return HEADER_BYTES + updates * UPDATE_BYTES;
}

/**
 * The smallest usable message size limit. A message must fit one gossiped update plus one about the
 * receiver.
 */
export const MIN_MESSAGE_BYTES = bytesForUpdates(2);

/** A local reference to `Math.imul`, because looking up a global is slow in Jest's sandbox. */
const { imul } = Math;

const updatesField: Field<Updates> = {
  size: (updates) => 2 + countOf(updates) * UPDATE_BYTES,
  digest: (updates, digest) => {
    const { words, start, end } = updates;
    digest.add(countOf(updates));
    // Multiply each word independently, so that the CPU can overlap the work. The factors are odd,
    // so no input bits are lost.
    for (let at = start; at < end; at += UPDATE_WORDS) {
      const state = words[at + STATE]!;
      const member = words[at + MEMBER]!;
      const incarnation = words[at + INCARNATION]!;
      const accuser = words[at + ACCUSER]!;
      const spread = imul(incarnation, 0x297a2d39) + imul(accuser, 0x1b56c4e9);
      const turned = imul(incarnation, 0x68e31da5) + imul(accuser, 0x6c8e944b);
      digest.add(imul(member, 0x2c1b3c6d) + state + spread);
      digest.add(imul(member, 0x5bd1e995) + imul(state, 0x7feb352d) + turned);
    }
  },
  write: (updates, writer) => {
    const { words, start, end } = updates;
    writer.u16(countOf(updates));
    for (let at = start; at < end; at += UPDATE_WORDS) {
      writer.u8(words[at + STATE]!);
      writer.u32(words[at + MEMBER]!);
      writer.u32(words[at + INCARNATION]!);
      writer.u32(words[at + ACCUSER]!);
    }
  },
  read: (reader) => {
    const announced = reader.u16();
    const enough = announced * UPDATE_BYTES <= reader.remaining();
    if (!enough) reader.refuse();
    const words = new Int32Array(enough ? announced * UPDATE_WORDS : 0);
    for (let at = 0; at < words.length; at += UPDATE_WORDS) {
      const state = reader.u8();
      const member = reader.u32();
      const incarnation = reader.u32();
      const accuser = reader.u32();
      const isMember = member >= 1 && member <= ADDRESS_MAX && accuser <= ADDRESS_MAX;
      if (state < ALIVE || state > LEFT || !isMember || incarnation > INT31_MAX) reader.refuse();
      writeUpdate(words, at, { state, member, incarnation, accuser });
    }
    return { words, start: 0, end: words.length };
  },
  plain: (updates) =>
    Array.from({ length: countOf(updates) }, (_, i) => {
      const update = updateAt(updates.words, updates.start + i * UPDATE_WORDS);
      const { state, member, incarnation, accuser } = update;
      const of = { state: STATES[state], member: nodeName(member), incarnation };
      return accuser === 0 ? of : { ...of, accuser: nodeName(accuser) };
    }),
};

const number = unsigned(UINT32_MAX);

export const swimMessages = Catalog.of<SwimMessage>({
  ping: { number: 160, fields: { sequence: number, updates: updatesField } },
  pingRequest: {
    number: 161,
    fields: { sequence: number, target: address, updates: updatesField },
  },
  ack: { number: 162, fields: { sequence: number, updates: updatesField } },
  nack: { number: 163, fields: { sequence: number } },
  connect: { number: 167, fields: { sequence: number } },
  connected: { number: 168, fields: { sequence: number } },
  news: { number: 164, fields: { updates: updatesField } },
  pushPull: { number: 165, fields: { session: number, wanted: number, updates: updatesField } },
  pushPullReply: {
    number: 166,
    fields: { session: number, wanted: number, next: number, updates: updatesField },
  },
});
