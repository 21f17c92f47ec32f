/** Removes unnecessary settings from a scenario, working on its scenario-file representation. */

import { PROTOCOLS, usersProtocolOf } from '../node/membership/protocols';
import { InputErrors } from '../scenario/input-error';
import type { Scenario } from '../scenario/scenario';
import { treeOf } from '../scenario/yaml/plain-tree';
import { readTree } from '../scenario/yaml/read-tree';
import { textOfWords, wordsOf } from '../scenario/yaml/write';
import { fewest } from './fewest';

type Path = readonly string[];
type Fields = Readonly<Record<string, unknown>>;

/** Optional keys of a step or operation, which shrinking may remove without changing its action. */
const OF_ITEMS = ['id', 'announce', 'quorum', 'ttl'];
/** Keys of a step or operation that often have their default value. */
const OFTEN_USUAL = ['id', 'value', 'from', 'to', 'after', 'times'];

/** The scenario as YAML, without settings that equal their defaults. */
export function briefText(scenario: Scenario): string {
  return textOfWords(briefWords(scenario));
}

/** The paths of the non-default settings, and a function that resets all but some of them. */
export function settingsOf(scenario: Scenario) {
  const words = briefWords(scenario);
  const said = pathsIn(words).filter(isSetting);
  const without = (kept: readonly Path[]) => read(withoutPaths(words, said, kept), scenario);
  return { said, without };
}

function isSetting(path: Path): boolean {
  const [part, key] = path;
  if (part === 'faults' || key === 'operations') return OF_ITEMS.includes(path.at(-1)!);
  // Resetting `keys` would undo the shrinking of the key count.
  if (key === undefined || key === 'keys') return false;
  return ['cluster', 'network', 'disk', 'workload'].includes(part!);
}

/**
 * Testing every key would be slow, so this skips required keys and the arguments of steps and
 * checks.
 */
function isMaybeUsual(path: Path): boolean {
  const [part = '', key = ''] = path;
  const item = part === 'faults' ? path.slice(2) : key === 'operations' ? path.slice(3) : undefined;
  if (item !== undefined && item.length > 0)
    return item.length === 1 && OFTEN_USUAL.includes(item[0]!);
  if (path.length > 1) return key !== 'nodes' && part !== 'expectFailure' && part !== 'expect';
  return !['name', 'duration', 'cluster'].includes(part);
}

function briefWords(scenario: Scenario): object {
  const words = wordsOf(scenario);
  const wanted = JSON.stringify(read(words, scenario));
  const paths = pathsIn(words).filter(isMaybeUsual);
  const search = fewest(paths);
  let asked = search.next();
  while (asked.done !== true) {
    asked = search.next(isAlike(withoutPaths(words, paths, asked.value)));
  }
  return withoutPaths(words, paths, asked.value);

  function isAlike(shorter: object): boolean {
    try {
      return JSON.stringify(read(shorter, scenario)) === wanted;
    } catch (error) {
      if (error instanceof InputErrors) return false;
      throw error;
    }
  }
}

/** @throws InputErrors if the input is not a valid scenario */
function read(words: object, { name, cluster: { membership } }: Scenario): Scenario {
  const users = usersProtocolOf(membership);
  const protocols =
    users === undefined ? PROTOCOLS : new Map([...PROTOCOLS, [membership.protocol, users]]);
  const linesOf = () => [];
  const tree = treeOf(words, []);
  return readTree({ tree, problems: [], place: name, name: '', protocols, linesOf }).scenarioFor(
    '1',
  );
}

/** The path of every map key, parents before children. */
function pathsIn(value: unknown, path: Path = []): Path[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, field]) => {
    const place = [...path, key];
    return [...(Array.isArray(value) ? [] : [place]), ...pathsIn(field, place)];
  });
}

/** A copy without the `paths` that are missing from `kept`. */
function withoutPaths(words: object, paths: readonly Path[], kept: readonly Path[]): object {
  const staying = new Set(kept);
  const gone = new Set(paths.filter((path) => !staying.has(path)).map((path) => path.join('\n')));
  const copy = (value: unknown, place: string): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    const fields = Object.entries(value as Fields).flatMap(([key, field]) => {
      const under = place === '' ? key : `${place}\n${key}`;
      return gone.has(under) ? [] : [[key, copy(field, under)] as const];
    });
    return Array.isArray(value) ? fields.map(([, field]) => field) : inShort(fields);
  };
  return copy(words, '') as object;
}

/** Uses the short forms of a target: `n1` for `[n1]`, and `[n1, n2]` for `{ nodes: [n1, n2] }`. */
function inShort(fields: readonly (readonly [string, unknown])[]): unknown {
  const short = fields.map(([key, field]) => {
    const isOne = key === 'nodes' && Array.isArray(field) && field.length === 1;
    return [key, isOne ? (field as readonly unknown[])[0] : field] as const;
  });
  const [[key, field] = []] = short;
  const isNodesAlone = short.length === 1 && key === 'nodes' && typeof field !== 'number';
  return isNodesAlone ? field : Object.fromEntries(short);
}
