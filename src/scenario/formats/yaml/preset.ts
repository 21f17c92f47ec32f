/**
 * Expands `cluster.preset` into the settings that it stands for, before a scenario is validated.
 */

import { PRODUCTION } from '../../model/production-preset';
import { isLeaf, type Tree } from '../../schema/core/tree';
import { treeOf } from './plain-tree';

export function isMap(tree: Tree): tree is Readonly<Record<string, Tree>> {
  return typeof tree === 'object' && !Array.isArray(tree);
}

/** Fills in the settings of the scenario's preset, if it has one. Keys given in the scenario take precedence. */
export function withPreset(scenario: Tree): Tree {
  const cluster = isMap(scenario) ? scenario['cluster'] : undefined;
  const preset = isMap(cluster) ? cluster['preset'] : undefined;
  if (!isLeaf(preset) || preset().toLowerCase() !== 'production') return scenario;
  return merged(treeOf({ cluster: PRODUCTION }, []), scenario);
}

/**
 * Merges `overrides` into `defaults`. Maps are merged recursively; scalars and lists replace the
 * default.
 */
export function merged(defaults: Tree, overrides: Tree): Tree {
  if (overrides === undefined) return defaults;
  if (!isMap(defaults) || !isMap(overrides)) return overrides;
  const keys = Object.keys({ ...defaults, ...overrides });
  return Object.fromEntries(keys.map((key) => [key, merged(defaults[key], overrides[key])]));
}
