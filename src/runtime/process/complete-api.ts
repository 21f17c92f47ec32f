/** Gives a simulated module the shape of the real one, so that a gap stops the run by name. */

import { propertyOf, setProperty } from '../built-ins';
import { realm } from './current-realm';
import { isObject } from './execution';
import { rejectApi, unsupportedApi } from './unsupported';

/** A module, a class or a prototype of Node.js 20, as `scripts/build/node-api.js` describes it. */
interface Shape {
  /** Both are lists of names, separated by spaces. */
  readonly members?: string;
  readonly accessors?: string;
  readonly constants?: Record<string, unknown>;
  /** The members that have members of their own. A class has the part `prototype`. */
  readonly parts?: Record<string, Shape>;
  readonly tag?: string;
  /** Whether a class also works without `new`. */
  readonly isCallable?: true;
}

type Factory = (...args: unknown[]) => unknown;
type Constructor = new (...args: unknown[]) => object;

export const NODE_API = require('./node-api.json') as Record<string, Shape>;

const { setPrototypeOf } = Reflect;

/** Programs call these functions with `new` too, which an arrow function does not allow. */
const FACTORY = /^(create[A-Z]|(connect|request|get)$)/;

const isClass = (value: unknown) => propertyOf(value as object, 'prototype')?.writable === false;

/** Bypasses the guards, because the change belongs to the runtime and not to the running boot. */
function define(target: object, key: PropertyKey, value: unknown, enumerable = false): void {
  setProperty(target, key, { value, enumerable, writable: true, configurable: true });
}

/** Adds the constants of a module, and stand-ins for whatever it and its classes lack. */
export function partialApi<T extends object>(name: string, api: T, shape = NODE_API[name]): T {
  const { members, accessors, constants = {}, parts = {}, tag } = shape ?? {};
  const fields = api as Record<string, unknown>;
  const add = name.endsWith('.prototype')
    ? define.bind(undefined, api)
    : (key: string, value: unknown) => (fields[key] = value);
  for (const key in parts) {
    // A getter stands for a member that is slow to evaluate.
    const part: unknown = propertyOf(api, key)?.value;
    const whole = isObject(part) ? completed(`${name}.${key}`, part, parts[key]) : part;
    if (whole !== part) fields[key] = whole;
  }
  for (const key of members?.split(' ') ?? []) {
    if (!(key in api)) add(key, unsupportedApi(`${name}.${key}`));
    else if (name in NODE_API && FACTORY.test(key))
      fields[key] = constructible(fields[key] as Factory);
  }
  for (const key of accessors?.split(' ') ?? []) {
    if (key in api) continue;
    setProperty(api, key, {
      configurable: true,
      get: () => rejectApi(`${name}.${key}`),
      set(this: object, value: unknown) {
        define(this, key, value, true);
      },
    });
  }
  for (const key in constants) if (!(key in api)) add(key, constants[key]);
  if (tag !== undefined) define(api, Symbol.toStringTag, tag);
  return api;
}

/** Completes a class, a prototype or a function. Its name is the last part of `path`. */
export function completed<T extends object>(path: string, value: T, shape: Shape = {}): T {
  if (realm.sharedObjects.has(value)) return value;
  partialApi(path, value, shape);
  const name = path.slice(path.lastIndexOf('.') + 1);
  // The bundler renames classes.
  if (/^[A-Z]/.test(name)) setProperty(value, 'name', { value: name, configurable: true });
  return shape.isCallable && isClass(value) ? (callable(value as Constructor) as T) : value;
}

function constructible(create: Factory): Factory {
  if (Object.hasOwn(create, 'prototype')) return create;
  return function (...args: unknown[]) {
    return create(...args);
  };
}

/** Older code omits `new`, and calls the constructor of its base class as `Base.call(this)`. */
function callable(type: Constructor): Constructor {
  const wrapper = new Proxy(type, {
    apply: (_, self: unknown, args: unknown[]) =>
      self instanceof type ? initialize(self, type, args) : new type(...args),
  });
  define(type.prototype as object, 'constructor', wrapper);
  return wrapper;
}

/** A class takes the result of `super()` as its instance, so a substitute for that returns `self`. */
function initialize(self: object, type: Constructor, args: unknown[]): object {
  const baseOf = (each: object) => Object.getPrototypeOf(each) as (...given: unknown[]) => void;
  let root: object = type;
  while (isClass(baseOf(root))) root = baseOf(root);
  const base = baseOf(root);
  setPrototypeOf(root, function (...given: unknown[]) {
    setPrototypeOf(root, base);
    base.apply(self, given);
    return self;
  });
  try {
    return new type(...args);
  } finally {
    setPrototypeOf(root, base);
  }
}
