/**
 * Models memberlist's message sizes, including IP and UDP headers. memberlist encodes messages as
 * MessagePack maps with field names (`net.go`). With four-letter node names, a ping takes 26 bytes
 * plus 28 bytes of headers, and an alive update takes 60 bytes plus 2 of framing. Other updates
 * carry no address but are charged the same size.
 */

import type { Message } from '../../host/base/message';
import type { SwimMessage } from './swim-messages';
import { countOf } from './table/updates';

/**
 * The wire format that determines SWIM's message sizes: ringsim's own encoding, or memberlist's.
 */
export type Wire = 'own' | 'memberlist';

const HEADER_BYTES = 54;
const UPDATE_BYTES = 62;
/** The number of updates that fit alongside a ping in memberlist's 1,400-byte UDP packet. */
export const MEMBERLIST_UPDATES = Math.floor((1400 - 26) / UPDATE_BYTES);

/** Returns the size of a SWIM message in memberlist's encoding, or undefined for other messages. */
export function memberlistBytes(message: Message): number | undefined {
  const { kind } = message as SwimMessage;
  switch (kind) {
    case 'connect':
    case 'connected':
    case 'nack':
      return HEADER_BYTES;
    case 'ping':
    case 'pingRequest':
    case 'ack':
    case 'news':
    case 'pushPull':
    case 'pushPullReply':
      return (
        HEADER_BYTES +
        countOf((message as Extract<SwimMessage, { kind: 'ping' }>).updates) * UPDATE_BYTES
      );
    default:
      return undefined;
  }
}
