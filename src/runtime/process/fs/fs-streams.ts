/**
 * The read and write streams of `fs`.
 *
 * Unlike in Node.js, their prototypes have no `_construct` or `_writev` of their own.
 */

import { Buffer } from 'buffer';
import { finished, Readable, Writable } from 'stream';
import { failure, integerOf } from '../node-errors';
import { rejectOptions } from '../unsupported';
import { optionsOf, pathOf } from './fs-arguments';

type Done = (error?: Error | null) => void;
type Calls = Record<'open' | 'close' | 'read' | 'write' | 'fsync', (...args: unknown[]) => void>;
type Handle = NodeJS.EventEmitter & { readonly fd: number; close(): Promise<void> };
type Hold = (handle: Handle) => () => void;

interface StreamOptions {
  readonly fd?: number | Handle | null;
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

/** The streams that have a read or a write in progress, each with the `destroy` that waits for it. */
const transfers = new WeakMap<FileStream, Done | undefined>();

/** Returns the callback for a read or a write. The stream's file stays open until it is called. */
function transfer(stream: FileStream, done: (error: Error | null, count: number) => void) {
  transfers.set(stream, undefined);
  return (cause: Error | null, count: number) => {
    const destroy = transfers.get(stream);
    transfers.delete(stream);
    const isCutOff = stream.destroyed && 'write' in stream;
    const error =
      cause ??
      (isCutOff
        ? failure('ERR_STREAM_DESTROYED', 'Cannot call write after a stream was destroyed')
        : null);
    done(error, count);
    destroy?.(error);
  };
}

/** Gives a stream its file. Returns the options for its base class. */
function attach(
  stream: FileStream,
  calls: Calls,
  path: unknown,
  flags: string,
  options: StreamOptions,
  hold: Hold,
) {
  const { fd = null, start, autoClose = true } = options;
  if (start !== undefined) integerOf(start, 'start');
  stream.fd = typeof fd === 'object' ? (fd?.fd ?? null) : fd;
  Object.assign(stream, { autoClose }, fd === null && { path: pathOf(path) });
  const handle = typeof fd === 'object' ? fd : null;
  const release = handle && hold(handle.on('close', closeStream.bind(stream)));
  const close = (done: Done) => {
    release?.();
    if (handle) handle.close().then(done.bind(undefined, null), done);
    else calls.close(stream.fd, done);
    stream.fd = null;
  };
  const destroy = (cause: Error | null, done: Done) => {
    const finish: Done = (error) => {
      close((last) => {
        done(cause ?? error ?? last);
      });
    };
    if (transfers.has(stream))
      transfers.set(stream, (error = null) => {
        destroy(cause ?? error, done);
      });
    else if (stream.fd === null) done(cause);
    else if (options.flush) calls.fsync(stream.fd, finish);
    else finish();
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
    destroy,
  };
}

/** The constructors are functions, because libraries such as graceful-fs apply them to an object. */
export function fileStreams(fs: object, hold: Hold) {
  function ReadStream(this: FileStream, path: unknown, given?: unknown): void {
    const options = optionsOf(given) as StreamOptions;
    const { start, end = Infinity } = options;
    if (end !== Infinity) integerOf(start ?? 0, 'start', integerOf(end, 'end'));
    const calls = { ...fs, ...options.fs } as Calls;
    const read = (size: number) => {
      const position = (start ?? 0) + this.bytesRead;
      const buffer = Buffer.alloc(Math.max(0, Math.min(size, end - position + 1)));
      const at = start === undefined ? null : position;
      const onRead = transfer(this, (error, count) => {
        if (this.destroyed) return;
        if (!error) {
          this.bytesRead += count;
          this.push(count === 0 ? null : buffer.subarray(0, count));
        } else if (options.autoClose === false) {
          Object.assign(Reflect.get(this, '_readableState') as object, {
            errored: error,
            errorEmitted: true,
          });
          this.emit('error', error);
        } else this.destroy(error);
      });
      calls.read(this.fd, buffer, 0, buffer.length, at, onRead);
    };
    this.bytesRead = 0;
    Readable.call(this, {
      ...attach(this, calls, path, 'r', options, hold),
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
      const onWritten = transfer(this, (error, count) => {
        if (!error) this.bytesWritten += count;
        if (error || count === bytes.length) done(error);
        else writev([{ chunk: bytes.subarray(count) }], done);
      });
      calls.write(this.fd, bytes, 0, bytes.length, at, onWritten);
    };
    this.bytesWritten = 0;
    Writable.call(this as never, {
      ...attach(this, calls, path, 'w', options, hold),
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

function closeStream(this: (Readable | Writable) & { autoClose?: boolean }, done?: Done): void {
  if (!('end' in this)) {
    if (done) finished(this, done);
    this.destroy();
  } else if (done && this.closed) process.nextTick(done);
  else {
    if (done) this.once('close', done);
    if (!this.autoClose) this.once('finish', () => this.destroy());
    this.end();
  }
}
