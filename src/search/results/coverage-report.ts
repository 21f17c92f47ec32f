/** Describes what a search with generated faults did and did not test. */

import type { Coverage, KindCount } from '../coverage/coverage';
import { FAULT_KINDS, type FaultKindName } from '../../common/fault-kinds';
import { APP_KINDS } from '../generate/programs/redis-faults';
import { GENERATED_KINDS } from '../generate/cluster/fault-schedule';
import { pluralize } from '../../common/pluralize';
import type { SearchResults } from './outcomes';

export function coverageLines({ faults, skipped = [], calls }: Coverage): string[] {
  if (calls !== undefined) return [];
  const idle = faults.filter(({ kind, runs }) => kind in APP_KINDS && runs === 0);
  const lists = {
    'Faults that never took effect': idle.map(({ kind }) => kind),
    'Assumptions that ruled out faults': skipped.map(
      ({ kind, runs }) => `${kind} (${pluralize(runs, 'run')})`,
    ),
  };
  return Object.entries(lists).flatMap(([title, names]) =>
    names.length === 0 ? [] : `${title}: ${names.join(', ')}`,
  );
}

/** Returns the kinds that the generator can give the scenario. */
export function possibleKinds({ faults }: Coverage): FaultKindName[] {
  return namesOf(faults);
}

/** Returns the kinds that took effect in some run, or undefined if the search did not record that. */
export function injectedKinds({ faults, events }: Coverage): FaultKindName[] | undefined {
  return events.length === 0 ? undefined : namesOf(faults.filter(({ runs }) => runs > 0));
}

/** Returns the names by which users select some generated faults. */
function namesOf(faults: readonly KindCount[]): FaultKindName[] {
  const needed = faults.flatMap(
    ({ kind }) => GENERATED_KINDS[kind]?.needs ?? APP_KINDS[kind]?.name ?? kind,
  );
  return FAULT_KINDS.filter((name) => needed.includes(name));
}

/** Names the kinds that took effect, separately for `apps` and the cluster. */
export function describeInjected({ coverage, tested }: SearchResults): string {
  const { faults, events, calls } = coverage;
  const hasApps = events.some(({ kind }) => kind === 'appCalled');
  const injected = faults.filter(({ runs }) => runs > 0);
  if (injected.length === 0) {
    const fix = hasApps
      ? 'a program without mustFinish must make calls before any program with it starts'
      : calls !== undefined && faults.length === 0
        ? 'the programs must use the network or files inside withFaults, and the selected kinds must apply to them'
        : 'run more seeds, choose faults with --fault-kinds or under `faults` in a test, or pass --no-faults';
    return `The search is undecided, because it injected no fault; ${fix}.`;
  }
  const inCluster = listKinds(
    tested?.faults ?? namesOf(injected.filter(({ kind }) => !(kind in APP_KINDS))),
  );
  if (!hasApps) return `Faults: ${inCluster}.`;
  const inApps = listKinds(namesOf(injected.filter(({ kind }) => kind in APP_KINDS)));
  return `Faults in apps: ${inApps}. Faults in the cluster: ${inCluster}.`;
}

function listKinds(kinds: readonly FaultKindName[]): string {
  return kinds.join(', ') || 'none';
}
