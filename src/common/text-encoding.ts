/**
 * Decodes text files in UTF-8 or in UTF-16, which Windows PowerShell writes when redirecting
 * output. All text that ringsim reads from files passes through here.
 */

import { InputError } from './input-error';

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

const UTF_8_BOM = [0xef, 0xbb, 0xbf];

/**
 * Detects the encoding from the byte-order mark or, without one, from a zero byte in the first
 * character.
 */
function encodingOf([first = 1, second = 1]: Uint8Array): Encoding {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be';
  return 'utf-8';
}

/**
 * Decodes a whole file, dropping any byte-order mark.
 * @throws InputError with the line and column of the first invalid byte sequence
 */
export function decodeText(file: string, bytes: Uint8Array): string {
  const encoding = encodingOf(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    // Decode again with invalid bytes replaced by U+FFFD, to find the position of the first one.
    const [before = ''] = new TextDecoder(encoding).decode(bytes).split('\ufffd', 1);
    const lines = before.split(/\r\n|\n|\r/);
    const place = `${file}:${lines.length}:${lines.at(-1)!.length + 1}`;
    const name = encoding === 'utf-8' ? 'UTF-8' : 'UTF-16';
    throw new InputError(place, `not ${name} text: save the file as UTF-8`);
  }
}

const EMPTY = new Uint8Array();

/**
 * Converts a stream of chunks to UTF-8 without a byte-order mark. Invalid UTF-16 is replaced with
 * U+FFFD.
 */
export class Utf8Converter {
  /** Buffers the first bytes until there are enough to detect a byte-order mark. */
  private start: Uint8Array | undefined = EMPTY;
  /** The UTF-16 decoder. It is undefined for UTF-8 input, which needs no conversion. */
  private decoder: InstanceType<typeof TextDecoder> | undefined;
  private readonly encoder = new TextEncoder();

  /** Converts the next chunk. UTF-8 input is returned without copying. */
  add(bytes: Uint8Array): Uint8Array {
    if (this.start === undefined) return this.converted(bytes);
    const start = this.start.length === 0 ? bytes : Uint8Array.from([...this.start, ...bytes]);
    if (start.length >= UTF_8_BOM.length) return this.begin(start);
    this.start = Uint8Array.from(start);
    return EMPTY;
  }

  /** Returns any buffered output at the end of the input. */
  finish(): Uint8Array {
    const short = this.start === undefined ? EMPTY : this.begin(this.start);
    const rest = this.encoder.encode(this.decoder?.decode());
    return rest.length === 0 ? short : Uint8Array.from([...short, ...rest]);
  }

  private begin(start: Uint8Array): Uint8Array {
    this.start = undefined;
    const encoding = encodingOf(start);
    if (encoding !== 'utf-8') this.decoder = new TextDecoder(encoding);
    const isMarked = UTF_8_BOM.every((byte, i) => start[i] === byte);
    return this.converted(isMarked ? start.subarray(UTF_8_BOM.length) : start);
  }

  private converted(bytes: Uint8Array): Uint8Array {
    const { decoder } = this;
    return decoder === undefined
      ? bytes
      : this.encoder.encode(decoder.decode(bytes, { stream: true }));
  }
}
