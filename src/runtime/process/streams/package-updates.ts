/**
 * Gives the package `readable-stream` the behavior of Node.js where the two differ. It changes the
 * package's prototypes, because sockets, files and the program's own streams inherit from those.
 */

import type * as NodeStream from 'node:stream';
import { EventEmitter } from 'events';
import { bindContext } from '../context';
import { failure } from '../node-errors';

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

/** The private fields of a readable stream in the package. */
interface ReadableState
  extends Record<
    | 'objectMode'
    | 'ended'
    | 'reading'
    | 'sync'
    | 'constructed'
    | 'needReadable'
    | 'emittedReadable'
    | 'dataEmitted'
    | 'errorEmitted'
    | 'closeEmitted',
    boolean
  > {
  length: number;
  awaitDrainWriters: Set<unknown> | object | null;
  readonly decoder: object | null;
  readonly buffer: { first(): Buffer; shift(): Buffer };
}

type Readable = NodeStream.Readable & { readonly _readableState: ReadableState };
type Writable = NodeStream.Writable & { readonly _writableState: { needDrain: boolean } };

const stream = require('stream') as typeof NodeStream;
const promises = stream.promises as unknown as Record<string, AnyFunction>;
const { errorOrDestroy } = require('readable-stream/lib/internal/streams/destroy') as {
  errorOrDestroy: (stream: Readable, error: unknown) => void;
};

const packaged = {
  ...(stream.Readable.prototype as object),
  ...(stream.Writable.prototype as object),
  pipe: Reflect.get(stream.Readable.prototype, 'pipe'),
} as Record<'read' | 'write' | 'pause' | 'resume' | 'pipe' | 'destroy', AnyFunction>;

stream.setDefaultHighWaterMark(false, 65_536);
// Any view of bytes is a chunk.
Object.assign(stream, { _isUint8Array: (chunk: unknown) => ArrayBuffer.isView(chunk) });

/** Asks for more data if taking the first chunk leaves the buffer below its high-water mark. */
function readAhead(source: Readable): void {
  const state = source._readableState;
  const rest = state.length === 0 ? 0 : state.length - state.buffer.first().length;
  const isWanted = state.length === 0 || state.needReadable || rest < source.readableHighWaterMark;
  const isStopped = state.ended || source.destroyed || source.errored !== null;
  if (!isWanted || isStopped || state.reading || !state.constructed) return;
  state.reading = state.sync = true;
  state.needReadable ||= state.length === 0;
  try {
    source._read(source.readableHighWaterMark);
  } catch (error) {
    errorOrDestroy(source, error);
  }
  state.sync = false;
}

/** Returns one chunk, where the package would join all that a paused stream has buffered. */
function readChunk(source: Readable): Buffer | null {
  const state = source._readableState;
  state.emittedReadable = false;
  readAhead(source);
  const chunk = state.length === 0 ? null : state.buffer.shift();
  state.length -= chunk?.length ?? 0;
  // This makes the package emit `end`.
  if (state.length === 0 && state.ended) packaged.read.call(source, 0);
  else state.needReadable ||= state.length === 0;
  if (chunk === null) return null;
  if (state.awaitDrainWriters instanceof Set) state.awaitDrainWriters.clear();
  else state.awaitDrainWriters = null;
  if (state.errorEmitted || state.closeEmitted) return chunk;
  state.dataEmitted = true;
  source.emit('data', chunk);
  return chunk;
}

Object.assign(stream.Readable.prototype, {
  read(this: Readable, size?: number): unknown {
    const { objectMode, decoder } = this._readableState;
    const mayJoin = size === undefined && !objectMode && !decoder && !this.readableFlowing;
    return mayJoin ? readChunk(this) : packaged.read.call(this, size);
  },
  pause(this: Readable): unknown {
    return this.destroyed ? this : packaged.pause.call(this);
  },
  resume(this: Readable): unknown {
    return this.destroyed ? this : packaged.resume.call(this);
  },
  /** A `write` that throws destroys its stream. */
  pipe(this: Readable, target: Writable, options?: object): unknown {
    const before = this.listeners('data');
    packaged.pipe.call(this, target, options);
    const listener = this.listeners('data').find((each) => !before.includes(each));
    if (listener === undefined) return target;
    const guarded = (chunk: unknown) => {
      try {
        (listener as AnyFunction)(chunk);
      } catch (error) {
        target.destroy(error as Error);
      }
    };
    // The field `listener` lets the package remove the replacement, as it would the result of `once`.
    this.off('data', listener as AnyFunction);
    EventEmitter.prototype.on.call(this, 'data', Object.assign(guarded, { listener }));
    return target;
  },
});
Reflect.deleteProperty(stream.Readable.prototype, 'asIndexedPairs');
Reflect.set(stream.Readable.prototype, 'compose', function compose(
  this: Readable,
  next: Writable,
  options?: { signal?: AbortSignal },
) {
  const composed = stream.compose(this, next);
  return options?.signal ? stream.addAbortSignal(options.signal, composed) : composed;
});

/** A write that completes at once causes no backpressure, whatever its size. */
function write(this: Writable, ...args: unknown[]): boolean {
  const { needDrain } = this._writableState;
  if (packaged.write.apply(this, args)) return true;
  if (this.writableLength >= Math.max(this.writableHighWaterMark, 1)) return false;
  this._writableState.needDrain = needDrain;
  return !this.writableEnded && !this.destroyed && !this.errored;
}

Object.assign(stream.Writable.prototype, {
  write,
  async [Symbol.asyncDispose](this: Writable) {
    const { abortError } = require('../utilities/abort') as typeof import('../utilities/abort');
    if (!this.destroyed) this.destroy(this.writableFinished ? undefined : abortError());
    const error = await new Promise<Error | null | undefined>((resolve) =>
      stream.finished(this, resolve),
    );
    if (error && error.name !== 'AbortError') throw error;
  },
});
// Without this `destroy`, a destroyed Duplex never calls the callbacks of its buffered writes.
Object.assign(stream.Duplex.prototype, { write, destroy: packaged.destroy });

function requireOpenTargets(args: unknown[]): void {
  const [, ...targets] = args.flat() as (Partial<Writable> | undefined)[];
  if (targets.some((each) => each?.closed === true || each?.destroyed))
    throw failure('ERR_STREAM_UNABLE_TO_PIPE', 'Cannot pipe to a closed or destroyed stream');
}

/** The callback, which is the last argument, gets the stores of the caller. */
const withContext = (args: unknown[]) =>
  typeof args.at(-1) === 'function' ? args.with(-1, bindContext(args.at(-1) as AnyFunction)) : args;

const { finished, pipeline } = stream as unknown as Record<'finished' | 'pipeline', AnyFunction>;
const pipelinePromise = promises['pipeline']!;

promises['pipeline'] = (...args) =>
  new Promise((resolve, reject) => {
    requireOpenTargets(args);
    (pipelinePromise(...args) as Promise<unknown>).then(resolve, reject);
  });
for (const [name, call] of Object.entries({ finished, pipeline })) {
  const wrapper = (...args: unknown[]) => {
    if (call === pipeline) requireOpenTargets(args);
    return call(...withContext(args));
  };
  const promisified = { [Symbol.for('nodejs.util.promisify.custom')]: promises[name] };
  Reflect.set(stream, name, Object.assign(wrapper, promisified));
}
