/** Fills the global object of the process. */

import { Buffer } from 'buffer';
import { latest } from './advice';
import { completeBuffer } from './utilities/buffer';
import { share } from './built-in-changes';
import { completed, NODE_API, partialApi } from './complete-api';
import { program } from './current-realm';
import { virtualConsole } from './utilities/console';
import { random } from './utilities/random';
import { subtleCrypto, webCrypto } from './utilities/web-crypto';
import { DateTimeFormat, VirtualDate } from './language/date';
import { VirtualFunction } from './language/function';
import { queueMicrotask } from './jobs';
import { portableMath } from './language/math';
import { requireModule } from './modules';
import { processResources } from './utilities/os';
import { performance, virtualProcess } from './process';
import { VirtualPromise } from './language/promise';
import { structuredClone } from './utilities/structured-clone';
import { timerFunctions } from './timers';
import { loading, unsupportedApi, withStandIns } from './unsupported';

const { members, parts } = NODE_API['global']!;

let eventClasses: Record<string, unknown> | undefined;

/** Completes the classes together, because an instance of one leads to the others. */
function completeAll(classes: Record<string, unknown>): Record<string, unknown> {
  for (const name in parts)
    if (name in classes) completed(name, classes[name] as object, parts[name]);
  return classes;
}

/** Returns a global that is prepared when the program first reads it. */
function lateGlobal(name: string): unknown {
  if (/Stream|QueuingStrategy/.test(name))
    return Reflect.get(requireModule('node:stream/web') as object, name);
  if (name === 'Atomics')
    return (require('./utilities/atomics') as typeof import('./utilities/atomics')).Atomics;
  if (name === 'CryptoKey' || name === 'SubtleCrypto') return subtleCrypto()[name];
  if (name === 'WebAssembly')
    return (require('./utilities/web-assembly') as typeof import('./utilities/web-assembly'))
      .WebAssembly;
  const events = (eventClasses ??= completeAll(
    require('./utilities/abort') as Record<string, unknown>,
  ));
  if (!/^(fetch|Headers|Request|Response)$/.test(name)) return events[name] ?? unsupportedApi(name);
  return completeAll(require('./http/fetch') as Record<string, unknown>)[name];
}

/** Node.js 20 lacks these, so a package must not find them. In the user's code, they stop the run. */
const OF_LATER_VERSIONS = ['EventSource', 'WebSocket'];

function defineLate(name: string): void {
  let value: unknown;
  const isHidden = () =>
    OF_LATER_VERSIONS.includes(name) && (loading.isPackage || latest.package !== '');
  Object.defineProperty(globalThis, name, {
    configurable: true,
    get: () => (isHidden() ? undefined : (value ??= share(lateGlobal(name), name))),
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
  Object.assign(Math, portableMath, { random });
  Object.assign(globalThis, timerFunctions, {
    FinalizationRegistry: completed('FinalizationRegistry', FinalizationRegistry),
    WeakRef: completed('WeakRef', WeakRef),
    ...{ Buffer: completed('Buffer', Buffer), queueMicrotask, structuredClone },
    eval: unsupportedApi('eval'),
    SharedArrayBuffer: completed('SharedArrayBuffer', SharedArrayBuffer),
    Date: VirtualDate,
    Function: VirtualFunction,
    Intl: withStandIns('Intl', { DateTimeFormat }),
    Promise: VirtualPromise,
    console: partialApi('console', virtualConsole),
    crypto: webCrypto,
    performance: partialApi('performance', performance),
    process: partialApi(
      'process',
      Object.assign(virtualProcess, processResources, { getBuiltinModule: requireModule }),
    ),
  });
  for (const name of [...members!.split(' '), ...OF_LATER_VERSIONS, 'Atomics', 'WebAssembly'])
    if (!(name in globalThis)) defineLate(name);
}
