/** Describes what a search with generated faults did and did not test. */

import type { Coverage, KindCount } from '../../../search/coverage';
import { FAULT_KINDS, type FaultKindName } from '../../../common/fault-kinds';
import { GENERATED_KINDS } from '../../../search/generate/fault-schedule';

export function coverageLines({ faults, events }: Coverage): string[] {
  if (events.length === 0) return [];
  const unreached = (counts: readonly KindCount[]) =>
    counts.filter(({ runs }) => runs === 0).map(({ kind }) => kind);
  const possible = namesOf(faults);
  const excluded = FAULT_KINDS.filter((name) => !possible.includes(name));
  const lists = {
    'Faults ruled out by the scenario, `tolerates` or --fault-kinds': excluded,
    'Faults that never took effect': unreached(faults),
    'Events that never occurred': unreached(events),
  };
  return Object.entries(lists).flatMap(([title, names]) =>
    names.length === 0 ? [] : `${title}: ${names.join(', ')}`,
  );
}

/** Returns the kinds that took effect in some run, or undefined if the search did not record that. */
export function injectedKinds({ faults, events }: Coverage): FaultKindName[] | undefined {
  return events.length === 0 ? undefined : namesOf(faults.filter(({ runs }) => runs > 0));
}

/** Returns the names by which users select some generated faults. */
function namesOf(faults: readonly KindCount[]): FaultKindName[] {
  const needed = faults.flatMap(({ kind }) => GENERATED_KINDS[kind]?.needs ?? []);
  return FAULT_KINDS.filter((name) => needed.includes(name));
}

/** Names the injected kinds or, if that is shorter, the others. */
export function describeInjected(kinds: readonly FaultKindName[]): string {
  if (kinds.length === 0)
    return 'The search is undecided, because it injected no fault; choose some with --fault-kinds.';
  const others = FAULT_KINDS.filter((name) => !kinds.includes(name));
  if (others.length === 0) return 'Faults: all kinds.';
  return `Faults: ${others.length < kinds.length / 2 ? `all but ${others.join(', ')}` : kinds.join(', ')}.`;
}
