/** Text as UTF-8 bytes: what is hashed and sent, the same on every platform. */

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
/** A function can be given so many, and more. */
const ARGUMENTS_MAX = 4096;
const SHORT_MAX = 64;
const SHORT_TO_READ_MAX = 32;

/** The bytes of a text; throws a RangeError where it holds a lone surrogate. */
export function utf8Bytes(text: string): Uint8Array {
  return (text.length <= SHORT_MAX ? asciiBytes(text) : undefined) ?? encoded(text);
}

/** Most keys are short and ASCII: a native call would cost more than their bytes. */
function asciiBytes(text: string): Uint8Array | undefined {
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit > 0x7f) return undefined;
    bytes[i] = unit;
  }
  return bytes;
}

function encoded(text: string): Uint8Array {
  // Otherwise another character would be in its place.
  if (/\p{Surrogate}/u.test(text)) throw new RangeError('text holds a lone surrogate');
  return encoder.encode(text);
}

/** How many bytes `utf8Bytes` gives, without making them. */
export function utf8Length(text: string): number {
  let length = 0;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) length += 1;
    else if (unit < 0x800) length += 2;
    else if (unit >= 0xd800 && unit <= 0xdfff)
      length += 2; // half of a pair of four bytes
    else length += 3;
  }
  return length;
}

/** The text of UTF-8 bytes; undefined where they are not the shortest form of any. */
export function utf8Text(bytes: Uint8Array): string | undefined {
  const short = bytes.length <= SHORT_TO_READ_MAX ? asciiText(bytes) : undefined;
  if (short !== undefined) return short;
  try {
    return decoder.decode(bytes);
  } catch {
    return undefined;
  }
}

/** As for `asciiBytes`: for few bytes a native call takes longer. */
function asciiText(bytes: Uint8Array): string | undefined {
  const codes: number[] = [];
  for (const byte of bytes) {
    if (byte > 0x7f) return undefined;
    codes.push(byte);
  }
  return String.fromCharCode(...codes);
}

function isAscii(bytes: Uint8Array): boolean {
  // An iterator is ten times slower on large values.
  for (let i = bytes.length - 1; i >= 0; i--) if (bytes[i]! > 0x7f) return false;
  return true;
}

/** Characters below U+0100 from a byte each. */
export function narrowText(bytes: Uint8Array): string {
  // Below U+0080 it is their UTF-8.
  if (isAscii(bytes)) return decoder.decode(bytes);
  let text = '';
  for (let start = 0; start < bytes.length; start += ARGUMENTS_MAX) {
    // Spreading would go through an iterator.
    const codes = bytes.subarray(start, start + ARGUMENTS_MAX);
    text += Reflect.apply(String.fromCharCode, undefined, codes) as string;
  }
  return text;
}
