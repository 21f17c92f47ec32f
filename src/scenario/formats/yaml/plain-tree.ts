/** Converts plain JavaScript values to the tree that the equivalent YAML would produce. */

import { InputError } from '../../../common/input-error';
import type { Path, Tree } from '../../schema/core/tree';

/** Maximum nesting depth. The limit also stops infinite recursion on circular references. */
const DEPTH_MAX = 64;

/**
 * Converts a JavaScript value to the tree that the YAML parser would produce, omitting undefined
 * fields.
 * @throws InputError if the value is nested too deeply
 */
export function treeOf(value: unknown, path: Path): Tree {
  if (path.length > DEPTH_MAX) {
    throw new InputError(String(path[0]), 'lists and maps are nested too deeply');
  }
  if (value === undefined || value === null) return undefined;
  if (Array.isArray(value)) return value.map((each, i) => treeOf(each, [...path, i]));
  if (typeof value !== 'object') {
    const text = isText(value) ? String(value) : typeof value;
    return Object.assign(() => text, { path });
  }
  // A null prototype makes `__proto__` an ordinary key.
  const fields = Object.create(null) as Record<string, Tree>;
  for (const [key, each] of Object.entries(value) as [string, unknown][]) {
    if (each !== undefined) fields[key] = treeOf(each, [...path, key]);
  }
  return fields;
}

function isText(value: unknown): value is string | number | boolean | bigint {
  return ['string', 'number', 'boolean', 'bigint'].includes(typeof value);
}
