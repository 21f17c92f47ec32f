/** Chooses where the viewer opens a run in which nothing failed. */

import type { EventColumns } from './event-columns';

const OPERATION_ENDS = ['answered', 'completed'];
/** Kinds of event in order of interest. */
const INTERESTING = [
  OPERATION_ENDS,
  ['storeEvent'],
  ['removed', 'left'],
  ['suspected'],
  ['joined'],
];

/**
 * Returns the index of the first interesting event after the first fault or, failing that, of the
 * last one in the run. Returns undefined if the run has none.
 */
export function findOpeningEvent(
  { at, kind, kinds }: EventColumns,
  faultAt = Infinity,
): number | undefined {
  const tests = INTERESTING.map((names) => (code: number) => names.includes(kinds[code]!));
  const afterFault = tests.map((test) =>
    kind.findIndex((code, i) => at[i]! >= faultAt && test(code)),
  );
  const last = tests.map((test) => kind.findLastIndex(test));
  // An operation before the fault is still more telling than a membership change after it.
  return [afterFault[0], last[0], ...afterFault, ...last].find((index) => index! >= 0);
}
