/** Prepares a scenario with servers or a client for validation. */

import { isLeaf, type Tree } from '../../schema/core/tree';
import { isMap } from './preset';

export function listsPrograms(scenario: Tree): boolean {
  const apps = isMap(scenario) ? scenario['apps'] : undefined;
  const isProgram = (app: Tree) => isMap(app) && ('name' in app || 'client' in app);
  return Array.isArray(apps) && (apps as readonly Tree[]).some(isProgram);
}

/** Lets every value be a host name. The names are known only once `copies` has been sampled. */
export function withHostNames(tree: Tree): Tree {
  if (tree === undefined) return tree;
  if (isLeaf(tree)) return Object.assign(() => tree(), tree, { mayNameHost: true } as const);
  if (!isMap(tree)) return tree.map(withHostNames);
  return Object.fromEntries(Object.entries(tree).map(([key, each]) => [key, withHostNames(each)]));
}
