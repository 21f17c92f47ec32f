/** The `--measures` flag, which selects the measures of every output of `compare`. */

import { escapeControlCharacters, InputError } from '../../../common/input-error';
import { suggestName } from '../../../common/nearest-word';
import { hasPlugins } from '../../../scenario/model/under-test';
import type { Scenario } from '../../../scenario/model/scenario';
import { warn } from '../../terminal/terminal';
import { BUILT_IN_MEASURES, type CompareRow, labelOf, TRAFFIC_OF_KIND } from './compare-rows';

/**
 * Returns the names in the flags, in order. It rejects a wrong name before anything runs, unless a
 * plug-in may measure something of that name.
 */
export function parseMeasures(flags: readonly string[], scenarios: readonly Scenario[]): string[] {
  const nameOf = (label: string) =>
    BUILT_IN_MEASURES.find((name) => labelOf(name) === label) ?? label;
  const names = [
    ...new Set(flags.flatMap((flag) => flag.split(',')).map((name) => nameOf(name.trim()))),
  ];
  const isKnown = (name: string) =>
    BUILT_IN_MEASURES.includes(name) || TRAFFIC_OF_KIND.test(name) || name.endsWith('as expected');
  const unknown = names.find((name) => !isKnown(name));
  if (unknown === undefined || scenarios.some(({ cluster }) => hasPlugins(cluster))) return names;
  const hint = suggestName(unknown, BUILT_IN_MEASURES);
  throw new InputError('--measures', `unknown measure ${JSON.stringify(unknown)}, ${hint}`);
}

/** Returns the rows of the named measures, and warns of those that no run measured. */
export function selectRows(rows: readonly CompareRow[], names: readonly string[]): CompareRow[] {
  const measured = [...new Set(rows.map(({ figure }) => figure))];
  const missing = names.filter((name) => !measured.includes(name));
  for (const name of missing) {
    const problem = `no run measured ${JSON.stringify(name)}, ${suggestName(name, measured)}`;
    if (missing.length === names.length) throw new InputError('--measures', problem);
    warn(escapeControlCharacters(`warning: ${problem}`));
  }
  return names.flatMap((name) => rows.filter(({ figure }) => figure === name));
}
