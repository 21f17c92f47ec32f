/** `structuredClone`. The engine's own would return objects of another realm under Jest. */

import { DOMException } from './abort';
import { realm } from '../current-realm';
import { isObject } from '../execution';
import { rejectApi } from '../unsupported';

type View = new (buffer: unknown, offset: number, length: number) => object;

const ERRORS = [EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError];

/** The tags of the objects whose state is in internal slots that Node.js does not serialize. */
const OPAQUE =
  /^(Temporal\.(?!Now)|Intl\.|WeakRef$|FinalizationRegistry$|URL$)|(Iterator|Generator|DisposableStack)$/;

const uncloneable = new WeakSet();

export function markAsUncloneable(value: unknown): void {
  if (isObject(value)) uncloneable.add(value);
}

export function structuredClone(root: unknown, options?: { transfer?: unknown[] }): unknown {
  const transfer = options?.transfer ?? [];
  if (!transfer.every((each) => each instanceof ArrayBuffer))
    rejectApi('a transfer of anything but an ArrayBuffer');
  const copies = new Map<unknown, object>();
  const clone = (value: unknown): unknown => {
    const types = [Function, Symbol, Promise, WeakMap, WeakSet];
    const tag = isObject(value) ? String(Reflect.get(value, Symbol.toStringTag)) : '';
    const isOpaque = OPAQUE.test(tag) || types.some((type) => Object(value) instanceof type);
    if (isOpaque || uncloneable.has(value as object))
      throw new DOMException(`${typeof value} could not be cloned.`, 'DataCloneError');
    if (!isObject(value) || copies.has(value)) return copies.get(value) ?? value;
    const keep = <T extends object>(copy: T) => (copies.set(value, copy), copy);
    // Keys never change, and a shared buffer is not copied.
    if (/^(CryptoKey|KeyObject)$/.test(tag) || value instanceof SharedArrayBuffer) return value;
    if (value instanceof Map) {
      const copy = keep(new Map());
      for (const [key, item] of value) copy.set(clone(key), clone(item));
    } else if (value instanceof Set) {
      const copy = keep(new Set());
      for (const item of value) copy.add(clone(item));
    } else if (value instanceof DOMException) keep(new DOMException(value.message, value.name));
    else if (value instanceof Error) {
      const type = ERRORS.find(({ name }) => name === value.name) ?? Error;
      const copy = keep(new type(value.message, value));
      if ('cause' in value) copy.cause = clone(value.cause);
    } else if (ArrayBuffer.isView(value)) {
      const { buffer, byteOffset, byteLength, length = byteLength } = value as Partial<Uint8Array>;
      const Type = Reflect.get(globalThis, (value as Uint8Array)[Symbol.toStringTag]) as View;
      keep(new Type(clone(buffer), byteOffset!, length!));
    } else if (value instanceof ArrayBuffer) keep(value.slice(0));
    else if (value instanceof Date) keep(new Date(value.getTime()));
    else if (value instanceof RegExp) keep(new RegExp(value));
    else if ([BigInt, Boolean, Number, String].some((type) => value instanceof type)) {
      keep(Object(value.valueOf()) as object);
    } else {
      const copy = keep(Array.isArray(value) ? new Array<unknown>(value.length) : {});
      const flags = { configurable: true, enumerable: true, writable: true };
      for (const [key, item] of Object.entries(value))
        Object.defineProperty(copy, key, { ...flags, value: clone(item) });
    }
    return copies.get(value);
  };
  const result = clone(root);
  // Only the engine can detach a buffer.
  if (transfer.length > 0) realm.natives.structuredClone(undefined, { transfer });
  return result;
}
