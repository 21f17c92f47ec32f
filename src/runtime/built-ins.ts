/** The built-in objects that processes share with the simulator, since a browser cannot copy them. */

/** The globals that are deterministic. */
export const SHARED =
  `AggregateError Array ArrayBuffer BigInt BigInt64Array BigUint64Array Boolean DataView
  Error EvalError Float16Array Float32Array Float64Array Infinity Int16Array Int32Array Int8Array
  Iterator JSON Map NaN Number Object Proxy RangeError ReferenceError Reflect RegExp Set String Symbol SyntaxError
  TextDecoder TextEncoder TypeError URIError URL URLSearchParams Uint16Array Uint32Array Uint8Array
  Uint8ClampedArray WeakMap WeakSet atob btoa decodeURI decodeURIComponent encodeURI
  encodeURIComponent escape isFinite isNaN parseFloat parseInt unescape`.split(/\s+/);

/** Processes share these too, but a current browser may lack them. */
export const ENGINE_OPTIONAL = ['DisposableStack', 'SuppressedError', 'Temporal'];

// Saved at load time, because a program can replace them.
const { defineProperty, deleteProperty, getOwnPropertyDescriptor, ownKeys } = Reflect;
const { getPrototypeOf, isExtensible, setPrototypeOf } = Reflect;
const { is } = Object;

/** Every turn resets these, because stack traces differ between machines. */
export const PER_TURN: unknown[] = ['stackTraceLimit', 'prepareStackTrace'];

export type Descriptor = Partial<Record<keyof PropertyDescriptor, unknown>>;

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
  add(getPrototypeOf([].values().drop(0)), 'iterator.__proto__');
  add(getPrototypeOf(Iterator.from({ next: () => ({ value: 0 }) })), 'iterator.__proto__');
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

/** The properties of an object, with its prototype as one of them. */
export type Properties = Map<PropertyKey, PropertyDescriptor | undefined>;

const PROTOTYPE = Symbol('prototype');

export function propertyOf(target: object, key: PropertyKey): PropertyDescriptor | undefined {
  if (key !== PROTOTYPE) return getOwnPropertyDescriptor(target, key);
  return { value: getPrototypeOf(target), writable: isExtensible(target) };
}

export function propertiesOf(target: object): Properties {
  const all: Properties = new Map();
  for (const key of ownKeys(target)) all.set(key, getOwnPropertyDescriptor(target, key));
  return all.set(PROTOTYPE, propertyOf(target, PROTOTYPE));
}

/** Defines or deletes a property, and returns whether that was possible. */
export function setProperty(target: object, key: PropertyKey, to?: PropertyDescriptor): boolean {
  if (to === undefined) return deleteProperty(target, key);
  if (key !== PROTOTYPE) return defineProperty(target, key, to);
  return setPrototypeOf(target, to.value as object) && isExtensible(target) === to.writable;
}

/** Returns the keys of the properties that differ from the saved ones. */
export function changedKeys(target: object, saved: Properties): PropertyKey[] {
  const changed: PropertyKey[] = ownKeys(target).filter((key) => !saved.has(key));
  saved.forEach((old, key) => {
    if (!isSame(old, propertyOf(target, key))) changed.push(key);
  });
  return changed;
}

export function isSame(a: Descriptor = {}, b: Descriptor = {}): boolean {
  const hasSameValue = is(a.value, b.value) && a.get === b.get && a.set === b.set;
  return hasSameValue && a.writable === b.writable && a.enumerable === b.enumerable;
}
