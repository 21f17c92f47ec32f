/** The module `zlib`, without Brotli. */

import { Buffer } from 'buffer';
import { Transform, type TransformCallback } from 'stream';
import { crc32 } from '../../../host/base/crc32';
import { partialApi } from '../complete-api';
import { noteInstantWork } from '../differences';
import { nextTick } from '../jobs';
import { failure, invalidType, outOfRange } from '../node-errors';
import { rejectOptions, withOptional } from '../unsupported';
import { bytesOf } from './buffer';

type Pako = typeof import('pako');
type Flush = Parameters<Pako['zlibDeflate']>[1];
type Options = Partial<
  Record<'level' | 'windowBits' | 'memLevel' | 'strategy' | 'maxOutputLength' | 'chunkSize', number>
> &
  Partial<Record<'flush' | 'finishFlush', Flush>>;

const Z_NO_FLUSH = 0;
const Z_FULL_FLUSH = 3;
const Z_FINISH = 4;
const Z_DEFLATED = 8;
const Z_BUF_ERROR = -5;
const Z_STREAM_END = 1;
const GZIP_MAGIC = 0x1f;
const CHUNK_SIZE = 16_384;
const MIN_CHUNK_SIZE = 64;

/** Many packages import `zlib` and never call it. */
const pako = () => require('pako/browser') as Pako;

/** zlib takes the format from the sign and the high bits of the window's size. */
const FORMATS = {
  Deflate: [1, 0],
  Gzip: [1, 16],
  DeflateRaw: [-1, 0],
  Inflate: [1, 0],
  Gunzip: [1, 16],
  InflateRaw: [-1, 0],
  Unzip: [1, 32],
} as const;

class Zlib extends Transform {
  bytesWritten = 0;
  _handle = {};
  readonly #stream = new (pako().ZStream)();
  readonly #compresses: boolean;
  /** Whether more members may follow the first, as in a gzip file. */
  #hasMembers: boolean | undefined;
  readonly #options: Options;
  /** The empty chunks that stand for calls of `flush`. */
  readonly #flushes = new WeakMap<Buffer, Flush>();

  constructor(format: keyof typeof FORMATS, given?: Options | null) {
    const options = given ?? {};
    super({ ...(options as object), objectMode: false });
    rejectOptions('zlib', options, ['dictionary', 'info', 'rejectGarbageAfterEnd']);
    if (typeof options.chunkSize === 'number' && options.chunkSize < MIN_CHUNK_SIZE) {
      const message = `The value of "options.chunkSize" is out of range. It must be >= ${MIN_CHUNK_SIZE}. Received ${options.chunkSize}`;
      throw failure('ERR_OUT_OF_RANGE', message, RangeError);
    }
    const { level = -1, windowBits = 15, memLevel = 8, strategy = 0 } = (this.#options = options);
    const bits = FORMATS[format][0] * windowBits + FORMATS[format][1];
    this.#compresses = /^(Deflate|Gzip)/.test(format);
    if (format !== 'Unzip') this.#hasMembers = format === 'Gunzip';
    if (!this.#compresses) pako().zlibInflateInit2(this.#stream, bits);
    else pako().zlibDeflateInit2(this.#stream, level, Z_DEFLATED, bits, memLevel, strategy as 0);
  }

  /** minizlib, which tar uses, calls this and replaces the `close` of `_handle`. */
  _processChunk(input: Uint8Array, flush = this.#options.finishFlush ?? Z_FINISH): Buffer {
    const stream = Object.assign(this.#stream, { input, next_in: 0, avail_in: input.length });
    const chunks = [];
    let status: number;
    let hasNextMember: boolean;
    if (input.length > 0) this.#hasMembers ??= input[0] === GZIP_MAGIC;
    do {
      Object.assign(stream, {
        output: new Uint8Array(CHUNK_SIZE),
        next_out: 0,
        avail_out: CHUNK_SIZE,
      });
      status = pako()[this.#compresses ? 'zlibDeflate' : 'zlibInflate'](stream, flush);
      chunks.push(stream.output.subarray(0, stream.next_out));
      // Zeros after a member are padding.
      hasNextMember = !!this.#hasMembers && status === Z_STREAM_END && !!input[stream.next_in];
      if (hasNextMember) this.reset();
    } while (stream.avail_out === 0 || hasNextMember);
    this.bytesWritten += stream.next_in;
    const isCut = status === Z_BUF_ERROR;
    if (status >= 0 || (isCut && flush !== Z_FINISH)) return Buffer.concat(chunks);
    const error = new Error(isCut ? 'unexpected end of file' : stream.msg);
    throw Object.assign(error, { errno: status, code: isCut ? 'Z_BUF_ERROR' : 'Z_DATA_ERROR' });
  }

  override _transform(chunk: Buffer, _encoding: string, done: TransformCallback): void {
    const flush = this.#flushes.get(chunk) ?? this.#options.flush ?? Z_NO_FLUSH;
    this.#convert(chunk, flush, done);
  }

  override _flush(done: TransformCallback): void {
    this.#convert(Buffer.alloc(0), undefined, done);
  }

  /** Code that takes the first chunk for the whole output must fail here as it does in Node.js. */
  #convert(input: Buffer, flush: Flush | undefined, done: TransformCallback): void {
    // eslint-disable-next-line @typescript-eslint/prefer-nullish-coalescing -- NaN means the default
    const chunkSize = this.#options.chunkSize || CHUNK_SIZE;
    deliver(
      () => this._processChunk(input, flush),
      (error, output?: Buffer) => {
        for (let start = 0; output && start < output.length; start += chunkSize)
          this.push(output.subarray(start, start + chunkSize));
        done(error);
      },
    );
  }

  flush(...args: unknown[]): void {
    const marker = Buffer.alloc(0);
    const done = args.find((each) => typeof each === 'function') as (() => void) | undefined;
    this.#flushes.set(marker, typeof args[0] === 'number' ? (args[0] as Flush) : Z_FULL_FLUSH);
    if (!this.writableEnded) this.write(marker, done);
    else if (done) nextTick(done);
  }

  reset(): void {
    pako()[this.#compresses ? 'zlibDeflateReset' : 'zlibInflateReset'](this.#stream);
  }

  close(done?: () => void): void {
    if (done) nextTick(done);
    this.destroy();
  }
}

function deliver(work: () => Buffer, done: TransformCallback): void {
  try {
    nextTick(done as () => void, null, work());
  } catch (error) {
    nextTick(done as () => void, error);
  }
}

/** The decoder of `fetch`, which accepts truncated input. */
export const createUnzip = () => new Zlib('Unzip', { finishFlush: Z_FULL_FLUSH });

function checksum(data: unknown, initial: unknown = 0): number {
  if (typeof initial !== 'number') throw invalidType('value', 'number');
  if (initial !== initial >>> 0) throw outOfRange('value');
  const bytes = bytesOf(data, 'data');
  return crc32(bytes, 0, bytes.length, initial);
}

const api: Record<string, unknown> = { crc32: checksum };
for (const format of Object.keys(FORMATS) as (keyof typeof FORMATS)[]) {
  const name = format[0]!.toLowerCase() + format.slice(1);
  class Format extends Zlib {
    constructor(options?: Options) {
      super(format, options);
    }
  }
  const convert = (data: unknown, options?: Options) => {
    const output = new Format(options)._processChunk(bytesOf(data, 'buffer'));
    const limit = options?.maxOutputLength ?? Infinity;
    if (output.length <= limit) return output;
    const message = `Cannot create a Buffer larger than ${limit} bytes`;
    throw failure('ERR_BUFFER_TOO_LARGE', message, RangeError);
  };
  api[format] = Format;
  api[`create${format}`] = (options?: Options) => new Format(options);
  api[`${name}Sync`] = convert;
  api[name] = (data: string, ...args: unknown[]) => {
    const done = args.pop() as TransformCallback;
    noteInstantWork('zlib');
    deliver(() => convert(data, args[0] as Options), done);
  };
}

export const zlib = withOptional(partialApi('zlib', api), [
  'createBrotliCompress',
  'createBrotliDecompress',
]);
