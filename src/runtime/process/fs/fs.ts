/** The modules `fs` and `fs/promises`: the synchronous, callback and promise forms of each call. */

import { Buffer } from 'buffer';
import { EventEmitter } from 'events';
import { active } from '../context';
import { keepAlive, turn } from '../event-loop';
import { execution } from '../execution';
import { requireCallback } from '../jobs';
import { systemCall } from '../system-call';
import { timerFunctions } from '../timers';
import { unsupportedApi } from '../unsupported';
import { unless } from './file-call';
import { bytesOf, optionsOf } from './fs-arguments';
import {
  Dir,
  Dirent,
  nativeRealpath,
  ON_DESCRIPTORS,
  ON_PATHS,
  requireNotAborted,
  Stats,
  type Steps,
} from './fs-calls';
import { fileStreams } from './fs-streams';

type Done = (error: unknown, ...results: unknown[]) => void;
type AnyFunction = (...args: unknown[]) => unknown;

const CALLS = { ...ON_PATHS, ...ON_DESCRIPTORS } as Record<string, (...args: unknown[]) => Steps>;
const PROMISIFIED = Symbol.for('nodejs.util.promisify.custom');
const NO_ENTRY = /ENOENT|ENOTDIR/;
const READ_BYTES = 16_384;
const WRITE_BYTES = 512 * 1024;
/** These calls also give back their buffer. Their promises have the two results under these names. */
const RESULTS: Record<string, readonly [string, string] | undefined> = {
  read: ['bytesRead', 'buffer'],
  write: ['bytesWritten', 'buffer'],
  writev: ['bytesWritten', 'buffers'],
};

function runNow(steps: Steps): unknown {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

/** Throws if the arguments are invalid. Otherwise, it calls `done`, at once only if aborted. */
function runLater(steps: Steps, done: Done): void {
  const { site } = execution;
  const { context } = active;
  const proceed = (step: ReturnType<Steps['next']>) => {
    if (step.done) return;
    const resume = () => {
      active.context = context;
      keepAlive(steps, false);
      let next;
      try {
        next = steps.next();
      } catch (error) {
        done(error);
        return;
      }
      if (next.done) done(null, next.value);
      else proceed(next);
    };
    keepAlive(steps, true);
    systemCall((machine) => {
      machine.awaitDisk(step.value, turn.bind(undefined, resume, site));
    });
  };
  let first;
  try {
    first = steps.next();
  } catch (error) {
    if ((error as Error).name !== 'AbortError') throw error;
    done(error);
    return;
  }
  if (first.done) timerFunctions.setImmediate(done, null, first.value);
  else proceed(first);
}

/** An asynchronous `read` can have its buffer among its options, or none. */
function withBuffer(name: string, args: unknown[]): unknown[] {
  const [fd, options] = args as [number, { buffer?: unknown } | undefined];
  if (name !== 'read' || ArrayBuffer.isView(options)) return args;
  return [fd, options?.buffer ?? Buffer.alloc(READ_BYTES), options];
}

function syncForm(name: string, call: (...args: unknown[]) => Steps): AnyFunction {
  return (...args) => {
    if (name !== 'stat' && name !== 'lstat') return runNow(call(...args));
    // Only the other forms have the option `signal`.
    const { bigint, throwIfNoEntry } = optionsOf(args[1]);
    const run = () => runNow(call(args[0], { bigint }));
    return throwIfNoEntry === false ? unless(name === 'stat' ? NO_ENTRY : /ENOENT/, run) : run();
  };
}

function callbackForm(name: string, call = CALLS[name]!): AnyFunction {
  return (...given) => {
    if (name === 'close' && given[1] === undefined) given[1] = rethrow;
    const done = given.pop() as Done;
    requireCallback(done);
    const args = withBuffer(name, given);
    runLater(call(...args), (error, result) => {
      const isMissing =
        name === 'stat' && NO_ENTRY.test(String((error as NodeJS.ErrnoException | null)?.code));
      if (isMissing && optionsOf(args[1]).throwIfNoEntry === false) done(null, undefined);
      else if (RESULTS[name]) done(error, result ?? 0, args[1]);
      else if (result === undefined) done(error);
      else done(error, result);
    });
  };
}

function rethrow(error: Error | null): void {
  if (error) throw error;
}

function promiseForm(name: string, ...args: unknown[]): Promise<unknown> {
  const [count, buffer] = RESULTS[name] ?? [];
  return new Promise((resolve, reject) => {
    const [file, ...rest] = args;
    const target = file instanceof FileHandle ? file.fd : file;
    const call = callbackForm(name, name === 'realpath' ? nativeRealpath : undefined);
    call(target, ...rest, (error: Error | null, result: unknown, data: unknown) => {
      if (error) reject(error);
      else resolve(count ? { [count]: result, [buffer!]: data } : result);
    });
  });
}

/**
 * Unlike its other forms, this one also takes an iterable or a stream. It writes large data in parts,
 * which concurrent calls can interleave.
 */
async function writeAll(name: string, file: unknown, data: unknown, given?: unknown) {
  const { flag = name === 'writeFile' ? 'w' : 'a', flush, ...options } = optionsOf(given);
  const isIterable = Symbol.iterator in Object(data) || Symbol.asyncIterator in Object(data);
  const isWhole = !isIterable || typeof data === 'string' || ArrayBuffer.isView(data);
  const whole = isWhole ? bytesOf(data, options.encoding) : undefined;
  if (whole && whole.length <= WRITE_BYTES) return promiseForm(name, file, whole, given);
  requireNotAborted(options);
  const handle = file instanceof FileHandle ? file : await open(file, flag, options.mode);
  const writeParts = async (bytes: Uint8Array) => {
    for (let start = 0; start < bytes.length; start += WRITE_BYTES)
      await promiseForm(name, handle, bytes.subarray(start, start + WRITE_BYTES), options);
  };
  try {
    if (whole) await writeParts(whole);
    else
      for await (const chunk of data as AsyncIterable<unknown>)
        await writeParts(bytesOf(chunk, options.encoding));
    return flush ? await promiseForm('fsync', handle) : undefined;
  } finally {
    if (handle !== file) await handle.close();
  }
}

/** Delays the `close` of a handle until the returned function is called. */
let hold: (handle: object) => () => void;

class FileHandle extends EventEmitter {
  #users = 0;
  #closed: Promise<unknown> | undefined;
  #onUnused: (() => void) | undefined;

  static {
    hold = (handle) => {
      if (!(#users in handle)) return () => undefined;
      handle.#users++;
      return () => {
        if (--handle.#users === 0) handle.#onUnused?.();
      };
    };
  }

  constructor(public fd: number) {
    super();
  }

  async close(): Promise<void> {
    const { fd } = this;
    if (fd < 0) return;
    if (this.#closed === undefined) {
      this.#closed = new Promise((resolve, reject) => {
        this.#onUnused = () => {
          this.fd = -1;
          this.#onUnused = undefined;
          runLater(ON_DESCRIPTORS.close(fd), (error) => {
            (error ? reject : resolve)(error);
          });
        };
      });
      if (this.#users === 0) this.#onUnused!();
      this.emit('close');
    }
    await this.#closed;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  createReadStream(options?: object): unknown {
    return streams.createReadStream(undefined, { ...options, fd: this });
  }

  createWriteStream(options?: object): unknown {
    return streams.createWriteStream(undefined, { ...options, fd: this });
  }
}

const open = async (...args: unknown[]) =>
  new FileHandle((await promiseForm('open', ...args)) as number);

export const fsPromises: Record<string, (...args: never[]) => unknown> = {
  ...Object.fromEntries(Object.keys(ON_PATHS).map((name) => [name, promiseForm.bind(null, name)])),
  open,
  writeFile: writeAll.bind(undefined, 'writeFile'),
  appendFile: writeAll.bind(undefined, 'appendFile'),
};

for (const method of 'read write writev readFile writeFile appendFile stat sync datasync truncate chmod chown utimes'.split(
  ' ',
)) {
  const name = `f${method}` in CALLS ? `f${method}` : method;
  const call = (fsPromises[name] as AnyFunction | undefined) ?? promiseForm.bind(undefined, name);
  Reflect.set(FileHandle.prototype, method, function (this: FileHandle, ...args: unknown[]) {
    if (this.fd >= 0) return (call(this, ...args) as Promise<unknown>).finally(hold(this));
    const fields = { code: 'EBADF', syscall: name };
    return Promise.reject(Object.assign(new Error('file closed'), fields));
  });
}
for (const method of ['readv', 'readLines', 'readableWebStream'])
  Reflect.set(FileHandle.prototype, method, unsupportedApi(`filehandle.${method}`));

function existsSync(path: unknown): boolean {
  try {
    runNow(ON_PATHS.access(path));
    return true;
  } catch {
    return false;
  }
}

function exists(path: unknown, done: (exists: boolean) => void): void {
  requireCallback(done);
  promiseForm('access', path).then(done.bind(undefined, true), done.bind(undefined, false));
}

export const fs: Record<string, unknown> = { Dir, Dirent, Stats, existsSync, exists };
Reflect.set(exists, PROMISIFIED, (path: unknown) => new Promise(exists.bind(undefined, path)));
for (const [name, call] of Object.entries(CALLS)) {
  const forms = {
    [name]: callbackForm(name),
    [`${name}Sync`]: syncForm(name, call),
  };
  if (RESULTS[name]) Reflect.set(forms[name]!, PROMISIFIED, promiseForm.bind(undefined, name));
  Object.assign(fs, forms);
}
Reflect.set(fs['realpath']!, 'native', callbackForm('realpath', nativeRealpath));
Reflect.set(fs['realpathSync']!, 'native', syncForm('realpath', nativeRealpath));

/** Returns the result of `mkdtempDisposable`. */
function disposableDirectory(path: unknown, rm: AnyFunction, symbol: symbol): object {
  const remove = () => rm(path, { recursive: true, force: true });
  return { path, remove, [symbol]: remove };
}
fs['mkdtempDisposableSync'] = (...args: unknown[]) =>
  disposableDirectory(
    runNow(CALLS['mkdtemp']!(...args)),
    syncForm('rm', CALLS['rm']!),
    Symbol.dispose,
  );
fsPromises['mkdtempDisposable'] = async (...args: unknown[]) =>
  disposableDirectory(
    await promiseForm('mkdtemp', ...args),
    promiseForm.bind(null, 'rm'),
    Symbol.asyncDispose,
  );

const streams = fileStreams({ ...fs }, hold);
Object.assign(fs, streams);
