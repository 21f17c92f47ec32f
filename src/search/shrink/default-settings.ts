/** Removes unnecessary settings from a scenario, working on its scenario-file representation. */

import { InputErrors } from '../../common/input-error';
import { hasClient } from '../../scenario/model/under-test';
import type { Scenario } from '../../scenario/model/scenario';
import { treeOf } from '../../scenario/formats/yaml/plain-tree';
import { readTree } from '../../scenario/formats/yaml/read-tree';
import { stringifyFileObject, toFileObject } from '../../scenario/formats/yaml/write';
import type { Problem } from '../../scenario/schema/core/tree';
import { isSetIn } from '../../scenario/formats/yaml/preset';
import { findIgnoredSettings } from '../../scenario/schema/conditions';
import { surprisingDefaults } from '../../scenario/schema/pitfalls';
import { pluginsOf } from '../../scenario/builder/plugins';
import { canonicalJson } from '../../history/canonical-json';
import { minimize } from '../../common/delta-debugging';

export type Path = readonly string[];
type Fields = Readonly<Record<string, unknown>>;

/** Optional fields of a fault step or operation, which shrinking tries to remove. */
const OPTIONAL_STEP_KEYS = ['id', 'announce', 'quorum', 'ttl'];
/**
 * Fields of a fault step or operation that often have their default value and can then be omitted.
 */
const DEFAULTED_STEP_KEYS = ['id', 'value', 'from', 'to', 'after', 'times'];

/** Without these settings, the same check could fail for a reason that the user has ruled out. */
const ASSUMPTIONS = ['fileSystem', 'localhost', 'splitReads'];

/**
 * The scenario as YAML, without settings that equal their defaults.
 * @param runKeys the seed and the plug-ins, which follow the name
 */
export function minimalYaml(scenario: Scenario, runKeys: object = {}): string {
  const shortest = minimalInput(scenario);
  // Avoid warnings about settings that a search has varied, or whose defaults the user had stated.
  const isSet = isSetIn(treeOf(shortest, []));
  const stated = surprisingDefaults(scenario, isSet);
  const ignored = findIgnoredSettings(scenario.cluster, isSet).map(({ path }) => path as Path);
  const input = withoutPaths(
    stated.length > 0 ? minimalInput(scenario, stated) : shortest,
    ignored,
    [],
  );
  return stringifyFileObject({ name: scenario.name, ...runKeys, ...input });
}

export interface Settings {
  /** The paths of the settings that differ from their defaults. */
  readonly explicit: readonly Path[];
  /** Rebuilds the scenario with only the given settings, and defaults for the others. */
  readonly without: (kept: readonly Path[]) => Scenario;
}

export function settingsOf(scenario: Scenario): Settings {
  const input = minimalInput(scenario);
  const paths = pathsIn(input).filter(isSetting);
  const without = (kept: readonly Path[]) => read(withoutPaths(input, paths, kept), scenario);
  return { explicit: paths, without };
}

/**
 * Returns a function that sets keys such as `cluster.replication.r`, as an edit of the file would.
 * Omitted keys get their defaults again, because those may depend on the edited ones.
 * @param typical has the same keys as the scenarios to edit
 */
export function editorOf(typical: Scenario): (scenario: Scenario, values: Fields) => Scenario {
  const { paths, needed } = findDefaults(typical, toFileObject(typical));
  return (scenario, values) => {
    const input = withoutPaths(toFileObject(scenario), paths, needed);
    const edits = Object.entries(values);
    return read(
      edits.reduce((file, [key, value]) => withValue(file, key.split('.'), value), input),
      scenario,
    );
  };
}

/** A short form such as `hints: none` gives way to a map. */
function withValue(map: unknown, [key, ...rest]: Path, value: unknown): object {
  const fields = (typeof map === 'object' ? map : {}) as Fields;
  return { ...fields, [key!]: rest.length === 0 ? value : withValue(fields[key!], rest, value) };
}

function isSetting(path: Path): boolean {
  const [part, key] = path;
  if (part === 'realistic') return true;
  if (part === 'faults' || key === 'operations') return OPTIONAL_STEP_KEYS.includes(path.at(-1)!);
  // Do not reset the workload's `keys` setting, because the default would undo the shrinking of the
  // key count.
  if (key === undefined || key === 'keys' || ASSUMPTIONS.includes(key)) return false;
  return ['cluster', 'network', 'disk', 'workload'].includes(part!);
}

/**
 * Whether the YAML key at this path might have its default value, and is therefore worth trying to
 * omit. For speed, this excludes required keys and most arguments of steps and checks.
 */
function mayBeDefault(path: Path): boolean {
  const [part = '', key = ''] = path;
  if (part === 'schedule') return key === 'from';
  if (part === 'skipChecks') return false;
  const item = part === 'faults' ? path.slice(2) : key === 'operations' ? path.slice(3) : undefined;
  if (item !== undefined && item.length > 0)
    return item.length === 1 && DEFAULTED_STEP_KEYS.includes(item[0]!);
  if (path.length > 1) return key !== 'nodes' && part !== 'expectFailure' && part !== 'expect';
  return !['name', 'duration', 'cluster'].includes(part);
}

/** @param stated keys to keep even if they have their default values */
function minimalInput(scenario: Scenario, stated: readonly string[] = []): object {
  const input = toFileObject(scenario);
  const { paths, needed } = findDefaults(scenario, input, stated);
  return withoutPaths(input, paths, needed);
}

/** Returns the keys of a scenario's file that might have their default values, and those that do not. */
function findDefaults(scenario: Scenario, input: object, stated: readonly string[] = []) {
  const wanted = canonicalJson(read(input, scenario));
  const paths = pathsIn(input)
    .filter((path) => mayBeDefault(path) || (path[0] === 'duration' && hasClient(scenario)))
    .filter((path) => !stated.some((key) => `${key}.`.startsWith(`${path.join('.')}.`)));
  const search = minimize(paths);
  let asked = search.next();
  while (asked.done !== true) {
    asked = search.next(isEquivalent(withoutPaths(input, paths, asked.value)));
  }
  return { paths, needed: asked.value };

  function isEquivalent(shorter: object): boolean {
    try {
      return canonicalJson(read(shorter, scenario)) === wanted;
    } catch (error) {
      if (error instanceof InputErrors) return false;
      throw error;
    }
  }
}

/**
 * Parses a scenario-file object, using the plug-ins of the given scenario.
 * @throws InputErrors if the input is not a valid scenario
 */
function read(input: object, scenario: Scenario): Scenario {
  const plugins = pluginsOf(scenario);
  const linesOf = (problems: readonly Problem[]) =>
    problems.map(({ path, text }) => `${path.join('.')}: ${text}`);
  const tree = treeOf(input, []);
  return readTree({
    tree,
    problems: [],
    place: scenario.name,
    name: '',
    plugins,
    linesOf,
  }).scenarioFor('1');
}

/** The path of every map key, parents before children. */
function pathsIn(value: unknown, path: Path = []): Path[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, field]) => {
    const place = [...path, key];
    return [...(Array.isArray(value) ? [] : [place]), ...pathsIn(field, place)];
  });
}

/** Returns a copy of `input` without the keys that are listed in `paths` but not in `kept`. */
function withoutPaths(input: object, paths: readonly Path[], kept: readonly Path[]): object {
  const staying = new Set(kept);
  const gone = new Set(paths.filter((path) => !staying.has(path)).map((path) => path.join('\n')));
  const copy = (value: unknown, place: string): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    const fields = Object.entries(value as Fields).flatMap(([key, field]) => {
      const under = place === '' ? key : `${place}\n${key}`;
      return gone.has(under) ? [] : [[key, copy(field, under)] as const];
    });
    return Array.isArray(value) ? fields.map(([, field]) => field) : abbreviateTarget(fields);
  };
  return copy(input, '') as object;
}

/** Uses the short forms of a target: `n1` for `[n1]`, and `[n1, n2]` for `{ nodes: [n1, n2] }`. */
function abbreviateTarget(fields: readonly (readonly [string, unknown])[]): unknown {
  const short = fields.map(([key, field]) => {
    const isOne = key === 'nodes' && Array.isArray(field) && field.length === 1;
    return [key, isOne ? (field as readonly unknown[])[0] : field] as const;
  });
  const [[key, field] = []] = short;
  const isNodesAlone = short.length === 1 && key === 'nodes' && typeof field !== 'number';
  return isNodesAlone ? field : Object.fromEntries(short);
}
