/** Says what a passing search has checked, so that a pass cannot be taken for more than it is. */

import { readsData, traitsOfCheck } from '../../scenario/model/check-traits';
import { ownerOf, propertiesOf, showsRecords } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import type { SearchResults } from '../results/outcomes';
import type { FaultMode } from '../plan/options';

/** Omits a check that never had anything to examine, and one that broke without being required. */
function decidedChecks({ decided, broken, caveats }: SearchResults): string[] {
  const isRequired = (name: string) =>
    !broken.some(({ check }) => check === name) ||
    caveats.some(({ kind, subject }) => kind === 'asWritten' && subject === name);
  // The other entries count the runs of a check for one operation.
  const names = decided.flatMap(({ kind, runs }) => (runs > 0 && traitsOfCheck(kind) ? kind : []));
  return names.filter(isRequired);
}

/** Groups the checks by the kinds of fault that the search injected only in runs without them. */
export function checkedLines(found: SearchResults): string[] {
  const { faults = [], checks = [] } = found.tested ?? {};
  const titleOf = (name: string) => {
    const met = checks.find(({ check }) => check === name)?.faults ?? [];
    const missed = faults.filter((kind) => !met.includes(kind));
    if (missed.length === 0) return 'Checked';
    if (met.length === 0) return 'Checked only without generated faults';
    return `Checked, but not under ${missed.join(', ')}`;
  };
  return [...Map.groupBy(decidedChecks(found), titleOf)]
    .toSorted(([a], [b]) => a.length - b.length)
    .map(([title, names]) => `${title}: ${names.join(', ')}`);
}

/** Returns a sentence if the scenario has a store, but nothing in a passing search judged its data. */
export function uncheckedDataLines(
  found: SearchResults,
  scenario: Scenario,
  mode: FaultMode,
): string[] {
  const { cluster, apps, rubric } = scenario;
  if (cluster.store === undefined || apps !== undefined) return [];
  const checks = decidedChecks(found);
  const hasProperties = (check: 'invariants' | 'eventually') =>
    checks.includes(check) && cluster.customStore && propertiesOf(cluster, check).length > 0;
  const isGraded = rubric !== undefined && mode === 'none';
  if (
    isGraded ||
    checks.some(judgesData) ||
    hasProperties('invariants') ||
    hasProperties('eventually')
  )
    return [];
  return [`Nothing checked the store's data. ${adviceFor(scenario, mode)}`];
}

function judgesData(check: string): boolean {
  if (check === 'assertion' || check === 'outcome') return true;
  return readsData(check) && traitsOfCheck(check)!.property !== 'performance';
}

function adviceFor({ cluster }: Scenario, mode: FaultMode): string {
  const list = 'a check such as `acknowledgedWritesSurvive` under `expect`';
  if (ownerOf(cluster) !== undefined) return 'List a check such as `linearizable` under `expect`.';
  if (!showsRecords(cluster))
    return `Give the store \`transparent: true\` and \`stored()\`, or list ${list}.`;
  if (mode === 'none') return `Search with generated faults, or list ${list}.`;
  return `Give the scenario a workload that writes and reads, and list ${list}.`;
}
