/** The package `assert`, which on its own ignores the contents of URLs and the causes of errors. */

import { partialApi } from '../complete-api';
import { isObject } from '../execution';
import { asPackage } from '../unsupported-apis';

type Compare = (a: unknown, b: unknown) => boolean;

export const comparisons = asPackage((): unknown =>
  require('assert/build/internal/util/comparisons'),
) as Record<'isDeepEqual' | 'isDeepStrictEqual', Compare>;

/** @param path the objects that contain `a`, to end cycles */
function isEqual(compare: Compare, a: unknown, b: unknown, path: unknown[]): boolean {
  if (!compare(a, b)) return false;
  if (!isObject(a) || a === b || ArrayBuffer.isView(a) || path.includes(a)) return true;
  const matches: Compare = (x, y) => isEqual(compare, x, y, [...path, a]);
  if (a instanceof URL) return a.href === (b as URL).href;
  if (a instanceof Set || a instanceof Map) {
    const others = [...(b as Set<unknown>)];
    return [...(a as Set<unknown>)].every(
      (x) => ![x].flat().some(isObject) || others.some((y) => matches(x, y)),
    );
  }
  const keys = [...Object.keys(a), ...(a instanceof Error ? ['cause', 'errors'] : [])];
  return keys.every((key) => matches(Reflect.get(a, key), Reflect.get(b as object, key)));
}

for (const [name, compare] of Object.entries(comparisons))
  Reflect.set(comparisons, name, (a: unknown, b: unknown) => isEqual(compare, a, b, []));

export const assert = require('assert') as { (): void; strict: () => void };
partialApi('assert', assert);
partialApi('assert/strict', assert.strict);
