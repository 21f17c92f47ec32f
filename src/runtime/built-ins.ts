/** The built-in objects that processes share with the simulator, since a browser cannot copy them. */

/** The globals that are deterministic. */
export const SHARED =
  `AggregateError Array ArrayBuffer BigInt BigInt64Array BigUint64Array Boolean DataView
  Error EvalError Float32Array Float64Array Infinity Int16Array Int32Array Int8Array JSON Map NaN
  Number Object Proxy RangeError ReferenceError Reflect RegExp Set String Symbol SyntaxError
  TextDecoder TextEncoder TypeError URIError URL URLSearchParams Uint16Array Uint32Array Uint8Array
  Uint8ClampedArray WeakMap WeakSet atob btoa decodeURI decodeURIComponent encodeURI
  encodeURIComponent escape isFinite isNaN parseFloat parseInt unescape`.split(/\s+/);

// Saved at load time, because a program can replace them.
const { defineProperty, deleteProperty, getOwnPropertyDescriptor, ownKeys } = Reflect;
const { getPrototypeOf, isExtensible, setPrototypeOf } = Reflect;
const { is } = Object;

/** Every turn resets these, because stack traces differ between machines. */
const PER_TURN: unknown[] = ['stackTraceLimit', 'prepareStackTrace'];

type Descriptor = Partial<Record<keyof PropertyDescriptor, unknown>>;

/** Returns the name of every object that can be reached from `SHARED`, from syntax or from `more`. */
export function findBuiltIns(more: Record<string, unknown>): Map<object, string> {
  const names = new Map<object, string>();
  const add = (value: unknown, name: string) => {
    if (Object(value) === value && !names.has(value as object)) names.set(value as object, name);
  };
  for (const name of SHARED) add(Reflect.get(globalThis, name), name);
  for (const [name, value] of Object.entries(more)) add(value, name);
  for (const each of [[], '', new Map(), new Set(), ''.matchAll(/./g), new URLSearchParams()])
    add(getPrototypeOf(each[Symbol.iterator]()), 'iterator.__proto__');
  add(function* () {
    yield;
  }, 'generator');
  for (const [object, name] of names) {
    for (const key of ownKeys(object)) {
      const descriptor: Descriptor = getOwnPropertyDescriptor(object, key)!;
      const { value, get, set } = descriptor;
      for (const each of [value, get, set]) add(each, `${name}.${String(key)}`);
    }
    add(getPrototypeOf(object), `${name}.__proto__`);
  }
  return names;
}

/** Returns a function that restores an object's present state, and says whether it had changed. */
export function snapshot(target: object): () => boolean {
  const [prototype, wasExtensible] = [getPrototypeOf(target), isExtensible(target)];
  const saved = new Map<PropertyKey, PropertyDescriptor | undefined>();
  for (const key of ownKeys(target)) saved.set(key, getOwnPropertyDescriptor(target, key));
  return () => {
    let hasChanged = getPrototypeOf(target) !== prototype || isExtensible(target) !== wasExtensible;
    if (hasChanged) setPrototypeOf(target, prototype);
    for (const key of ownKeys(target)) if (!saved.has(key)) saved.set(key, undefined);
    saved.forEach((old, key) => {
      if (isSame(old, getOwnPropertyDescriptor(target, key)) || PER_TURN.includes(key)) return;
      hasChanged = true;
      if (old === undefined) deleteProperty(target, key);
      else defineProperty(target, key, old);
    });
    return hasChanged;
  };
}

function isSame(a: Descriptor = {}, b: Descriptor = {}): boolean {
  const hasSameValue = is(a.value, b.value) && a.get === b.get && a.set === b.set;
  return hasSameValue && a.writable === b.writable && a.enumerable === b.enumerable;
}
