/** The module `zlib`, without Brotli. */

import { Buffer } from 'buffer';
import { Transform, type TransformCallback } from 'stream';
import { nextTick } from '../jobs';
import { rejectApi } from '../unsupported';

type Pako = typeof import('pako');
type Flush = Parameters<Pako['zlibDeflate']>[1];
type Options = Partial<Record<'level' | 'windowBits' | 'memLevel' | 'strategy', number>> &
  Partial<Record<'flush' | 'finishFlush', Flush>>;

const [Z_NO_FLUSH, Z_FULL_FLUSH, Z_FINISH, Z_DEFLATED, Z_BUF_ERROR] = [0, 3, 4, 8, -5] as const;
const CHUNK_SIZE = 16_384;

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
  readonly #stream = new (pako().ZStream)();
  readonly #compresses: boolean;
  readonly #options: Options;
  /** The empty chunks that stand for calls of `flush`. */
  readonly #flushes = new WeakMap<Buffer, Flush>();

  constructor(format: keyof typeof FORMATS, options: Options = {}) {
    super();
    if ('dictionary' in options && options.dictionary) rejectApi('a dictionary in zlib');
    const { level = -1, windowBits = 15, memLevel = 8, strategy = 0 } = (this.#options = options);
    const bits = FORMATS[format][0] * windowBits + FORMATS[format][1];
    this.#compresses = /^(Deflate|Gzip)/.test(format);
    if (!this.#compresses) pako().zlibInflateInit2(this.#stream, bits);
    else pako().zlibDeflateInit2(this.#stream, level, Z_DEFLATED, bits, memLevel, strategy as 0);
  }

  _convert(input: Uint8Array, flush = this.#options.finishFlush ?? Z_FINISH): Buffer {
    const stream = Object.assign(this.#stream, { input, next_in: 0, avail_in: input.length });
    const chunks = [];
    let status: number;
    do {
      Object.assign(stream, {
        output: new Uint8Array(CHUNK_SIZE),
        next_out: 0,
        avail_out: CHUNK_SIZE,
      });
      status = pako()[this.#compresses ? 'zlibDeflate' : 'zlibInflate'](stream, flush);
      chunks.push(stream.output.subarray(0, stream.next_out));
    } while (stream.avail_out === 0);
    const isCut = status === Z_BUF_ERROR;
    if (status >= 0 || (isCut && flush !== Z_FINISH)) return Buffer.concat(chunks);
    const error = new Error(isCut ? 'unexpected end of file' : stream.msg);
    throw Object.assign(error, { errno: status, code: isCut ? 'Z_BUF_ERROR' : 'Z_DATA_ERROR' });
  }

  override _transform(chunk: Buffer, _encoding: string, done: TransformCallback): void {
    const flush = this.#flushes.get(chunk) ?? this.#options.flush ?? Z_NO_FLUSH;
    deliver(() => this._convert(chunk, flush), done);
  }

  override _flush(done: TransformCallback): void {
    deliver(() => this._convert(Buffer.alloc(0)), done);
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

export const createUnzip = () => new Zlib('Unzip');

export const zlib: Record<string, unknown> = {};
for (const format of Object.keys(FORMATS) as (keyof typeof FORMATS)[]) {
  const name = format[0]!.toLowerCase() + format.slice(1);
  const convert = (data: string, options?: Options) =>
    new Zlib(format, options)._convert(Buffer.from(data));
  zlib[`create${format}`] = (options?: Options) => new Zlib(format, options);
  zlib[`${name}Sync`] = convert;
  zlib[name] = (data: string, ...args: unknown[]) => {
    const done = args.pop() as TransformCallback;
    deliver(() => convert(data, args[0] as Options), done);
  };
}
