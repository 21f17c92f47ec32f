/** Fills the global object of the process. */

import { Buffer } from 'buffer';
import {
  AbortController,
  AbortSignal,
  CustomEvent,
  DOMException,
  Event,
  EventTarget,
  MessageEvent,
} from './utilities/abort';
import { addBase64Url } from './utilities/base64url';
import { share } from './built-in-changes';
import { virtualConsole } from './utilities/console';
import { random, webCrypto } from './utilities/crypto';
import { DateTimeFormat, VirtualDate } from './language/date';
import { VirtualFunction } from './language/function';
import { queueMicrotask } from './jobs';
import { portableMath } from './language/math';
import { requireModule } from './modules';
import { performance, virtualProcess } from './process';
import { VirtualPromise } from './language/promise';
import { structuredClone } from './utilities/structured-clone';
import { timerFunctions } from './timers';
import { partialApi, unsupportedApi, withStandIns } from './unsupported';

const UNSUPPORTED = `Atomics Blob BroadcastChannel ByteLengthQueuingStrategy CompressionStream
  CountQueuingStrategy Crypto CryptoKey DecompressionStream EventSource File FormData MessageChannel
  MessagePort Performance PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserver
  PerformanceObserverEntryList PerformanceResourceTiming ReadableByteStreamController ReadableStream
  ReadableStreamBYOBReader ReadableStreamBYOBRequest ReadableStreamDefaultController
  ReadableStreamDefaultReader SubtleCrypto TextDecoderStream TextEncoderStream TransformStream
  TransformStreamDefaultController WebAssembly WebSocket WritableStream
  WritableStreamDefaultController WritableStreamDefaultWriter eval`.split(/\s+/);

/** These globals are evaluated when the program first reads one of them. */
const OF_FETCH = ['fetch', 'Headers', 'Request', 'Response'] as const;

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
  readonly register = () => undefined;
  readonly unregister = () => false;
}

export function installGlobals(): void {
  addBase64Url();
  Object.assign(Math, portableMath, { random });
  for (const name of UNSUPPORTED) Reflect.set(globalThis, name, unsupportedApi(name));
  for (const name of OF_FETCH) {
    Object.defineProperty(globalThis, name, {
      configurable: true,
      get: () => share((require('./http/fetch') as typeof import('./http/fetch'))[name], name),
      set: (value: unknown) => Object.defineProperty(globalThis, name, { value, writable: true }),
    });
  }
  Object.assign(globalThis, timerFunctions, {
    ...{
      AbortController,
      AbortSignal,
      CustomEvent,
      DOMException,
      Event,
      EventTarget,
      MessageEvent,
    },
    ...{ Buffer, FinalizationRegistry, WeakRef, queueMicrotask, structuredClone },
    // A process has no other thread to share memory with.
    SharedArrayBuffer: class SharedArrayBuffer extends ArrayBuffer {},
    Date: VirtualDate,
    Function: VirtualFunction,
    Intl: withStandIns('Intl', { DateTimeFormat }),
    Promise: VirtualPromise,
    console: partialApi('console', virtualConsole),
    crypto: webCrypto,
    performance: partialApi('performance', performance),
    process: partialApi(
      'process',
      Object.assign(virtualProcess, { getBuiltinModule: requireModule }),
    ),
  });
}
