/** Describes what a search with generated faults did not test. */

import type { Coverage, KindCount } from '../../../search/coverage';
import { FAULT_KIND_NAMES } from '../../../search/generate/fault-schedule';

export function coverageLines({ faults, events }: Coverage): string[] {
  if (events.length === 0) return [];
  const unreached = (counts: readonly KindCount[]) =>
    counts.filter(({ runs }) => runs === 0).map(({ kind }) => kind);
  const excluded = FAULT_KIND_NAMES.filter((name) => !faults.some(({ kind }) => kind === name));
  const lists = {
    'Faults that the scenario ruled out in every run': excluded,
    'Faults that never took effect': unreached(faults),
    'Events that never occurred': unreached(events),
  };
  return Object.entries(lists).flatMap(([title, names]) =>
    names.length === 0 ? [] : `${title}: ${names.join(', ')}`,
  );
}
