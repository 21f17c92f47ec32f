/** Describes what a search with generated faults did and did not test. */

import type { Coverage, KindCount } from './coverage';
import { FAULT_KINDS, type FaultKindName } from '../common/fault-kinds';
import { APP_KINDS } from './generate/programs/redis-faults';
import { GENERATED_KINDS } from './generate/cluster/fault-schedule';
import { exploredLines } from './order/explored';
import { pluralize } from '../common/pluralize';

/** The kinds that apply to a cluster's nodes. */
const CLUSTER_KINDS = FAULT_KINDS.filter(
  (name) => !['reset', 'split-read', 'upgrade'].includes(name),
);

export function coverageLines({
  faults,
  events,
  skipped = [],
  explored,
  calls,
}: Coverage): string[] {
  if (events.length === 0 || calls !== undefined) return [];
  const unreached = (counts: readonly KindCount[]) =>
    counts.filter(({ runs }) => runs === 0).map(({ kind }) => kind);
  const possible = namesOf(faults);
  // A plug-in that owns its nodes has no built-in event, so the built-in cluster's terms mean nothing.
  const isOwned = events.every(({ kind }) => kind === 'started');
  const relevant = CLUSTER_KINDS.filter(
    (name) => !isOwned || (name !== 'membership' && name !== 'load'),
  );
  const excluded = relevant.filter((name) => !possible.includes(name));
  const injected = namesOf(faults.filter(({ runs }) => runs > 0));
  const idle = isOwned ? possible.filter((name) => !injected.includes(name)) : unreached(faults);
  // With `apps`, the last line of the report covers the faults in the cluster.
  const inApps = faults.filter(({ kind }) => kind in APP_KINDS);
  const hasApps = inApps.length > 0;
  const where = explored ? ' in a timed run' : '';
  const lists = {
    'Faults ruled out by the scenario, `tolerates` or --fault-kinds': hasApps ? [] : excluded,
    [`Faults that never took effect${where}`]: hasApps ? unreached(inApps) : idle,
    'Assumptions that ruled out faults': skipped.map(
      ({ kind, runs }) => `${kind} (${pluralize(runs, 'run')})`,
    ),
    'Events that never occurred': unreached(events),
  };
  return Object.entries(lists)
    .flatMap(([title, names]) => (names.length === 0 ? [] : `${title}: ${names.join(', ')}`))
    .concat(exploredLines(explored));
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
export function describeInjected({ faults, events, calls }: Coverage): string {
  const hasApps = events.some(({ kind }) => kind === 'appCalled');
  const injected = faults.filter(({ runs }) => runs > 0);
  if (injected.length === 0) {
    const fix = hasApps
      ? 'a program without mustFinish must make calls before any program with it starts'
      : calls !== undefined && faults.length === 0
        ? 'the programs must use the network or files inside withFaults, and the selected kinds must apply to them'
        : 'run more seeds, or choose faults with --fault-kinds or under `faults` in a test';
    return `The search is undecided, because it injected no fault; ${fix}.`;
  }
  const inCluster = listKinds(namesOf(injected.filter(({ kind }) => !(kind in APP_KINDS))));
  if (!hasApps) return `Faults: ${inCluster}.`;
  const inApps = listKinds(namesOf(injected.filter(({ kind }) => kind in APP_KINDS)));
  return `Faults in apps: ${inApps}. Faults in the cluster: ${inCluster}.`;
}

function listKinds(kinds: readonly FaultKindName[]): string {
  return kinds.join(', ') || 'none';
}
