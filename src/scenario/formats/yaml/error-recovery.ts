/**
 * Error recovery for scenario files. Invalid values are replaced with placeholders, so that
 * validation can continue and report all errors in the file at once.
 */

import type { ZodType } from 'zod';
import { problemsOf } from '../../schema/core/zod-problems';
import { isLeaf, type Leaf, type Path, type Problem, type Tree } from '../../schema/core/tree';

type Fields = Record<string, Tree>;

/**
 * The placeholder for an invalid value where the schema expects a map. It starts empty, and later
 * recovery attempts add the required keys.
 */
const EMPTY_MAP: Tree = Object.freeze({});
const ATTEMPTS_MAX = 10;
/**
 * Error recovery is skipped if a file has more errors than this, because its cost is quadratic in
 * the number of errors.
 */
const PROBLEMS_MAX = 50;

/**
 * Finds further errors in a file that failed schema validation. It replaces the invalid values with
 * placeholders until the schema accepts the file, then calls `build` to check the file's other
 * values. Errors that only a placeholder caused are not returned.
 */
export function findRemainingProblems<Document>(
  invalid: Tree,
  known: readonly Problem[],
  schema: ZodType<Document>,
  build: (document: Document) => readonly Problem[],
): readonly Problem[] {
  let tree = invalid;
  let latest = known;
  const replaced: Problem[] = [];
  for (let attempt = 0; attempt < ATTEMPTS_MAX && latest.length <= PROBLEMS_MAX; attempt++) {
    for (const problem of latest) tree = withPlaceholder(tree, problem);
    replaced.push(...latest);
    const parsed = schema.safeParse(tree);
    if (parsed.success) {
      return build(parsed.data).filter(
        (problem) => !replaced.some((cause) => isSideEffectOf(problem, cause)),
      );
    }
    latest = problemsOf(parsed.error.issues);
  }
  return [];
}

/**
 * Returns a copy of the tree in which the invalid value is replaced with a placeholder, or the
 * unknown or conflicting key is removed. The first placeholder is a scalar. If the schema rejects
 * it, later calls substitute a map and then a list.
 */
export function withPlaceholder(tree: Tree, problem: Problem): Tree {
  const path = affectedPath(problem);
  // The root cannot be replaced.
  if (path.length === 0) return tree;
  if (isRemoved(problem)) return updateAt(tree, path, () => undefined);
  return updateAt(tree, path, (found) => nextPlaceholder(found, path));
}

/**
 * Whether an error may have been caused by the recovery from the earlier error `recovered`. This is
 * the case if the error is inside the value that was replaced, is on a map that lost a key, or
 * depends on the replaced or removed value.
 */
export function isSideEffectOf({ path, basis }: Problem, recovered: Problem): boolean {
  const place = affectedPath(recovered);
  if (place.length === 0) return false;
  if (isWithin(path, place)) return true;
  if (isRemoved(recovered) && isWithin(place, path)) return true;
  // A removed key may have been a misspelling of any key of its map, so treat the whole map as
  // affected.
  const suggestion = isRemoved(recovered) ? place.slice(0, -1) : place;
  return basis !== undefined && (isWithin(suggestion, basis) || isWithin(basis, suggestion));
}

function affectedPath({ path, lacks, spare }: Problem): Path {
  const key = lacks ?? spare;
  return key === undefined ? path : [...path, key];
}

function isRemoved({ isOfKey = false, spare }: Problem): boolean {
  return isOfKey || spare !== undefined;
}

function isWithin(path: Path, outer: Path): boolean {
  return outer.every((part, i) => part === path[i]);
}

function nextPlaceholder(found: Tree, path: Path): Tree {
  if (isLeaf(found) && found.isStandIn === true) return EMPTY_MAP;
  // A two-element placeholder list is enough: no list in the schema requires more.
  return found === EMPTY_MAP
    ? [placeholderLeaf([...path, 0]), placeholderLeaf([...path, 1])]
    : placeholderLeaf(path);
}

function placeholderLeaf(path: Path): Leaf {
  return Object.assign(() => '', { path, isStandIn: true } as const);
}

/**
 * Returns a copy of the tree with `change` applied to the value at a path. If `change` returns
 * undefined, the key is removed. Nothing changes if the value's parent is missing or is a scalar.
 */
function updateAt(tree: Tree, [key, ...rest]: Path, change: (found: Tree) => Tree): Tree {
  if (key === undefined) return change(tree);
  if (tree === undefined || isLeaf(tree)) return tree;
  const found = (tree as Fields)[key];
  const value = updateAt(found, rest, change);
  if (Array.isArray(tree)) return (tree as readonly Tree[]).with(Number(key), value);
  // A null prototype makes `__proto__` an ordinary key.
  const copy = Object.assign(Object.create(null) as Fields, tree);
  if (value === undefined) Reflect.deleteProperty(copy, key);
  else copy[key] = value;
  return copy;
}
