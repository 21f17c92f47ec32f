/** Stand-ins for APIs that cannot be simulated. Importing one is harmless; using it stops the run. */

import { type Descriptor, ENGINE_OPTIONAL, propertyOf } from '../built-ins';
import { captureAdvice } from './advice';
import { realm } from './current-realm';
import { refuse, unsupported } from './execution';

/** Properties that module loaders and promises read from any value. */
const PROBED = new Set(['then', 'toJSON', '__esModule']);

/** A library that could catch the failure of these would retry, or skip the code under test. */
const REACHES_OUTSIDE =
  /^(fetch|dgram|dns)\b|^(http[s2]?|net|tls)\..*(request|\bget$|connect|server)/i;

/** Whether the top-level code of a package is running. Such code tries out optional features. */
export const loading = { isPackage: false };

/** Errors that a loading package may catch, with the message that stops the run if it does not. */
const failedProbes = new Map<unknown, string>();

export function stopIfFailedProbe(error: unknown): void {
  if (failedProbes.has(error)) unsupported(failedProbes.get(error)!);
}

/** Like `refuse`, except that a package can catch the error while it loads. */
export function refuseFeature(problem: string): never {
  if (!loading.isPackage) refuse(problem);
  const error = new Error(problem);
  failedProbes.set(error, captureAdvice(true)(problem));
  throw error;
}

export function rejectApi(name: string): never {
  const reject = REACHES_OUTSIDE.test(name) ? refuse : refuseFeature;
  const owner = name.split('.')[0]!;
  if (ENGINE_OPTIONAL.includes(owner))
    reject(
      `${name} is not available: this browser or build of Node.js lacks ${owner}; use another`,
    );
  const fix = /^(https|http2|tls|wss)\b/.test(name)
    ? ', which has HTTP/1.1 but no TLS or HTTP/2'
    : '';
  return reject(`${name} is not available in the simulation${fix}`);
}

/** Stops the run if one of these options or properties is set. */
export function rejectOptions(owner: string, given: unknown, names: readonly string[]): void {
  const name = names.find((each) => Boolean(Reflect.get(Object(given) as object, each)));
  if (name) refuse(`the option ${name} of ${owner} is not available in the simulation`);
}

const standIns = new WeakSet();

/** Returns what a package that tests for an optional feature should see of it. */
export const optional = (value: unknown) => (standIns.has(value as object) ? undefined : value);

export function optionalIn(owner: unknown, key: string): unknown {
  const isInternal = key.startsWith('_');
  if (!isInternal && owner !== globalThis) return owner;
  let holder = Object(owner) as object | null;
  while (holder && !Object.hasOwn(holder, key)) holder = Reflect.getPrototypeOf(holder);
  const found: Descriptor | undefined = holder ? propertyOf(holder, key) : undefined;
  // A test must not call a getter of the program.
  const member: unknown = isInternal ? (found?.get ?? found?.value) : Reflect.get(globalThis, key);
  return standIns.has(member as object) ? {} : owner;
}

/** Packages test for an internal field, so reading one is harmless. Reading another stops the run. */
export function unsupportedGetter(name: string): () => unknown {
  const get = () => (name.includes('._') ? unsupportedApi : rejectApi)(name);
  standIns.add(get);
  return get;
}

/** Returns a function that stops the run, as do all of its properties. */
export function unsupportedApi(name: string): unknown {
  // Not an arrow function, so that it also works with `new` and `extends`.
  function reject(this: object): object {
    // Packages create objects, such as an `Intl.Segmenter`, that the program may never use.
    const isNew = (new.target as unknown) !== undefined;
    if (!isNew || !loading.isPackage || REACHES_OUTSIDE.test(name)) rejectApi(name);
    return withStandIns(name, this);
  }
  const standIn = withStandIns(name, reject);
  standIns.add(standIn);
  return standIn;
}

/** Returns `members`, with a stand-in for any other name. */
export function withStandIns<T extends object>(name: string, members: T): T {
  return new realm.natives.Proxy(members, {
    get(target, key): unknown {
      if (key === Symbol.toPrimitive) return () => rejectApi(name);
      const isReal = key in target || typeof key === 'symbol' || PROBED.has(key);
      return isReal ? Reflect.get(target, key) : unsupportedApi(`${name}.${key}`);
    },
  });
}

/**
 * Hides members while a package loads. Packages look for these, and have a fallback. Any later use
 * finds the stand-in.
 */
export function withOptional<T extends object>(api: T, names: readonly PropertyKey[]): T {
  const isHidden = (key: PropertyKey) => loading.isPackage && names.includes(key);
  return new Proxy(api, {
    has: (_, key) => !isHidden(key) && key in api,
    get: (_, key): unknown => (isHidden(key) ? undefined : Reflect.get(api, key)),
  });
}
