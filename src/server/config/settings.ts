/** Reads the config file of a real node: the `cluster` section of a scenario file, with production defaults. */

import { InputErrors } from '../../common/input-error';
import { decodeText } from '../../common/decode-text';
import { YamlDocument } from '../../scenario/formats/yaml/document';
import { isMap, isSetIn } from '../../scenario/formats/yaml/preset';
import { YAML_BYTES_MAX } from '../../scenario/formats/yaml/read';
import {
  type ClusterSettings,
  readClusterSettings,
} from '../../scenario/formats/yaml/read-settings';
import { toInputErrors } from '../../scenario/formats/yaml/read-tree';
import { findIgnoredSettings } from '../../scenario/schema/conditions';
import type { Problem } from '../../scenario/schema/core/tree';
import { formatKeyPath } from '../../scenario/schema/core/value-resolver';
import { defaultMaxMemory } from './memory-limit';
import { findSimulationOnlySettings } from './simulation-only';
import type { ReplicaRuntimeOptions } from '../../hash-table/replica/replica-options';

export type { ClusterSettings };

export function defaultSettings(): ClusterSettings {
  return readSettings('settings', new Uint8Array());
}

const CLUSTER_SECTIONS = new Set(['membership', 'storage', 'ring', 'replication', 'redis']);

/**
 * Whether a YAML file is meant as a config file: unlike a scenario, it has only `cluster`, without
 * `nodes`. A file that has only the sections of `cluster` is a config file that omits that key.
 */
export function isConfigFile(file: string, bytes: Uint8Array): boolean {
  if (bytes.length > YAML_BYTES_MAX) return false;
  const { tree } = new YamlDocument(decodeText(file, bytes));
  if (!isMap(tree)) return false;
  const keys = Object.keys(tree);
  if (keys.length > 0 && keys.every((key) => CLUSTER_SECTIONS.has(key))) return true;
  if (keys.join() !== 'cluster') return false;
  const { cluster } = tree;
  return isMap(cluster) && !('nodes' in cluster);
}

/**
 * Parses and validates the contents of a config file.
 * @param warn receives one line for each key that the other settings make the node ignore
 * @throws InputErrors with one `file:line:column: path: message` line per problem
 */
export function readSettings(
  file: string,
  bytes: Uint8Array,
  warn?: (lines: readonly string[]) => void,
): ClusterSettings {
  if (bytes.length > YAML_BYTES_MAX) {
    throw new InputErrors([
      `${file}:1:1: the config file exceeds the size limit of ${YAML_BYTES_MAX} bytes`,
    ]);
  }
  const yaml = new YamlDocument(decodeText(file, bytes));
  const linesOf = (problems: readonly Problem[]) =>
    problems.map((problem) => {
      const location = `${file}:${yaml.lineAndColumn(yaml.offsetOfProblem(problem))}`;
      const path = formatKeyPath(problem.path);
      return `${location}: ${path === '' ? '' : `${path}: `}${problem.text}`;
    });
  const problems = [...yaml.problems, ...findSimulationOnlySettings(yaml.tree)];
  const result = problems.length > 0 ? { problems } : readClusterSettings(yaml.tree);
  if ('problems' in result) throw toInputErrors({ place: file, linesOf }, result.problems);
  const { settings } = result;
  warn?.(linesOf(findIgnoredSettings(settings, isSetIn(yaml.tree))));
  return { ...settings, store: { maxMemoryBytes: defaultMaxMemory(), ...settings.store! } };
}

const CACHE_BYTES_MAX = 32 * 1024 * 1024;

/** The options in which a real node differs from a simulated one, and that no config file sets. */
export function runtimeOptions({ store }: ClusterSettings): ReplicaRuntimeOptions {
  return {
    // Only the simulator's checks need the replaced values and the list of recovered keys.
    reportsReplaced: false,
    reportsRecovered: false,
    guardsFiles: true,
    cacheBytes: Math.min(CACHE_BYTES_MAX, Math.ceil((store!.maxMemoryBytes ?? Infinity) / 2)),
  };
}
