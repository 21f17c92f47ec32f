/** The read and write streams of `fs`. */

import { Buffer } from 'buffer';
import { Readable, Writable } from 'stream';
import { rejectOptions } from '../unsupported';
import { integerOf, optionsOf, pathOf } from './fs-arguments';

type Done = (error?: Error | null) => void;
type Calls = Record<'open' | 'close' | 'read' | 'write' | 'fsync', (...args: unknown[]) => void>;

interface StreamOptions {
  readonly fd?: number | { readonly fd: number; close(): Promise<void> } | null;
  readonly fs?: Partial<Calls>;
  readonly flags?: string | number;
  readonly mode?: number | string;
  readonly start?: number;
  readonly end?: number;
  readonly highWaterMark?: number;
  readonly autoClose?: boolean;
  readonly flush?: boolean;
  readonly encoding?: BufferEncoding;
}

type FileStream = Readable & { fd: number | null; bytesRead: number; bytesWritten: number };

const READ_BYTES = 65_536;

/** Gives a stream its file. Returns the options for its base class. */
function attach(
  stream: FileStream,
  calls: Calls,
  path: unknown,
  flags: string,
  options: StreamOptions,
) {
  const { fd = null, start, autoClose = true } = options;
  if (start !== undefined) integerOf(start, 'start');
  stream.fd = typeof fd === 'object' ? (fd?.fd ?? null) : fd;
  Object.assign(stream, { autoClose }, fd === null && { path: pathOf(path) });
  const close = (done: Done) => {
    if (fd !== null && typeof fd === 'object') fd.close().then(done.bind(undefined, null), done);
    else calls.close(stream.fd, done);
    stream.fd = null;
  };
  return {
    ...options,
    autoDestroy: autoClose,
    construct(done: Done) {
      if (fd !== null) {
        done();
        return;
      }
      calls.open(
        path,
        options.flags ?? flags,
        options.mode,
        (error: Error | null, opened: number) => {
          if (error) {
            done(error);
            return;
          }
          stream.fd = opened;
          done();
          stream.emit('open', opened);
          stream.emit('ready');
        },
      );
    },
    destroy(cause: Error | null, done: Done) {
      const finish: Done = (error) => {
        close((last) => {
          done(cause ?? error ?? last);
        });
      };
      if (stream.fd === null) done(cause);
      else if (options.flush) calls.fsync(stream.fd, finish);
      else finish();
    },
  };
}

/** The constructors are functions, because libraries such as graceful-fs apply them to an object. */
export function fileStreams(fs: object) {
  function ReadStream(this: FileStream, path: unknown, given?: unknown): void {
    const options = optionsOf(given) as StreamOptions;
    const { start, end = Infinity } = options;
    const calls = { ...fs, ...options.fs } as Calls;
    const read = (size: number) => {
      const position = (start ?? 0) + this.bytesRead;
      const buffer = Buffer.alloc(Math.max(0, Math.min(size, end - position + 1)));
      const at = start === undefined ? null : position;
      calls.read(this.fd, buffer, 0, buffer.length, at, (error: Error | null, count: number) => {
        if (error) return void this.destroy(error);
        this.bytesRead += count;
        this.push(count === 0 ? null : buffer.subarray(0, count));
      });
    };
    this.bytesRead = 0;
    Readable.call(this, {
      ...attach(this, calls, path, 'r', options),
      highWaterMark: options.highWaterMark ?? READ_BYTES,
      read,
    });
  }

  function WriteStream(this: FileStream, path: unknown, given?: unknown): void {
    const options = optionsOf(given) as StreamOptions;
    const { start, encoding: defaultEncoding = 'utf8' } = options;
    if (!options.fs?.write) rejectOptions('fs.WriteStream', options.fs, ['writev']);
    const calls = { ...fs, ...options.fs } as Calls;
    const writev = (chunks: { chunk: Buffer }[], done: Done) => {
      const bytes = Buffer.concat(chunks.map(({ chunk }) => chunk));
      const at = start === undefined ? null : start + this.bytesWritten;
      calls.write(this.fd, bytes, 0, bytes.length, at, (error: Error | null, count: number) => {
        this.bytesWritten += count;
        if (error || count === bytes.length) done(error);
        else writev([{ chunk: bytes.subarray(count) }], done);
      });
    };
    this.bytesWritten = 0;
    Writable.call(this as never, {
      ...attach(this, calls, path, 'w', options),
      defaultEncoding,
      writev,
    });
  }

  const creator = (type: typeof ReadStream, base: typeof Readable | typeof Writable) => {
    Object.setPrototypeOf(type, base);
    Object.setPrototypeOf(type.prototype, base.prototype);
    Object.defineProperty(type.prototype, 'pending', { get: isPending, configurable: true });
    Object.assign(type.prototype as object, { close: closeStream });
    return (path: unknown, options?: unknown): unknown => Reflect.construct(type, [path, options]);
  };
  const createReadStream = creator(ReadStream, Readable);
  return {
    ReadStream,
    WriteStream,
    createReadStream,
    createWriteStream: creator(WriteStream, Writable),
  };
}

function isPending(this: FileStream): boolean {
  return this.fd === null;
}

function closeStream(this: Readable | Writable, done?: Done): void {
  if (done && this.closed) process.nextTick(done);
  else if (done) this.once('close', done);
  if ('end' in this) this.end(() => this.destroy());
  else this.destroy();
}
