/**
 * Fills the global object of the process.
 *
 * Some globals and exports, such as `EventTarget` and `util.types`, are accessors, whereas in
 * Node.js they are data properties.
 */

import { Buffer } from 'buffer';
import { ENGINE_OPTIONAL } from '../built-ins';
import { completeBuffer } from './utilities/buffer';
import { share } from './built-in-changes';
import { completeGlobals, NODE_API, partialApi } from './complete-api';
import { program } from './current-realm';
import { virtualConsole } from './utilities/console';
import { random } from './utilities/random';
import { subtleCrypto, webCrypto } from './utilities/web-crypto';
import { VirtualDate } from './language/date';
import { DateTimeFormat } from './language/date-format';
import { VirtualFunction } from './language/function';
import { queueMicrotask } from './jobs';
import { portableMath } from '../../common/portable-math';
import { engineGlobal } from './language/engine-globals';
import { override } from './language/overrides';
import { getBuiltinModule, requireModule } from './modules';
import { loadEnvFile } from './utilities/env-file';
import { Navigator, navigator, processResources } from './utilities/os';
import { performance, virtualProcess } from './process';
import { VirtualPromise } from './language/promise';
import { structuredClone } from './utilities/structured-clone';
import { timerFunctions } from './timers';
import { isOptional } from './unsupported-apis';
import { unsupportedApi, withStandIns } from './unsupported';

type Fetch = (...args: unknown[]) => unknown;

const asyncBuiltIns = () =>
  require('./language/async-built-ins') as typeof import('./language/async-built-ins');

/** Returns a global that is prepared when the program first reads it. */
function lateGlobal(name: string): unknown {
  if (/Stream|QueuingStrategy/.test(name))
    return Reflect.get(requireModule('node:stream/web') as object, name);
  if (name === 'Atomics') return completeGlobals(require('./utilities/atomics'))[name];
  if (name === 'WebAssembly') return completeGlobals(require('./utilities/web-assembly'))[name];
  if (name === 'CryptoKey' || name === 'SubtleCrypto') return subtleCrypto()[name];
  if (ENGINE_OPTIONAL.includes(name)) return engineGlobal(name);
  if (name === 'AsyncDisposableStack') return asyncBuiltIns()[name];
  const events = completeGlobals(require('./utilities/abort'));
  if (name === 'WebSocket') return completeGlobals(require('./http/web-socket'))[name];
  if (!/^(fetch|Headers|Request|Response)$/.test(name)) return events[name] ?? unsupportedApi(name);
  return completeGlobals(require('./http/fetch'))[name];
}

function defineLate(name: string): void {
  let value: unknown;
  Object.defineProperty(globalThis, name, {
    configurable: true,
    get: () => (value ??= share(lateGlobal(name), name)),
    set: (given: unknown) =>
      Object.defineProperty(globalThis, name, { value: given, writable: true }),
  });
}

/** Garbage collection is not deterministic, so nothing is ever collected. */
class WeakRef {
  readonly #target: unknown;

  constructor(target: unknown) {
    this.#target = target;
  }

  deref(): unknown {
    return this.#target;
  }
}

class FinalizationRegistry {
  register(): void {
    // The callback would never run.
  }

  unregister(): boolean {
    return false;
  }
}

/** A process has no other thread to share memory with. */
class SharedArrayBuffer extends ArrayBuffer {
  declare readonly resizable: boolean;
  declare readonly resize: (length: number) => void;

  override get byteLength(): number {
    return Reflect.get(ArrayBuffer.prototype, 'byteLength', shared(this));
  }

  get growable(): boolean {
    return this.resizable;
  }

  grow(length: number): void {
    if (this.resizable && length < this.byteLength)
      throw new RangeError('SharedArrayBuffer.prototype.grow: Invalid length parameter');
    this.resize(length);
  }
}

/** Packages tell the two kinds of buffer apart by whether a getter throws. */
function shared(buffer: unknown): unknown {
  if (buffer instanceof SharedArrayBuffer) return buffer;
  throw new TypeError('The receiver is not a SharedArrayBuffer');
}

export function installGlobals(): void {
  Object.defineProperty(virtualProcess, 'mainModule', {
    configurable: true,
    get: () => (program.isModule ? undefined : requireModule.main),
    set: (value: unknown) =>
      Object.defineProperty(virtualProcess, 'mainModule', { value, writable: true }),
  });
  completeBuffer();
  let fetch: Fetch | undefined;
  Object.assign(Math, portableMath, { random });
  Object.assign(globalThis, timerFunctions, {
    Buffer,
    FinalizationRegistry,
    SharedArrayBuffer,
    WeakRef,
    queueMicrotask,
    structuredClone,
    // Not a getter, because test doubles replace only a function that is a data property.
    fetch: (...args: unknown[]) => (fetch ??= lateGlobal('fetch') as Fetch)(...args),
    eval: unsupportedApi('eval'),
    Date: VirtualDate,
    Function: VirtualFunction,
    Intl: withStandIns('Intl', { DateTimeFormat }),
    Promise: VirtualPromise,
    console: partialApi('console', virtualConsole),
    crypto: webCrypto,
    performance: partialApi('performance', performance),
    process: partialApi(
      'process',
      Object.assign(virtualProcess, processResources, { getBuiltinModule, loadEnvFile }),
    ),
  });
  for (const [name, value] of Object.entries({ Navigator, navigator }))
    Object.defineProperty(globalThis, name, { value, writable: true, configurable: true });
  override(Array, {
    fromAsync(this: unknown, ...args: [never]) {
      return asyncBuiltIns().fromAsync.apply(this, args);
    },
  });
  const names = Object.values(NODE_API['global']!.members!).join(' ').split(' ');
  for (const name of names)
    if (/^[A-Z]/.test(name) && !(name in globalThis) && !isOptional(name)) defineLate(name);
  partialApi('global', globalThis);
}
