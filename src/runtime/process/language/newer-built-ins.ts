/**
 * The built-ins that the language has gained since Node.js 20, for the engines that lack them.
 *
 * `Array.fromAsync` and `AsyncDisposableStack` can take a different number of microtasks than in
 * Node.js.
 */

import { Buffer } from 'buffer';
import { WITHOUT_POLYFILL } from '../../built-ins';
import { share } from '../built-in-changes';
import { keyOf, NODE_API } from '../complete-api';
import { realm } from '../current-realm';
import { newerGetter } from '../newer-apis';

export const coreJs = () => require('./core-js') as typeof import('./core-js');

/** Its prototype is the engine's, from which all built-in iterators inherit. */
export function Iterator(): void {
  if ([undefined, Iterator].includes(new.target))
    throw new TypeError('Abstract class Iterator not directly constructable');
}
Iterator.prototype = Object.getPrototypeOf(Object.getPrototypeOf([].values())) as object;
Iterator.from = (source: unknown) =>
  source instanceof Iterator ? source : coreJs().polyfills['Iterator']!['from']!(source);
Iterator.concat = (...sources: unknown[]) => coreJs().polyfills['Iterator']!['concat']!(...sources);

type Resizable = ArrayBuffer & { resizable: boolean; maxByteLength: number };

function transfer(source: Resizable, length = source.byteLength, isResizable = false): ArrayBuffer {
  const options = isResizable ? { maxByteLength: source.maxByteLength } : {};
  const target = new ArrayBuffer(length, options);
  new Uint8Array(target).set(new Uint8Array(source).subarray(0, length));
  realm.natives.structuredClone(source, { transfer: [source] });
  return target;
}

function isDetached(buffer: unknown): boolean {
  try {
    new DataView(buffer as ArrayBuffer);
    return false;
  } catch {
    return true;
  }
}

/** The members that core-js offers only by changing the engine's objects. */
const OWN: Record<string, unknown> = {
  'Iterator.prototype.@toStringTag': 'Iterator',
  'Iterator.prototype.@dispose'(this: { return?: () => unknown }) {
    this.return?.();
  },
  'ArrayBuffer.prototype.transfer'(this: Resizable, length?: number) {
    return transfer(this, length, this.resizable);
  },
  'ArrayBuffer.prototype.transferToFixedLength'(this: Resizable, length?: number) {
    return transfer(this, length);
  },
  'Uint8Array.fromHex': (text: string) => coreJs().fromHex(text).bytes,
  'Uint8Array.fromBase64': (text: string, options?: object) =>
    Uint8Array.from(coreJs().fromBase64(text, options, null, Infinity).bytes),
  'Uint8Array.prototype.setFromHex'(this: Uint8Array, text: string) {
    const { read } = coreJs().fromHex(text, this);
    return { read, written: read / 2 };
  },
  'Uint8Array.prototype.setFromBase64'(this: Uint8Array, text: string, options?: object) {
    const { bytes, read, written } = coreJs().fromBase64(text, options, null, this.length);
    this.set(bytes);
    return { read, written };
  },
  'Uint8Array.prototype.toHex'(this: Uint8Array) {
    return Buffer.from(this).toString('hex');
  },
  'Uint8Array.prototype.toBase64'(
    this: Uint8Array,
    { alphabet = 'base64', omitPadding = false } = {},
  ) {
    const padded = Buffer.from(this).toString('base64');
    const text = omitPadding ? padded.replaceAll('=', '') : padded;
    return alphabet === 'base64url' ? text.replaceAll('+', '-').replaceAll('/', '_') : text;
  },
};

const getters = new Map<string, (receiver: unknown) => unknown>();

export const newerBuiltIn = (name: string, receiver: unknown) => getters.get(name)?.(receiver);

const f16round = (value: number) => coreJs().roundToFloat(value, 1 / 1_024, 65_504, 1 / 16_384);

export function reserveNewerBuiltIns(): void {
  // Each process has its own `Math`, which therefore needs no accessor.
  Object.defineProperty(Math, 'f16round', { value: f16round, writable: true, configurable: true });
  for (const [path, { newer }] of Object.entries(NODE_API['language']!.parts!)) {
    if (path === 'Math') continue;
    const [type, prototype] = path.split('.') as [string, 'prototype'?];
    const global = Reflect.get(globalThis, type) as { prototype: object };
    const polyfills = () => coreJs().polyfills[prototype ? `${type}Prototype` : type];
    for (const member of newer!.split(' ')) {
      const key = keyOf(member);
      const name = `${path}.${member}`;
      if (key === undefined) continue;
      // The engine's `fromAsync` returns a native promise.
      realm.engineGaps.reserve(
        prototype ? global.prototype : global,
        key,
        name,
        key === 'fromAsync',
      );
      const supported = () => share(OWN[name] ?? polyfills()![member], name);
      getters.set(name, WITHOUT_POLYFILL.includes(path) ? newerGetter(key, name) : supported);
    }
  }
  getters.set('ArrayBuffer.prototype.detached', isDetached);
}
