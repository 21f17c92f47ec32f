/** Deep equality, as `assert` and `util` define it. */

import { Buffer } from 'buffer';

/**
 * `contents` is `strict` without regard to prototypes. `partial` is `contents`, except that the
 * actual value may have more properties and items.
 */
export type Mode = 'loose' | 'strict' | 'contents' | 'partial';

type Matches = (actual: unknown, expected: unknown) => boolean;
type Collection = Set<unknown> | Map<unknown, unknown>;

const isRecord = (value: unknown): value is object => typeof value === 'object' && value !== null;
const tagOf = (value: object) => Object.prototype.toString.call(value);
const isEnumerable = (owner: object, key: PropertyKey) =>
  Object.prototype.propertyIsEnumerable.call(owner, key);
const isIndex = (key: PropertyKey) => typeof key === 'string' && /^(0|[1-9]\d*)$/.test(key);

/** Leaves out the names of a view's properties, because listing them also lists every index. */
export function keysOf(value: object): (string | symbol)[] {
  const keys = ArrayBuffer.isView(value)
    ? Object.getOwnPropertySymbols(value)
    : Reflect.ownKeys(value).filter((key) => !Array.isArray(value) || !isIndex(key));
  return keys.filter((key) => isEnumerable(value, key));
}

function bytesOf(value: ArrayBuffer | ArrayBufferView): Buffer {
  if (value instanceof ArrayBuffer) return Buffer.from(value);
  return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
}

function haveSameClass(a: object, b: object): boolean {
  const isInherited = !Object.hasOwn(a, 'constructor') && 'constructor' in a;
  return isInherited
    ? a.constructor === b.constructor
    : Object.getPrototypeOf(a) === Object.getPrototypeOf(b);
}

function isSubsequence(all: unknown[], part: unknown[], matches: Matches): boolean {
  let found = 0;
  for (const item of all) if (found < part.length && matches(item, part[found])) found++;
  return found === part.length;
}

class Comparison {
  /** The objects that contain the current pair, to end cycles. */
  readonly #path = new Set<object>();

  constructor(private readonly mode: Mode) {}

  readonly matches: Matches = (a, b) => {
    if (Object.is(a, b)) return true;
    if (isRecord(a) && isRecord(b)) return this.#objectsMatch(a, b);
    return this.mode === 'loose' && !isRecord(a) && !isRecord(b) && a == b;
  };

  #objectsMatch(a: object, b: object): boolean {
    if (tagOf(a) !== tagOf(b) || (this.mode === 'strict' && !haveSameClass(a, b))) return false;
    if (this.#path.has(a) || this.#path.has(b)) return this.#path.has(a) && this.#path.has(b);
    this.#path.add(a).add(b);
    const isEqual = this.#statesMatch(a, b) && this.#propertiesMatch(a, b);
    this.#path.delete(a);
    this.#path.delete(b);
    return isEqual;
  }

  /** Compares what two objects with the same tag have besides their enumerable properties. */
  #statesMatch(a: object, b: object): boolean {
    const same = (...keys: string[]) =>
      keys.every((key) => Object.is(Reflect.get(a, key), Reflect.get(b, key)));
    if (Array.isArray(a)) return Array.isArray(b) && this.#arraysMatch(a, b);
    if (a instanceof Set || a instanceof Map) return this.#itemsMatch(a, b as Collection);
    if (a instanceof ArrayBuffer || ArrayBuffer.isView(a))
      return this.#bytesMatch(a, b as typeof a);
    if (a instanceof Error) return b instanceof Error && this.#errorsMatch(a, b);
    if (a instanceof RegExp) return same('source', 'flags', 'lastIndex');
    if (a instanceof URL) return same('href');
    if ([Date, Number, String, Boolean, BigInt, Symbol].some((type) => a instanceof type))
      return Object.is(a.valueOf(), b.valueOf());
    // The contents of these cannot be observed.
    return ![Promise, WeakMap, WeakSet].some((type) => a instanceof type);
  }

  #propertiesMatch(a: object, b: object): boolean {
    const isLoose = this.mode === 'loose' && !/Key(Object)?]$/.test(tagOf(a));
    const compared = (value: object) =>
      keysOf(value).filter((key) => !isLoose || typeof key === 'string');
    const keys = compared(b);
    if (this.mode !== 'partial' && keys.length !== compared(a).length) return false;
    return keys.every(
      (key) => isEnumerable(a, key) && this.matches(Reflect.get(a, key), Reflect.get(b, key)),
    );
  }

  #arraysMatch(a: unknown[], b: unknown[]): boolean {
    // `filter` skips holes.
    const itemsOf = (array: unknown[]) => array.filter((_, index) => index in array);
    if (this.mode === 'partial')
      return a.length >= b.length && isSubsequence(itemsOf(a), itemsOf(b), this.matches);
    if (a.length !== b.length) return false;
    return b.keys().every((index) => {
      // A quirk of Node.js 26: in a loose comparison, an expected `null` matches any item.
      if (this.mode === 'loose' && b[index] === null) return true;
      return index in a === index in b && this.matches(a[index], b[index]);
    });
  }

  #bytesMatch(a: ArrayBuffer | ArrayBufferView, b: typeof a): boolean {
    if (this.mode === 'partial') return isSubsequence([...bytesOf(a)], [...bytesOf(b)], Object.is);
    if (this.mode !== 'loose' || !tagOf(a).includes('Float')) return bytesOf(a).equals(bytesOf(b));
    const others = b as Float64Array;
    return a.byteLength === b.byteLength && (a as Float64Array).every((x, i) => x === others[i]);
  }

  #errorsMatch(a: Error, b: Error): boolean {
    const isPartial = this.mode === 'partial';
    const hasCause = Object.hasOwn(b, 'cause');
    if (Object.hasOwn(a, 'cause') !== hasCause && (hasCause || !isPartial)) return false;
    return ['message', 'name', 'cause', 'errors'].every((key) => {
      const expected: unknown = Reflect.get(b, key);
      const isOmitted = expected === undefined || (key === 'message' && expected === '');
      return (isPartial && isOmitted) || this.matches(Reflect.get(a, key), expected);
    });
  }

  /** Pairs each expected item with another actual one, in any order. */
  #itemsMatch(a: Collection, b: Collection): boolean {
    if (this.mode === 'partial' ? a.size < b.size : a.size !== b.size) return false;
    const unpaired = new Map(a.entries());
    // A quirk of Node.js 26: it compares the keys of such a map by content, so no promise matches itself.
    const ignoresIdentity = a instanceof Map && a.size > 1 && this.mode !== 'loose';
    const keysMatch: Matches = (x, y) =>
      ignoresIdentity && isRecord(x) && isRecord(y) ? this.#objectsMatch(x, y) : this.matches(x, y);
    const pairUp = (key: unknown, [otherKey, value]: [unknown, unknown]) =>
      keysMatch(key, otherKey) &&
      (a instanceof Set || this.matches(unpaired.get(key), value)) &&
      unpaired.delete(key);
    const rest = [...b.entries()].filter(
      (entry) => !(unpaired.has(entry[0]) && pairUp(entry[0], entry)),
    );
    return rest.every((entry) => unpaired.keys().some((key) => pairUp(key, entry)));
  }
}

export const isDeepEqual = (actual: unknown, expected: unknown, mode: Mode): boolean =>
  new Comparison(mode).matches(actual, expected);
