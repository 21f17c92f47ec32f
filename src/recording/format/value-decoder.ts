/** Decodes the output of `ValueEncoder`. */

import { decodeLatin1 } from '../../host/base/utf8';
import * as tags from './value-tags';

type ReadObject = (decoder: ValueDecoder) => object;

/** Shorter strings are built by hand, because the native decoder has a high fixed cost. */
const NATIVE_STRING_MIN = 12;
const { fromCharCode } = String;

export class ValueDecoder {
  private bytes: Uint8Array = new Uint8Array();
  private view: DataView = new DataView(this.bytes.buffer);
  private position = 0;
  private readonly shapes: ReadObject[] = [];
  private readonly strings = new Array<string>(tags.STRING_SLOTS).fill('');
  private readonly numbers = new Array<number>(tags.NUMBER_SLOTS).fill(0);

  get isAtEnd(): boolean {
    return this.position === this.bytes.length;
  }

  /** Continues with the next bytes of the stream, which must hold whole values. */
  load(bytes: Uint8Array): this {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.position = 0;
    return this;
  }

  /** @throws RangeError if the input is malformed */
  read(): unknown {
    const tag = this.byte();
    if (tag >= tags.SMALL_INTEGER) return tag - tags.SMALL_INTEGER;
    if (tag >= tags.KNOWN_NUMBER) return this.numbers[tag - tags.KNOWN_NUMBER];
    if (tag >= tags.KNOWN_SHAPE) {
      const readObject = this.shapes[((tag - tags.KNOWN_SHAPE) << 8) | this.byte()] ?? malformed();
      return readObject(this);
    }
    if (tag >= tags.KNOWN_STRING)
      return this.strings[((tag - tags.KNOWN_STRING) << 8) | this.byte()];
    return tag === tags.UNDEFINED ? undefined : this.readLiteral(tag);
  }

  /** Reads a nonnegative integer. */
  readCount(): number {
    const value = this.read();
    return Number.isSafeInteger(value) && (value as number) >= 0 ? (value as number) : malformed();
  }

  /** Reads a count and that many values. */
  readList(): unknown[] {
    const values = new Array<unknown>(this.readLength());
    for (let i = 0; i < values.length; i++) values[i] = this.read();
    return values;
  }

  private readLiteral(tag: number): unknown {
    switch (tag) {
      case tags.NULL:
        return null;
      case tags.FALSE:
        return false;
      case tags.TRUE:
        return true;
      case tags.UINT16:
        return this.byte() | (this.byte() << 8);
      case tags.FLOAT: {
        const value = this.view.getFloat64(this.skip(8), true);
        this.numbers[tags.numberSlot(value)] = value;
        return value;
      }
      case tags.NARROW_STRING:
      case tags.WIDE_STRING: {
        const slot = ((this.byte() << 8) | this.byte()) % tags.STRING_SLOTS;
        return (this.strings[slot] = this.readString(tag === tags.WIDE_STRING));
      }
      case tags.ARRAY:
        return this.readList();
      case tags.BYTES: {
        const start = this.skip(this.readLength());
        return new Uint8Array(this.bytes.subarray(start, this.position));
      }
      case tags.BYTES_CHECKSUM:
        return new tags.BytesChecksum(this.readCount(), this.readCount());
      case tags.WORDS:
        return Int32Array.from(this.readList() as number[]);
      case tags.NEW_SHAPE: {
        const readObject = compileShape(this.read());
        this.shapes.push(readObject);
        return readObject(this);
      }
      default:
        return malformed();
    }
  }

  private readString(isWide: boolean): string {
    const length = this.readLength();
    const start = this.skip(isWide ? 2 * length : length);
    const { bytes, view } = this;
    if (!isWide && length >= NATIVE_STRING_MIN)
      return decodeLatin1(bytes.subarray(start, start + length));
    let text = '';
    for (let i = 0; i < length; i++)
      text += fromCharCode(isWide ? view.getUint16(start + 2 * i, true) : bytes[start + i]!);
    return text;
  }

  /** Reads a number of elements, each of which takes at least one byte. */
  private readLength(): number {
    const length = this.readCount();
    return length <= this.bytes.length - this.position ? length : malformed();
  }

  private byte(): number {
    return this.bytes[this.position++] ?? malformed();
  }

  /** Skips some bytes, and returns the position of the first. */
  private skip(count: number): number {
    this.position += count;
    return this.position <= this.bytes.length ? this.position - count : malformed();
  }
}

/** Generates an object literal for each shape, which is much faster than adding keys in a loop. */
function compileShape(keys: unknown): ReadObject {
  if (!Array.isArray(keys)) return malformed();
  const fields = keys.map((key: unknown) => {
    if (typeof key !== 'string') return malformed();
    const name = key === '__proto__' ? '["__proto__"]' : JSON.stringify(key);
    return `${name}: decoder.read()`;
  });
  // eslint-disable-next-line @typescript-eslint/no-implied-eval -- built only from quoted field names
  return new Function('decoder', `return { ${fields.join(', ')} };`) as ReadObject;
}

function malformed(): never {
  throw new RangeError('malformed data');
}
