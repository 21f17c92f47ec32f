import type { Catalog, Message } from '../../node/base/message';

const allocate = (bytes: number) => Buffer.allocUnsafe(bytes);

/** Encodes a message for a RESP bulk string, as a Latin-1 string (one character per byte). */
export function encodeToByteString(catalog: Catalog, message: Message): string {
  return (catalog.encode(message, allocate) as Buffer).toString('latin1');
}
