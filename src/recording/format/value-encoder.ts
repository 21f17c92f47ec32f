/** Encodes any plain data without a schema; see `value-tags.ts`. */

import { crc32 } from '../../host/base/crc32';
import * as tags from './value-tags';

const INITIAL_BYTES = 128 * 1024;
const BYTES_MAX = 512 * 1024 * 1024;
/** Longer strings share a few slots, so that the string table retains little memory. */
const SHORT_STRING_MAX = 2048;
const LONG_STRING_SLOTS = 8;
/** Shorter byte arrays are never replaced with a checksum. */
const CHECKSUM_BYTES_MIN = 16;

// Local references, because looking up a global is slow in Jest's sandbox.
const { imul } = Math;
const { isArray } = Array;
const isView = ArrayBuffer.isView.bind(ArrayBuffer);

/** A node of the trie of object keys. The path to it is the list of keys of a shape. */
class Shape {
  /** The index in the decoder's table, or -1 until an object with exactly these keys is encoded. */
  index = -1;
  hasWords = false;
  private lastKey: string | undefined;
  private lastChild: Shape = this;
  private readonly children = new Map<string, Shape>();

  child(key: string): Shape {
    if (key === this.lastKey) return this.lastChild;
    let child = this.children.get(key);
    if (child === undefined) {
      child = new Shape();
      child.hasWords = this.hasWords || key === 'words';
      this.children.set(key, child);
    }
    this.lastKey = key;
    this.lastChild = child;
    return child;
  }
}

export class ValueEncoder {
  /** The number of bytes since the last `take`. */
  length = 0;
  /** While set, byte arrays are replaced with their checksums. */
  omitsBytes = false;
  private bytes = new Uint8Array(INITIAL_BYTES);
  private view = new DataView(this.bytes.buffer);
  private readonly emptyShape = new Shape();
  private shapes = 0;
  private readonly strings = new Array<string | undefined>(tags.STRING_SLOTS).fill(undefined);
  private readonly numbers = new Float64Array(tags.NUMBER_SLOTS);

  /** @throws Error if the value is not plain data, or is too large */
  write(value: unknown): void {
    if (typeof value === 'number') this.number(value);
    else if (typeof value === 'string') this.string(value);
    else if (value === undefined) this.byte(tags.UNDEFINED);
    else if (typeof value === 'boolean') this.byte(value ? tags.TRUE : tags.FALSE);
    else if (typeof value !== 'object') throw new TypeError(`cannot encode a ${typeof value}`);
    else if (value === null) this.byte(tags.NULL);
    else if (isArray(value)) this.array(value);
    else if (isView(value)) this.typedArray(value);
    else this.object(value);
  }

  /** Returns the encoded bytes, which are valid until the next `write`, and empties the buffer. */
  take(): Uint8Array {
    const taken = this.bytes.subarray(0, this.length);
    this.length = 0;
    if (this.bytes.length > INITIAL_BYTES) this.resize(INITIAL_BYTES);
    return taken;
  }

  private number(value: number): void {
    const at = this.reserve(9);
    const { bytes } = this;
    if ((value & 0x7f) === value) {
      bytes[at] = tags.SMALL_INTEGER | value;
      this.length = at + 1;
    } else if ((value & 0xffff) === value) {
      bytes[at] = tags.UINT16;
      bytes[at + 1] = value;
      bytes[at + 2] = value >> 8;
      this.length = at + 3;
    } else {
      const slot = tags.numberSlot(value);
      if (this.numbers[slot] === value) {
        bytes[at] = tags.KNOWN_NUMBER | slot;
        this.length = at + 1;
        return;
      }
      this.numbers[slot] = value;
      bytes[at] = tags.FLOAT;
      this.view.setFloat64(at + 1, value, true);
      this.length = at + 9;
    }
  }

  private string(text: string): void {
    const slot = stringSlot(text);
    if (this.strings[slot] === text) {
      this.indexed(tags.KNOWN_STRING, slot);
      return;
    }
    this.strings[slot] = text;
    const { length } = text;
    const tagAt = this.length;
    this.byte(tags.NARROW_STRING);
    this.indexed(0, slot);
    this.number(length);
    const at = this.reserve(2 * length);
    const { bytes, view } = this;
    let bits = 0;
    for (let i = 0; i < length; i++) {
      const unit = text.charCodeAt(i);
      bytes[at + i] = unit;
      bits |= unit;
    }
    this.length = at + length;
    if (bits <= 0xff) return;
    bytes[tagAt] = tags.WIDE_STRING;
    for (let i = 0; i < length; i++) view.setUint16(at + 2 * i, text.charCodeAt(i), true);
    this.length += length;
  }

  private array(values: readonly unknown[]): void {
    this.byte(tags.ARRAY);
    this.number(values.length);
    for (const value of values) this.write(value);
  }

  private typedArray(array: ArrayBufferView): void {
    // `instanceof` fails for arrays from another realm, such as Node.js buffers under Jest.
    const type = (array as Uint8Array | Int32Array)[Symbol.toStringTag] as string;
    if (type === 'Uint8Array') this.byteArray(array as Uint8Array);
    else if (type === 'Int32Array') {
      this.byte(tags.WORDS);
      this.number((array as Int32Array).length);
      for (const word of array as Int32Array) this.number(word);
    } else throw new TypeError(`cannot encode a ${type}`);
  }

  private byteArray(array: Uint8Array): void {
    const isOmitted = this.omitsBytes && array.length >= CHECKSUM_BYTES_MIN;
    this.byte(isOmitted ? tags.BYTES_CHECKSUM : tags.BYTES);
    this.number(array.length);
    if (isOmitted) {
      this.number(crc32(array));
      return;
    }
    const at = this.reserve(array.length);
    this.bytes.set(array, at);
    this.length = at + array.length;
  }

  private object(given: object): void {
    let shape = this.emptyShape;
    for (const key in given) shape = shape.child(key);
    if (shape === this.emptyShape && Symbol.iterator in given)
      throw new TypeError('cannot encode a map, set or iterator');
    if (shape.index >= 0) this.indexed(tags.KNOWN_SHAPE, shape.index);
    else this.define(shape, given);
    const value = (shape.hasWords ? tags.trimWordRange(given) : given) as Record<string, unknown>;
    for (const key in value) this.write(value[key]);
  }

  private define(shape: Shape, value: object): void {
    if (this.shapes === tags.SHAPES_MAX) throw new RangeError('too many kinds of objects');
    shape.index = this.shapes++;
    const keys: string[] = [];
    for (const key in value) keys.push(key);
    this.byte(tags.NEW_SHAPE);
    this.array(keys);
  }

  private byte(value: number): void {
    const at = this.reserve(1);
    this.bytes[at] = value;
    this.length = at + 1;
  }

  private indexed(tag: number, index: number): void {
    const at = this.reserve(2);
    this.bytes[at] = tag | (index >> 8);
    this.bytes[at + 1] = index;
    this.length = at + 2;
  }

  /** Makes room for more bytes, and returns the position of the first. */
  private reserve(count: number): number {
    const { length } = this;
    if (length + count > this.bytes.length) this.resize(2 * (length + count));
    return length;
  }

  private resize(size: number): void {
    if (size > BYTES_MAX) throw new RangeError('too much data for one block');
    const bytes = new Uint8Array(size);
    bytes.set(this.bytes.subarray(0, this.length));
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer);
  }
}

/** Hashes a few characters, so that the cost does not depend on the length. */
function stringSlot(text: string): number {
  const { length } = text;
  if (length < 3) return length === 0 ? LONG_STRING_SLOTS : 0x100 | (text.charCodeAt(0) & 0xff);
  const ends = text.charCodeAt(length - 1) + (text.charCodeAt(length - 2) << 7);
  const others = (text.charCodeAt(length >> 1) << 14) + (text.charCodeAt(0) << 21);
  const slot = imul(ends + others + imul(length, 0x1b873593), 0x9e3779b1) >>> 20;
  return length > SHORT_STRING_MAX ? slot % LONG_STRING_SLOTS : slot;
}
