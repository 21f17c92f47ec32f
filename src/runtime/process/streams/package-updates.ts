/**
 * Gives the package `readable-stream` the behavior of Node.js where the two differ. It changes the
 * package's prototypes, because sockets, files and the program's own streams inherit from those.
 * In the runtime's bundle, this file is the module `stream`, so no code gets the package without them.
 */

import type * as NodeStream from 'node:stream';
import { EventEmitter } from 'events';
import { bindContext } from '../context';
import { nextTick } from '../jobs';
import { failure } from '../node-errors';

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

/** The private fields of a readable stream in the package. */
interface ReadableState extends Record<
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
  readonly pipes: readonly Writable[];
  awaitDrainWriters: Set<unknown> | object | null;
  readonly decoder: { end(): string } | null;
  readonly buffer: { first(): Buffer; shift(): Buffer; push(text: string): void };
}

type Readable = NodeStream.Readable & { readonly _readableState: ReadableState };
type Writable = NodeStream.Writable & { readonly _writableState: { needDrain: boolean } };

// The package's main file exports `Readable` where Node.js exports `Stream`.
const stream = require('readable-stream/lib/stream') as typeof NodeStream;
const promises = stream.promises as unknown as Record<string, AnyFunction>;
const { errorOrDestroy } = require('readable-stream/lib/internal/streams/destroy') as {
  errorOrDestroy: (stream: Readable, error: unknown) => void;
};

const packaged = {
  ...(stream.Readable.prototype as object),
  ...(stream.Writable.prototype as object),
  pipe: Reflect.get(stream.Readable.prototype, 'pipe'),
} as Record<
  'read' | 'setEncoding' | 'write' | 'end' | 'pause' | 'resume' | 'pipe' | 'unpipe' | 'destroy',
  AnyFunction
>;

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
  setEncoding(this: Readable, encoding: string): unknown {
    const state = this._readableState;
    packaged.setEncoding.call(this, encoding);
    // No more bytes will complete a partial character.
    const rest = state.ended ? state.decoder!.end() : '';
    if (rest !== '') state.buffer.push(rest);
    state.length += rest.length;
    return this;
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
  /** The source stops waiting for a target, even for one that has failed and will never drain. */
  unpipe(this: Readable, target?: Writable): unknown {
    const state = this._readableState;
    const removed = new Set(target ? [target] : state.pipes);
    packaged.unpipe.call(this, target);
    const writers = state.awaitDrainWriters;
    const awaited = writers instanceof Set ? writers : new Set([writers]);
    if (awaited.isDisjointFrom(removed)) return this;
    for (const each of removed) awaited.delete(each);
    if (awaited !== writers) state.awaitDrainWriters = null;
    return awaited.size === 0 && this.listenerCount('data') > 0 ? this.resume() : this;
  },
});
const disposeReadable = Reflect.get(stream.Readable.prototype, Symbol.asyncDispose);
stream.Readable.prototype[Symbol.asyncDispose] = async function () {
  await disposeReadable.call(this);
};
Reflect.deleteProperty(stream.Readable.prototype, 'asIndexedPairs');
Reflect.set(
  stream.Readable.prototype,
  'compose',
  function compose(this: Readable, next: Writable, options?: { signal?: AbortSignal }) {
    const composed = stream.compose(this, next);
    return options?.signal ? stream.addAbortSignal(options.signal, composed) : composed;
  },
);

/** Yields at once, and releases the stream when that has its first chunk. */
function* withoutWaiting(source: Readable): Generator {
  const chunks = source[Symbol.asyncIterator]();
  chunks
    .next()
    .then(() => chunks.return?.())
    .catch(() => undefined);
  yield;
}

// The package notices an aborted signal only at the next chunk, which may never come.
const operators = stream.Readable.prototype as unknown as Record<string, AnyFunction>;
const isAborted = (options: unknown) =>
  (options as { signal?: AbortSignal } | undefined)?.signal?.aborted === true;
for (const name of ['map', 'filter', 'flatMap', 'forEach', 'some', 'every', 'find']) {
  const operator = operators[name]!;
  operators[name] = function (work, options) {
    const source = isAborted(options) ? withoutWaiting(this as Readable) : this;
    return operator.call(source, work, options);
  };
}
const { toArray, reduce } = operators as Record<'toArray' | 'reduce', AnyFunction>;
operators['toArray'] = function (options) {
  // Only `reduce` destroys its stream and fails at once.
  return isAborted(options)
    ? reduce.call(this, () => [], [], options)
    : toArray.call(this, options);
};

/** Replaces the callback, which is the last argument if there is one. */
function withCallback(args: unknown[], change: (callback: AnyFunction) => unknown): unknown[] {
  return typeof args.at(-1) === 'function'
    ? args.with(-1, change(args.at(-1) as AnyFunction))
    : args;
}

const nullOnSuccess = (callback: AnyFunction) => (error?: Error) => callback(error ?? null);

function end(this: Writable, ...args: unknown[]): unknown {
  // The package would never call back if the stream has failed but is not destroyed.
  if (!this.errored || this.destroyed || typeof args.at(-1) !== 'function')
    return packaged.end.apply(this, withCallback(args, nullOnSuccess));
  nextTick(args.pop() as AnyFunction, this.errored);
  return packaged.end.apply(this, args);
}

/** A write that completes at once causes no backpressure, whatever its size. */
function write(this: Writable, ...args: unknown[]): boolean {
  const { needDrain } = this._writableState;
  if (packaged.write.apply(this, withCallback(args, nullOnSuccess))) return true;
  if (this.writableLength >= Math.max(this.writableHighWaterMark, 1)) return false;
  this._writableState.needDrain = needDrain;
  return !this.writableEnded && !this.destroyed && !this.errored;
}

Object.assign(stream.Writable.prototype, {
  write,
  end,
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
Object.assign(stream.Duplex.prototype, { write, end, destroy: packaged.destroy });

const { finished, pipeline } = stream as unknown as Record<'finished' | 'pipeline', AnyFunction>;
const pipelinePromise = promises['pipeline']!;

/** Checks the arguments of `pipeline`, and returns the streams among them. */
function stagesOf(args: unknown[]): Writable[] {
  const [source, ...targets] = args.flat().map(Object) as Writable[];
  if (targets.some((each) => each.closed || each.destroyed))
    throw failure('ERR_STREAM_UNABLE_TO_PIPE', 'Cannot pipe to a closed or destroyed stream');
  return [source!, ...targets].filter((each) => each instanceof stream.Stream);
}

/** A pipeline that has failed reports that only when its streams have released their resources. */
function afterClosing(stages: Writable[], report: () => void): void {
  const open = stages.filter(
    (each) => each.destroyed && (each.closed as boolean | undefined) === false,
  );
  let waiting = open.length;
  if (waiting === 0) report();
  for (const each of open)
    finished(each, () => {
      if (--waiting === 0) report();
    });
}

promises['pipeline'] = (...args) =>
  new Promise((resolve, reject) => {
    const stages = stagesOf(args);
    (pipelinePromise(...args) as Promise<unknown>).then(resolve, (error: unknown) => {
      afterClosing(stages, reject.bind(undefined, error));
    });
  });

// The callbacks get the stores of the caller.
const withCallbacks: Record<string, AnyFunction> = {
  finished: (...args) => finished(...withCallback(args, bindContext)),
  pipeline(...args) {
    const stages = stagesOf(args);
    const delayed = (callback: AnyFunction) => {
      const report = bindContext(callback);
      return (error?: Error, ...rest: unknown[]) => {
        afterClosing(error ? stages : [], () => report(error, ...rest));
      };
    };
    return pipeline(...withCallback(args, delayed));
  },
};
for (const [name, call] of Object.entries(withCallbacks)) {
  const promisified = { [Symbol.for('nodejs.util.promisify.custom')]: promises[name] };
  Reflect.set(stream, name, Object.assign(call, promisified));
}

export = stream;
