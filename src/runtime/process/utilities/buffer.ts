/**
 * The package `buffer`, with what it lacks of Node.js.
 *
 * Text that is not valid hexadecimal can decode to other bytes than in Node.js.
 */

import { Buffer } from 'buffer';
import { failure, integerOf, invalidType } from '../node-errors';
import { rejectApi } from '../unsupported';

type Method = (this: Buffer, ...args: unknown[]) => unknown;

/** Returns the bytes of text, of an `ArrayBuffer` or of any view. Only text is copied. */
export function bytesOf(data: unknown, name: string, encoding?: BufferEncoding): Uint8Array {
  if (typeof data === 'string') return Buffer.from(data, encoding);
  if (data instanceof ArrayBuffer) return new Uint8Array(data);
  if (ArrayBuffer.isView(data))
    return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  throw invalidType(name, 'string or an instance of Buffer, TypedArray, or DataView');
}

/** Node.js copies fewer bytes than this into a shared pool. */
const POOLED_BYTES = 32_768;
/** The Buffers that Node.js never takes from its pool, whatever its size. */
const unpooled = new WeakSet();

export function mayBePooled(view: unknown): boolean {
  if (!(view instanceof Buffer)) return false;
  const { buffer } = view as Buffer;
  return buffer.byteLength < POOLED_BYTES && !unpooled.has(view);
}

const NUMBER_METHOD = /^(read|write)(?:Big)?(U?Int|Uint|Float|Double)(\d*)/;
const FLOAT_BYTES: Record<string, number> = { Float: 4, Double: 8 };

/** The package rounds an invalid offset, and its errors lack the codes that parsers test for. */
function checkOffsets(prototype: Record<string, Method>): void {
  for (const name of Object.keys(prototype)) {
    const [, verb, type, bits] = NUMBER_METHOD.exec(name) ?? [];
    if (type === undefined) continue;
    const method = prototype[name]!;
    const index = verb === 'read' ? 0 : 1;
    // The other methods take the size after the offset, which is then required.
    const fixedSize = bits ? Number(bits) / 8 : FLOAT_BYTES[type];
    prototype[name] = function (...args) {
      const offset = fixedSize && args[index] === undefined ? 0 : args[index];
      const last = this.length - (fixedSize ?? integerOf(args[index + 1], 'byteLength', 6));
      if (last < 0 && Number.isInteger(offset)) {
        const message = 'Attempt to access memory outside buffer bounds';
        throw failure('ERR_BUFFER_OUT_OF_BOUNDS', message, RangeError);
      }
      integerOf(offset, 'offset', last);
      return method.apply(this, args);
    };
  }
}

/** The package takes the third argument, which is where a search ends, for an encoding. */
function limitSearches(prototype: Record<string, Method>): void {
  for (const name of ['indexOf', 'lastIndexOf']) {
    const search = prototype[name]!;
    prototype[name] = function (value, offset, end, encoding) {
      if (typeof end !== 'number') return search.call(this, value, offset, end ?? encoding);
      const start = Number(offset) < 0 ? this.length + Number(offset) : offset;
      const from = Number(start) < 0 ? offset : start;
      return search.call(this.subarray(0, Math.max(end, 0)), value, from, encoding);
    };
  }
  prototype['includes'] = function (...args) {
    return prototype['indexOf']!.apply(this, args) !== -1;
  };
}

export function completeBuffer(): void {
  const statics = Buffer as unknown as Record<string, Method>;
  const prototype = Buffer.prototype as Record<string, Method>;
  statics['copyBytesFrom'] = () => rejectApi('Buffer.copyBytesFrom');
  // The decoder of `base64` accepts both alphabets.
  const withBase64Url = (method: Method): Method =>
    function (first, ...rest) {
      return method.call(
        this,
        first,
        ...rest.map((each) => (each === 'base64url' ? 'base64' : each)),
      );
    };
  for (const name of ['from', 'byteLength']) statics[name] = withBase64Url(statics[name]!);
  for (const name of ['from', 'alloc', 'allocUnsafeSlow']) {
    const create = statics[name]!;
    statics[name] = function (...args) {
      const made = create.apply(this, args) as Buffer;
      if (name !== 'from' || args[0] instanceof ArrayBuffer) unpooled.add(made);
      return made;
    };
  }
  prototype['write'] = withBase64Url(prototype['write']!);
  const isEncoding = statics['isEncoding']!;
  const toString = Reflect.get(prototype, 'toString');
  statics['isEncoding'] = function (name) {
    return name === 'base64url' || isEncoding.call(this, name);
  };
  // The package replaces each byte of an incomplete character, where Node.js replaces all at once.
  const decode = (bytes: Buffer) => new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
  (prototype as { toString: unknown }).toString = function (
    this: Buffer,
    encoding?: string,
    start = 0,
    end = this.length,
  ) {
    const isUrl = encoding === 'base64url';
    const text = toString.call(this, isUrl ? 'base64' : encoding, start, end) as string;
    if (isUrl) return text.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
    const isInvalid = text.includes('\uFFFD') && /^(utf-?8)?$/i.test(encoding ?? '');
    return isInvalid ? decode(this.subarray(Math.max(start, 0), end)) : text;
  };
  const copy = prototype['copy']!;
  prototype['copy'] = function (target, ...range) {
    const view = target as Uint8Array;
    const isOtherView = ArrayBuffer.isView(target) && !Buffer.isBuffer(target);
    const bytes = isOtherView ? Buffer.from(view.buffer, view.byteOffset, view.byteLength) : target;
    return copy.call(this, bytes, ...range);
  };
  checkOffsets(prototype);
  limitSearches(prototype);
  Buffer.poolSize = 2 * POOLED_BYTES;
  for (const name of ['readBigUInt64LE', 'readBigUInt64BE', 'writeBigUInt64LE', 'writeBigUInt64BE'])
    prototype[name.replace('UInt', 'Uint')] = prototype[name]!;
  // These are undocumented, but the parsers of database clients call them.
  for (const encoding of [
    'ascii',
    'base64',
    'base64url',
    'latin1',
    'hex',
    'ucs2',
    'utf8',
  ] as const) {
    prototype[`${encoding}Slice`] = function (start, end) {
      return this.toString(encoding, start as number, end as number);
    };
    prototype[`${encoding}Write`] = function (text, offset = 0, length) {
      const room = this.length - (offset as number);
      const isChecked = /ascii|latin1|utf8/.test(encoding);
      if (room < 0 || (isChecked && (length as number) > room)) {
        const message = `"${room < 0 ? 'offset' : 'length'}" is outside of buffer bounds`;
        throw failure('ERR_BUFFER_OUT_OF_BOUNDS', message, RangeError);
      }
      return this.write(text as string, offset as number, (length ?? room) as number, encoding);
    };
  }
}

export const bufferFunctions = {
  isAscii: (input: unknown) => bytesOf(input, 'input').every((byte) => byte < 0x80),
  /** Decoding replaces whatever is invalid. */
  isUtf8(input: unknown): boolean {
    const bytes = Buffer.from(bytesOf(input, 'input'));
    return Buffer.from(bytes.toString()).equals(bytes);
  },
};
