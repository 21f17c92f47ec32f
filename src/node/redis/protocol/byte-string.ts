/**
 * Byte strings have one Latin-1 character per byte. Arguments, values and replies all use them.
 * Where Buffer exists, it gives the same results as the portable code, several times faster.
 */

import type { Catalog, Message } from '../../../host/base/message';
import { decodeLatin1, utf8Text } from '../../../host/base/utf8';

const NativeBuffer = typeof Buffer === 'undefined' ? undefined : Buffer;
const NON_ASCII = /[\u0080-\uffff]/;
const encoder = new TextEncoder();
const lenientDecoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** Returns uninitialized memory. */
export function allocate(length: number): Uint8Array {
  return NativeBuffer?.allocUnsafe(length) ?? new Uint8Array(length);
}

/** Copies the bytes, so that a stored value never keeps a whole network chunk in memory. */
export function byteStringOf(bytes: Uint8Array): string {
  return NativeBuffer?.isBuffer(bytes) ? bytes.toString('latin1') : decodeLatin1(bytes);
}

export function bytesOf(bytes: string): Uint8Array {
  return (
    NativeBuffer?.from(bytes, 'latin1') ?? Uint8Array.from(bytes, (byte) => byte.charCodeAt(0))
  );
}

/** Encodes text as UTF-8. */
export function toByteString(text: string): string {
  return NON_ASCII.test(text) ? decodeLatin1(encoder.encode(text)) : text;
}

/** Decodes UTF-8, or returns undefined if it is malformed. */
export function strictTextOf(bytes: string): string | undefined {
  return NON_ASCII.test(bytes) ? utf8Text(bytesOf(bytes)) : bytes;
}

/** Decodes UTF-8, and replaces malformed sequences with U+FFFD. */
export function textOf(bytes: string): string {
  return lenientDecoder.decode(bytesOf(bytes));
}

export function encodeToByteString(catalog: Catalog, message: Message): string {
  return byteStringOf(catalog.encode(message, allocate));
}
