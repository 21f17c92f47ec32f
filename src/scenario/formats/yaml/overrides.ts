/** Applies `--vary` overrides to the tree of a scenario file before it is validated. */

import { InputError } from '../../../common/input-error';
import { cluster } from '../../schema/keys/cluster';
import type { MapForm } from '../../schema/core/value-kind';
import { network } from '../../schema/keys/network';
import { workload } from '../../schema/keys/workload';
import { isLeaf, type Path, type Tree } from '../../schema/core/tree';
import { formatKeyPath } from '../../schema/core/value-resolver';
import { pluralize } from '../../../common/pluralize';

/** An override that sets the value at one key path of a scenario file. */
export interface Override {
  readonly path: Path;
  readonly text: string;
}

/**
 * For each map that can be written as a single value, the key that this value sets. For example,
 * `cluster.membership: swim` sets `protocol`.
 */
export const SHORT_FORMS: ReadonlyMap<string, string> = new Map([
  ['cluster.membership', 'protocol'],
  ...Object.entries({ cluster, network, workload }).flatMap(([part, { form }]) => {
    return (form as MapForm).keys.flatMap(({ name, kind }): [string, string][] => {
      const { shorthandKey } = kind.form as MapForm;
      return shorthandKey === undefined ? [] : [[`${part}.${name}`, shorthandKey]];
    });
  }),
]);

/**
 * Returns the tree with the overrides applied. A section is set before its keys, which it would
 * otherwise replace.
 * @throws InputError if a path passes through a scalar or has an index out of range
 */
export function withOverrides(tree: Tree, settings: readonly Override[]): Tree {
  return outermostFirst(settings).reduce((made, { path, text }) => {
    const leaf = Object.assign(() => text, { path });
    return withValue(made, path, 0, leaf);
  }, tree);
}

/** Returns the override that supplied the value at a path, if any. */
export function overrideAt(path: Path, settings: readonly Override[]): Override | undefined {
  return outermostFirst(settings).findLast((setting) =>
    setting.path.every((part, i) => part === path[i]),
  );
}

function outermostFirst(settings: readonly Override[]): Override[] {
  return settings.toSorted((a, b) => a.path.length - b.path.length);
}

function withValue(tree: Tree, path: Path, depth: number, value: Tree): Tree {
  const key = path[depth];
  if (key === undefined) return value;
  if (typeof key === 'number') {
    const items = Array.isArray(tree) ? (tree as readonly Tree[]) : [];
    if (key >= items.length) {
      const count = pluralize(items.length, 'item');
      throw overrideError(
        path,
        `index out of range: ${formatKeyPath(path.slice(0, depth))} has ${count}, and indexes start at 0`,
      );
    }
    return items.map((item, i) => (i === key ? withValue(item, path, depth + 1, value) : item));
  }
  // A null prototype makes `__proto__` an ordinary key.
  const fields = Object.assign(Object.create(null), fieldsOf(tree, path, depth)) as Fields;
  fields[key] = withValue(fields[key], path, depth + 1, value);
  return fields;
}

type Fields = Record<string, Tree>;

/**
 * Returns the value as a map. A shorthand such as `membership: swim` is expanded to `{ protocol:
 * swim }`.
 */
function fieldsOf(tree: Tree, path: Path, depth: number): Fields {
  if (tree === undefined) return {};
  const here = formatKeyPath(path.slice(0, depth));
  if (Array.isArray(tree))
    throw overrideError(path, `${here} is a list: add an index, such as ${here}[0]`);
  if (!isLeaf(tree)) return tree as Fields;
  const word = SHORT_FORMS.get(here);
  if (word !== undefined) return { [word]: tree };
  throw overrideError(path, `${here} is ${JSON.stringify(tree())} and has no keys`);
}

function overrideError(path: Path, problem: string): InputError {
  return new InputError(`--vary ${formatKeyPath(path)}`, problem);
}
