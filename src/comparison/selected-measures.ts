/** Selects the measures of every output of a comparison. */

import { InputError } from '../common/input-error';
import { suggestName } from '../common/nearest-word';
import { hasPlugins } from '../scenario/model/under-test';
import type { Scenario } from '../scenario/model/scenario';
import { BUILT_IN_MEASURES, type CompareRow, labelOf, TRAFFIC_OF_KIND } from './compare-rows';

/**
 * Returns the given names, in order. It rejects a wrong name before anything runs, unless a
 * plug-in may measure something of that name.
 */
export function parseMeasures(
  place: string,
  labels: readonly string[],
  scenarios: readonly Scenario[],
): string[] {
  const nameOf = (label: string) =>
    BUILT_IN_MEASURES.find((name) => labelOf(name) === label) ?? label;
  const names = [...new Set(labels.map((name) => nameOf(name.trim())))];
  const isKnown = (name: string) =>
    BUILT_IN_MEASURES.includes(name) || TRAFFIC_OF_KIND.test(name) || name.endsWith('as expected');
  const unknown = names.find((name) => !isKnown(name));
  if (unknown === undefined || scenarios.some(({ cluster }) => hasPlugins(cluster))) return names;
  const hint = suggestName(unknown, BUILT_IN_MEASURES);
  throw new InputError(place, `unknown measure ${JSON.stringify(unknown)}, ${hint}`);
}

/** Returns the rows of the named measures, and warns of those that no run measured. */
export function selectRows(
  rows: readonly CompareRow[],
  names: readonly string[],
  warn: (warning: string) => void,
): CompareRow[] {
  const missing = names.filter((name) => !rows.some(({ figure }) => figure === name));
  for (const name of missing) {
    const problem = unmeasured(name, rows);
    if (missing.length === names.length) throw new InputError('--measures', problem);
    warn(problem);
  }
  return names.flatMap((name) => rows.filter(({ figure }) => figure === name));
}

/** @throws InputError if no run measured the x axis of a trade-off */
export function axisRows(rows: readonly CompareRow[], name: string): CompareRow[] {
  const found = rows.filter(({ figure }) => figure === name);
  if (found.length > 0) return found;
  throw new InputError('--against', unmeasured(name, rows));
}

function unmeasured(name: string, rows: readonly CompareRow[]): string {
  const measured = [...new Set(rows.map(({ figure }) => figure))];
  return `no run measured ${JSON.stringify(name)}, ${suggestName(name, measured)}`;
}
