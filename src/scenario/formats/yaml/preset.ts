/**
 * Expands `cluster.preset` into the settings that it stands for, before a scenario is validated.
 */

import { PRODUCTION } from '../../model/production-preset';
import { isLeaf, type Path, type Problem, type Tree } from '../../schema/core/tree';
import type { IsSet } from '../../schema/conditions';
import { treeOf } from './plain-tree';

export function isMap(tree: Tree): tree is Readonly<Record<string, Tree>> {
  return typeof tree === 'object' && !Array.isArray(tree);
}

export function valueAt(tree: Tree, path: Path): Tree {
  return path.reduce<Tree>((found, key) => (isMap(found) ? found[key] : undefined), tree);
}

export function isSetIn(written: Tree): IsSet {
  return (key) => valueAt(written, key.split('.')) !== undefined;
}

/** Fills in the settings of the scenario's preset, if it has one. Keys given in the scenario take precedence. */
export function withPreset(scenario: Tree): Tree {
  const preset = valueAt(scenario, ['cluster', 'preset']);
  if (!isLeaf(preset) || preset().toLowerCase() !== 'production') return scenario;
  return merged(treeOf({ cluster: PRODUCTION }, []), scenario);
}

/** For each key, the key against which its value is validated. */
const VALIDATED_AGAINST: ReadonlyMap<string, string> = new Map([
  ['cluster.replication.r', 'cluster.replication.n'],
  ['cluster.replication.w', 'cluster.replication.n'],
  ['cluster.replication.rebalance', 'cluster.ring.pending'],
  ['cluster.replication.maxSiblings', 'cluster.replication.clock'],
  ['cluster.replication.hints.countTowardW', 'cluster.replication.quorum'],
  ['cluster.replication.tombstoneRetention', 'cluster.replication.tombstoneGrace'],
  ['cluster.storage.batchTime', 'cluster.replication.timeout'],
  ['cluster.membership.probeTimeout', 'cluster.membership.probeInterval'],
]);

/**
 * Names the preset in an error about a value that the user has not written.
 * @param implied the preset of a file that names none
 */
export function withPresetNamed(problem: Problem, written: Tree, implied?: string): Problem {
  const { path, basis = VALIDATED_AGAINST.get(path.join('.'))?.split('.') ?? path } = problem;
  const unset = [path, basis].find((each) => valueAt(written, each) === undefined) ?? [];
  const [root, section = '', key] = unset;
  if (root !== 'cluster' || !(section in PRODUCTION) || key === undefined) return problem;
  // A short form, such as `membership: swim`, replaces the preset's whole section.
  if (isLeaf(valueAt(written, [root, section])) || typeof unset.at(-1) === 'number') return problem;
  const [own, shared] = [[root, section], [root]].map((map) =>
    valueAt(written, [...map, 'preset']),
  );
  const value = valueAt(treeOf({ cluster: PRODUCTION }, []), unset);
  const production = isLeaf(shared) ? shared() : implied;
  const name = value === undefined && isLeaf(own) ? own() : production;
  if (name === undefined) return problem;
  const setting = unset.slice(1).join('.') + (isLeaf(value) ? `: ${value()}` : '');
  return { ...problem, text: `${problem.text} (the ${name} preset sets \`${setting}\`)` };
}

/**
 * Merges `overrides` into `defaults`. Maps are merged recursively; scalars and lists replace the
 * default. So does a key without a value, for the schema to reject.
 */
export function merged(defaults: Tree, overrides: Tree): Tree {
  if (overrides === undefined) return defaults;
  if (!isMap(defaults) || !isMap(overrides)) return overrides;
  const fields = Object.entries(overrides).map(
    ([key, value]) => [key, value && merged(defaults[key], value)] as const,
  );
  return { ...defaults, ...Object.fromEntries(fields) };
}
