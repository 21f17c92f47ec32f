/** `structuredClone`. The package drops the causes of errors, so it copies only the leaves. */

import { DOMException } from './abort';
import { isObject } from '../execution';
import { rejectApi } from '../unsupported';

type Codec = Record<'serialize' | 'deserialize', (value: unknown) => unknown>;

const ERRORS = [EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError];

export function structuredClone(root: unknown, options?: { transfer?: unknown[] }): unknown {
  if (options?.transfer?.length) rejectApi('structuredClone with transfer');
  const copies = new Map<unknown, object>();
  const clone = (value: unknown): unknown => {
    if ([Function, Symbol, Promise, WeakMap, WeakSet].some((type) => Object(value) instanceof type))
      throw new DOMException(`${typeof value} could not be cloned.`, 'DataCloneError');
    if (!isObject(value) || copies.has(value)) return copies.get(value) ?? value;
    const keep = <T extends object>(copy: T) => (copies.set(value, copy), copy);
    if (value instanceof Map) {
      const copy = keep(new Map());
      for (const [key, item] of value) copy.set(clone(key), clone(item));
    } else if (value instanceof Set) {
      const copy = keep(new Set());
      for (const item of value) copy.add(clone(item));
    } else if (value instanceof Error) {
      const type = ERRORS.find(({ name }) => name === value.name) ?? Error;
      const copy = keep(new type(value.message, value));
      if ('cause' in value) copy.cause = clone(value.cause);
    } else if (isLeaf(value)) {
      const { serialize, deserialize } = require('@ungap/structured-clone') as Codec;
      keep(deserialize(serialize(value)) as object);
    } else {
      const copy = keep(Array.isArray(value) ? new Array<unknown>(value.length) : {});
      const flags = { configurable: true, enumerable: true, writable: true };
      for (const [key, item] of Object.entries(value))
        Object.defineProperty(copy, key, { ...flags, value: clone(item) });
    }
    return copies.get(value);
  };
  return clone(root);
}

function isLeaf(value: object): boolean {
  const types = [ArrayBuffer, BigInt, Boolean, Date, Number, RegExp, String];
  return ArrayBuffer.isView(value) || types.some((type) => value instanceof type);
}
