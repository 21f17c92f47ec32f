/** Reads the keys with which a scenario file says how to run it: `seed`, `protocol` and `store`. */

import { InputError } from '../../../common/input-error';
import { PLUGIN_KINDS, type Plugins, withPlugin } from '../../builder/plugins';
import { findSeedProblem } from '../../model/seeding';
import { isLeaf, type Tree } from '../../schema/core/tree';
import { withOverrides } from './overrides';
import { toInputErrors, type TreeSource } from './read-tree';

/** @throws InputErrors if the seed is invalid */
export function readSeed(source: TreeSource): string | undefined {
  const seed = textAt(source, 'seed');
  const problem = seed === undefined ? undefined : findSeedProblem(seed);
  if (problem !== undefined) throw errorAt(source, 'seed', problem);
  return seed;
}

/**
 * Adds the plug-ins that the file names, unless the caller has given one of the same kind. This
 * precedes validation, because a protocol extends the schema.
 * @throws InputErrors if a module cannot be loaded
 */
export function readPlugins(source: TreeSource): Plugins {
  return PLUGIN_KINDS.reduce((plugins, kind) => {
    const path = textAt(source, kind);
    if (path === undefined || plugins[kind] !== undefined) return plugins;
    if (plugins.loadModule === undefined)
      throw errorAt(source, kind, 'modules cannot be loaded here; use the view command');
    try {
      return withPlugin(plugins, kind, plugins.loadModule(path));
    } catch (error) {
      throw error instanceof InputError ? errorAt(source, kind, error.message) : error;
    }
  }, source.plugins);
}

/** If the file names modules, keeps only the keys that define the ring, which needs no code. */
export function withoutModules(source: TreeSource): TreeSource {
  if (PLUGIN_KINDS.every((kind) => textAt(source, kind) === undefined)) return source;
  const { cluster } = source.tree as Readonly<Record<string, Tree>>;
  const tree = {
    ...pick(source.tree, ['name', 'duration', 'tick']),
    cluster: pick(cluster, ['nodes', 'later', 'ring', 'replication', 'storage']),
  };
  // A custom store has no other ring policy.
  const auto = [{ path: ['cluster', 'ring', 'policy'], text: 'auto' }];
  return {
    ...source,
    tree: withOverrides(tree, textAt(source, 'store') === undefined ? [] : auto),
  };
}

function pick(tree: Tree | undefined, keys: readonly string[]): Record<string, Tree> {
  return Object.fromEntries(Object.entries(tree ?? {}).filter(([key]) => keys.includes(key)));
}

/** Returns undefined for a value of another type, which the schema rejects. */
function textAt({ tree }: TreeSource, key: string): string | undefined {
  const value = (tree as Readonly<Record<string, Tree>>)[key];
  return isLeaf(value) ? value() : undefined;
}

function errorAt(source: TreeSource, key: string, message: string): Error {
  return toInputErrors(
    source,
    message.split('\n').map((text) => ({ path: [key], text })),
  );
}
