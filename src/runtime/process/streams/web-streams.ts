/** The module `stream/web`, and the conversions between its streams and those of `stream`. */

import { Buffer } from 'buffer';
import { Duplex, finished, Readable, Writable } from 'stream';
import * as polyfill from 'web-streams-polyfill';
import { partialApi } from '../complete-api';

const { ReadableStream, TransformStream, WritableStream } = polyfill;
export type WebReadable = polyfill.ReadableStream<unknown>;
type WebWritable = polyfill.WritableStream<unknown>;
type Done = (error?: Error | null) => void;

/** The private fields of the polyfill's streams. */
interface Internals {
  _state: string;
  _storedError: Error;
  _disturbed?: boolean;
  _readableStreamController?: { error(reason: unknown): void };
  _writableStreamController?: { error(reason: unknown): void };
}

/** Only a change of the state shows the end of a stream that somebody else has locked. */
function endOf(stream: Internals): Promise<void> {
  return new Promise((resolve, reject) => {
    let state = stream._state;
    const earlier = Object.getOwnPropertyDescriptor(stream, '_state')!;
    const set = (next: string) => {
      earlier.set?.(next);
      state = next;
      if (next === 'closed') resolve();
      if (next === 'errored')
        queueMicrotask(() => {
          reject(stream._storedError);
        });
    };
    Object.defineProperty(stream, '_state', { get: () => state, set });
    set(state);
  });
}

/** `finished`, `isDisturbed` and the like read these symbols of a web stream. */
const SYMBOLS: Record<string, (stream: Internals) => unknown> = {
  'stream.disturbed': (stream) => stream._disturbed,
  'stream.errored': (stream) => stream._state === 'errored',
  'stream.readable': (stream) => stream._state === 'readable',
  'webstream.isClosedPromise': (stream) => ({ promise: endOf(stream) }),
  'webstream.controllerErrorFunction': (stream) => (reason: unknown) =>
    (stream._readableStreamController ?? stream._writableStreamController)?.error(reason),
};
for (const [name, read] of Object.entries(SYMBOLS)) {
  for (const { prototype } of [ReadableStream, WritableStream]) {
    Object.defineProperty(prototype, Symbol.for(`nodejs.${name}`), {
      get(this: Internals) {
        return read(this);
      },
    });
  }
}

/** @param convert receives undefined at the end */
function textTransform(convert: (chunk?: never) => string | Uint8Array): polyfill.Transformer {
  const pass = (controller: polyfill.TransformStreamDefaultController<unknown>, chunk?: never) => {
    const output = convert(chunk);
    if (output.length > 0) controller.enqueue(output);
  };
  return {
    transform: (chunk, controller) => {
      pass(controller, chunk as never);
    },
    flush: pass,
  };
}

class TextDecoderStream extends TransformStream {
  constructor(...args: ConstructorParameters<typeof TextDecoder>) {
    const decoder = new TextDecoder(...args);
    super(textTransform((chunk?: Uint8Array) => decoder.decode(chunk, { stream: !!chunk })));
  }
}

class TextEncoderStream extends TransformStream {
  constructor() {
    // A chunk may end with the first half of a surrogate pair.
    let held = '';
    const encode = (chunk?: string) => {
      const text = held + (chunk ?? '');
      held = chunk === undefined ? '' : (/[\uD800-\uDBFF]$/.exec(text)?.[0] ?? '');
      return new TextEncoder().encode(text.slice(0, text.length - held.length));
    };
    super(textTransform(encode));
  }
}

export const webStreams = partialApi('stream/web', {
  ...polyfill,
  TextDecoderStream,
  TextEncoderStream,
});

export function readableToWeb(stream: Readable, options?: { strategy?: object }): WebReadable {
  const { readableObjectMode: hasObjects, readableHighWaterMark: highWaterMark } = stream;
  let isCanceled = false;
  const source: polyfill.UnderlyingSource = {
    start(controller) {
      stream.pause().on('data', (chunk: unknown) => {
        if (isCanceled) return;
        controller.enqueue(Buffer.isBuffer(chunk) && !hasObjects ? new Uint8Array(chunk) : chunk);
        if (controller.desiredSize! <= 0) stream.pause();
      });
      // The lazy body of a failed response must have failed before the program can cancel it.
      if (stream.errored) controller.error(stream.errored);
      finished(stream, { writable: false }, (error) => {
        if (error) controller.error(error);
        else if (!isCanceled) controller.close();
      });
    },
    pull: () => void stream.resume(),
    cancel(reason: Error) {
      isCanceled = true;
      stream.destroy(reason);
    },
  };
  const size = (chunk: Uint8Array) => (hasObjects ? 1 : chunk.length);
  return new ReadableStream(source, options?.strategy ?? { highWaterMark, size });
}

function writableToWeb(stream: Writable): WebWritable {
  const until = (start: (done: Done) => unknown) =>
    new Promise<void>((resolve, reject) => {
      start((error) => {
        if (error) reject(error);
        else resolve();
      });
    });
  return new WritableStream({
    start(controller) {
      finished(stream, { readable: false }, (error) => {
        if (error) controller.error(error);
      });
    },
    write: (chunk) => until((done) => stream.write(chunk, done)),
    close: () => until((done) => stream.end(done)),
    abort: (reason: Error) => void stream.destroy(reason),
  });
}

/** Returns the methods of a stream that reads from or writes to web streams. */
function methodsFor({ readable, writable }: { readable?: WebReadable; writable?: WebWritable }) {
  const reader = readable?.getReader();
  const writer = writable?.getWriter();
  const report = (work: Promise<unknown>, done: Done) =>
    void work.then(() => {
      done();
    }, done);
  return {
    read(this: Readable) {
      const push = ({ done, value }: { done: boolean; value?: unknown }) =>
        this.push(done ? null : value);
      reader!.read().then(push).catch(this.destroy.bind(this));
    },
    write(chunk: unknown, _encoding: string, done: Done) {
      report(writer!.write(chunk), done);
    },
    final(done: Done) {
      report(writer!.close(), done);
    },
    destroy(error: Error | null, done: Done) {
      void Promise.allSettled([reader?.cancel(error), writer?.abort(error)]).then(
        done.bind(undefined, error),
      );
    },
  };
}

export const conversions = {
  Readable: {
    toWeb: readableToWeb,
    fromWeb: (readable: WebReadable, options?: object) =>
      new Readable({ ...options, ...methodsFor({ readable }) }),
  },
  Writable: {
    toWeb: writableToWeb,
    fromWeb: (writable: WebWritable, options?: object) =>
      new Writable({ ...options, ...methodsFor({ writable }) }),
  },
  Duplex: {
    toWeb: (stream: Duplex) => ({
      readable: readableToWeb(stream),
      writable: writableToWeb(stream),
    }),
    fromWeb: (pair: object, options?: object) =>
      new Duplex({ allowHalfOpen: false, ...options, ...methodsFor(pair) }),
  },
};
