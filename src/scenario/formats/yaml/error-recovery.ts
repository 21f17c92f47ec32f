/**
 * Error recovery: replaces invalid parts of a tree with placeholders, so that the rest can be
 * validated.
 */

import type { ZodType } from 'zod';
import { problemsOf } from '../../schema/core/zod-problems';
import { isLeaf, type Leaf, type Path, type Problem, type Tree } from '../../schema/core/tree';

type Fields = Record<string, Tree>;

/**
 * Placeholder for an invalid value that must be a map. Later recovery attempts add its required
 * keys.
 */
const EMPTY_MAP: Tree = Object.freeze({});
const ATTEMPTS_MAX = 10;
/** Recovery is skipped beyond this many problems, because its cost is quadratic. */
const PROBLEMS_MAX = 50;

/**
 * Replaces the known invalid values, and returns the problems that `build` finds in the rest.
 * Problems caused by the placeholders are omitted.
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
 * Returns a copy of the tree with a placeholder at the problem's path. Repeated calls for one path
 * try a leaf, then a map, then a list. Unknown and conflicting keys are removed. List elements keep
 * their indexes.
 */
export function withPlaceholder(tree: Tree, problem: Problem): Tree {
  const path = affectedPath(problem);
  // The root cannot be replaced.
  if (path.length === 0) return tree;
  if (isRemoved(problem)) return updateAt(tree, path, () => undefined);
  return updateAt(tree, path, (found) => nextPlaceholder(found, path));
}

/**
 * Whether a validation problem may be only a side effect of recovering from another problem. That
 * is so if it lies within the replaced value, contains a removed key, or was inferred from either.
 */
export function isSideEffectOf({ path, basis }: Problem, recovered: Problem): boolean {
  const place = affectedPath(recovered);
  if (place.length === 0) return false;
  if (isWithin(path, place)) return true;
  if (isRemoved(recovered) && isWithin(place, path)) return true;
  // A removed key may be a misspelling of any other key of its map.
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
 * Returns a copy with the value at a path replaced or removed. Stops if the path reaches a leaf or
 * a missing value early.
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
