/** UTF-8 encoding and decoding, with fast paths for short ASCII strings. */

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
/** The maximum number of arguments to pass in one function call, to avoid a stack overflow. */
const ARGUMENTS_MAX = 4096;
const FAST_ENCODE_MAX = 64;
const FAST_DECODE_MAX = 32;
const NATIVE_COPY_MIN = 256;

/** Encodes a string as UTF-8. Throws a RangeError if it contains a lone surrogate. */
export function utf8Bytes(text: string): Uint8Array {
  return (text.length <= FAST_ENCODE_MAX ? asciiBytes(text) : undefined) ?? encodeNative(text);
}

/**
 * Encodes an ASCII string, or returns undefined for any other string. For short keys, this loop is
 * faster than TextEncoder.
 */
function asciiBytes(text: string): Uint8Array | undefined {
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit > 0x7f) return undefined;
    bytes[i] = unit;
  }
  return bytes;
}

function encodeNative(text: string): Uint8Array {
  // Reject lone surrogates, which TextEncoder would silently replace with U+FFFD.
  if (/\p{Surrogate}/u.test(text))
    throw new RangeError('string contains a lone surrogate, which UTF-8 cannot encode');
  return encoder.encode(text);
}

/** Returns the UTF-8 length of a string without encoding it. */
export function utf8Length(text: string): number {
  let length = 0;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) length += 1;
    else if (unit < 0x800) length += 2;
    else if (unit >= 0xd800 && unit <= 0xdfff)
      length += 2; // A surrogate pair takes four bytes.
    else length += 3;
  }
  return length;
}

/** Decodes UTF-8. Returns undefined for malformed input, including overlong encodings. */
export function utf8Text(bytes: Uint8Array): string | undefined {
  const short = bytes.length <= FAST_DECODE_MAX ? asciiText(bytes) : undefined;
  if (short !== undefined) return short;
  try {
    return decoder.decode(bytes);
  } catch {
    return undefined;
  }
}

/**
 * Decodes ASCII bytes, or returns undefined for any other input. For short input, this loop is
 * faster than TextDecoder.
 */
function asciiText(bytes: Uint8Array): string | undefined {
  const codes: number[] = [];
  for (const byte of bytes) {
    if (byte > 0x7f) return undefined;
    codes.push(byte);
  }
  return String.fromCharCode(...codes);
}

function isAscii(bytes: Uint8Array): boolean {
  // Use an indexed loop, because an iterator is ten times slower on large values.
  for (let i = bytes.length - 1; i >= 0; i--) if (bytes[i]! > 0x7f) return false;
  return true;
}

/** Writes one byte per character. All characters must be below U+0100. */
export function encodeLatin1(text: string, bytes: Uint8Array, start: number): void {
  const { length } = text;
  // Only ASCII fits in as many bytes of UTF-8 as it has characters.
  const isCopied =
    length >= NATIVE_COPY_MIN &&
    encoder.encodeInto(text, bytes.subarray(start, start + length)).read === length;
  if (!isCopied) for (let i = 0; i < length; i++) bytes[start + i] = text.charCodeAt(i);
}

/** Decodes Latin-1: one character per byte. */
export function decodeLatin1(bytes: Uint8Array): string {
  // ASCII is valid UTF-8, so the native decoder can be used.
  if (isAscii(bytes)) return decoder.decode(bytes);
  let text = '';
  for (let start = 0; start < bytes.length; start += ARGUMENTS_MAX) {
    // Reflect.apply avoids the slow iterator that spread syntax would use.
    const codes = bytes.subarray(start, start + ARGUMENTS_MAX);
    text += Reflect.apply(String.fromCharCode, undefined, codes) as string;
  }
  return text;
}
