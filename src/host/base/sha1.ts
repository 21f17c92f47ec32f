import { sha1 } from '@noble/hashes/legacy.js';
import { encodeLatin1 } from './utf8';

/** Returns the SHA-1 digest of a string with one character per byte, in hexadecimal. */
export function sha1Hex(text: string): string {
  const bytes = new Uint8Array(text.length);
  encodeLatin1(text, bytes, 0);
  return sha1(bytes).toHex();
}
