/**
 * The unsupported APIs that are optional. Packages test for these in too many ways to
 * recognize, so a package reads `undefined`, and the compiler marks the code that has no fallback.
 * The user's code reads a stand-in, and there the compiler marks the tests.
 */

import { setProperty } from '../built-ins';
import { OPTIONAL_NAMES } from '../optional-apis';
import { latest } from './advice';
import { program } from './current-realm';
import { noteDifference } from './differences';
import { isObject } from './execution';
import { loading, unsupportedApi } from './unsupported';

/** The full name of each API, by its key. Among equal keys, the one that was read last counts. */
const names = new Map<unknown, string>();
let reads = 0;

export const isOptional = (name: string) =>
  OPTIONAL_NAMES.has(name) || program.additions.optional.includes(name);

export function optionalGetter(key: PropertyKey, name: string): () => unknown {
  names.set(key, name);
  return () => {
    reads++;
    names.set(key, name);
    return loading.isPackage || latest.package !== '' ? undefined : unsupportedApi(name);
  };
}

/** Loads a package of the runtime's own that tests for features. */
export function asPackage<T>(load: () => T): T {
  const { isPackage } = loading;
  loading.isPackage = true;
  try {
    return load();
  } finally {
    loading.isPackage = isPackage;
  }
}

/** Reads the member, because a copy of a module forwards to the getter of the original. */
function lacks(owner: unknown, key: string): boolean {
  // `in` evaluates a module that loads on first use, which adds its names.
  if (!isObject(owner) || !(key in owner) || !names.has(key)) return false;
  const before = reads;
  Reflect.get(owner, key);
  return reads > before;
}

/**
 * Returns what replaces an undefined value that the code is about to use.
 * @param isCaught whether a package catches the error, which is another way to test for a feature
 */
function required(key: string, isCaught: boolean): unknown {
  const name = names.get(key);
  if (name === undefined) return undefined;
  if (!isCaught) return unsupportedApi(name);
  noteDifference(`leads a package to try ${name}, which is not available`);
  return undefined;
}

export const unsupportedProbes = {
  required,
  /** Wraps the object of a method call. */
  requiredIn: (owner: unknown, key: string, isCaught: boolean) =>
    lacks(owner, key) ? { [key]: required(key, isCaught) } : owner,
  /** Wraps the object of a test, such as `key in owner`. */
  optionalIn: (owner: unknown, key: string) => (lacks(owner, key) ? {} : owner),
  /** Wraps the object of `owner.key ??= polyfill`. */
  vacated(owner: object, key: string): object {
    if (lacks(owner, key)) setProperty(owner, key);
    return owner;
  },
};
