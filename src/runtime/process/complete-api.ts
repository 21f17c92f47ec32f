/** Gives a simulated module the shape of the real one, so that a gap stops the run by name. */

import { type Descriptor, isSame, propertyOf, setProperty } from '../built-ins';
import { accessorOf } from './built-in-changes';
import { program, realm } from './current-realm';
import { isObject } from './execution';
import { isOptional, optionalGetter } from './unsupported-apis';
import { optional, unsupportedApi, unsupportedGetter } from './unsupported';

/** A module, a class or a prototype of Node.js, as `scripts/build/node-api.js` describes it. */
export interface Shape {
  /**
   * Lists of names, separated by spaces, by their flags: `e`numerable, `w`ritable, `c`onfigurable,
   * `a`ccessor, `i`nherited and `u`ndefined. `@iterator` is `Symbol.iterator`, and `*` is every
   * key that is not in `constants`.
   */
  readonly members?: Record<string, string>;
  readonly constants?: Record<string, unknown>;
  /** The members that have members of their own. A class has the part `prototype`. */
  readonly parts?: Record<string, Shape>;
  /** Whether a class also works without `new`. */
  readonly isCallable?: true;
}

type Factory = (...args: unknown[]) => unknown;
type Constructor = new (...args: unknown[]) => object;

export const NODE_API = require('./node-api.json') as Record<string, Shape>;

const { getPrototypeOf, setPrototypeOf } = Reflect;

/** Programs call these functions with `new` too, which an arrow function does not allow. */
const FACTORY = /^(create[A-Z]|(connect|request|get)$)/;

const isClass = (value: unknown) => propertyOf(value as object, 'prototype')?.writable === false;

/** Bypasses the guards, because the change belongs to the runtime and not to the running boot. */
function define(target: object, key: PropertyKey, value: unknown, enumerable = false): void {
  setProperty(target, key, { value, enumerable, writable: true, configurable: true });
}

/** Gives a module and its classes each property of the real ones, with its descriptor. */
export function partialApi<T extends object>(
  path: string,
  api: T,
  shape = NODE_API[path] ?? {},
): T {
  const { members = {}, constants = {}, parts } = shape;
  if (parts?.['prototype'] && 'prototype' in api)
    completed(`${path}.prototype`, api.prototype as object, parts['prototype']);
  const added = program.additions.members[path] ?? {};
  for (const [flags, list] of [...Object.entries(members), ...Object.entries(added)]) {
    const names =
      list === '*' ? Object.keys(api).filter((key) => !(key in constants)) : list.split(' ');
    for (const name of names) completeMember(path, api, shape, name, flags);
  }
  return api;
}

/** A browser may lack a symbol. */
const keyOf = (name: string) =>
  name.startsWith('@') ? (Reflect.get(Symbol, name.slice(1)) as symbol | undefined) : name;

function memberName(path: string, name: string): string {
  if (path === 'global') return name;
  return name.startsWith('@') ? `${path}[Symbol.${name.slice(1)}]` : `${path}.${name}`;
}

function completeMember(
  path: string,
  api: object,
  { constants, parts }: Shape,
  name: string,
  flags: string,
): void {
  const key = keyOf(name);
  if (key === undefined || (flags.includes('i') && key in api)) return;
  const member = memberName(path, name);
  const own = propertyOf(api, key);
  const found: Descriptor | undefined =
    key === Symbol.toStringTag ? own : (own ?? inherited(api, key));
  if (isOptional(name) && !(found && 'value' in found)) {
    if (!found) setProperty(api, key, field(key, optionalGetter(key, member)));
    return;
  }
  const enumerable = flags.includes('e');
  const configurable = flags.includes('c');
  const writable = flags.includes('w');
  const isField = flags.includes('a') && path.endsWith('.prototype');
  // A getter stays one, because it may stand for a value that is slow to evaluate.
  if (isField || found?.get) {
    // A class can be completed under two names, and a gap must not then count as working.
    if (found?.get && !optional(found.get)) return;
    const needsSetter = !found?.get || (writable && !found.set);
    const get = (found?.get ?? (() => found!.value)) as () => unknown;
    const accessors = needsSetter ? field(key, get) : (found as object);
    // A missing field is not enumerable, so that copying works.
    const property = found
      ? { ...accessors, enumerable, configurable }
      : field(key, unsupportedGetter(member));
    setProperty(api, key, property);
    return;
  }
  let value: unknown = found ? found.value : constants?.[name];
  // In a template, `os.hostname` and the like stand for their results.
  if (key === Symbol.toPrimitive && typeof api === 'function') value = api;
  if (!found && value === undefined && !flags.includes('u')) value = unsupportedApi(member);
  else if (isObject(value)) {
    if ((parts && Object.hasOwn(parts, name)) || Object.hasOwn(program.additions.members, member))
      value = completed(member, found ? value : asDictionary(value), parts?.[name]);
    if (path in NODE_API && FACTORY.test(name)) value = constructible(value as Factory);
  }
  const property = flags.includes('a')
    ? { ...accessorOf(member, value, writable), enumerable, configurable }
    : { value, writable, enumerable, configurable };
  if (!configurable || !isSame(own, property)) setProperty(api, key, property);
}

/** V8 takes quadratic time to change the flags of an object that is not a hash table. */
function asDictionary(table: object): object {
  return Object.setPrototypeOf({ __proto__: null, ...table }, Object.prototype) as object;
}

/** A simulated class may inherit a member that the real one has as its own. */
function inherited(object: object, key: PropertyKey): PropertyDescriptor | undefined {
  const base = key in object ? getPrototypeOf(object) : null;
  return base ? (propertyOf(base, key) ?? inherited(base, key)) : undefined;
}

/** An accessor that an assignment replaces or hides, as it does a data property. */
function field(key: PropertyKey, get: () => unknown): PropertyDescriptor {
  return {
    configurable: true,
    get,
    set(this: object, value: unknown) {
      define(this, key, value, true);
    },
  };
}

/** Completes a class, a prototype or a function. Its name is the last part of `path`. */
function completed<T extends object>(path: string, value: T, shape: Shape = {}): T {
  if (realm.sharedObjects.has(value) || !optional(value)) return value;
  partialApi(path, value, shape);
  const name = path.slice(path.lastIndexOf('.') + 1);
  // The bundler renames classes.
  if (typeof value === 'function' && /^[A-Z]/.test(name))
    setProperty(value, 'name', { value: name, configurable: true });
  return shape.isCallable && isClass(value) ? (callable(value as Constructor) as T) : value;
}

const doneGlobals = new Set<unknown>();

/** Completes the globals that a file exports together, because an instance of one leads to the others. */
export function completeGlobals(file: unknown): Record<string, unknown> {
  const all = file as Record<string, object>;
  const { parts } = NODE_API['global']!;
  for (const name in all) {
    if (parts![name] === undefined || doneGlobals.has(name)) continue;
    doneGlobals.add(name);
    completed(name, all[name]!, parts![name]);
  }
  return all;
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
