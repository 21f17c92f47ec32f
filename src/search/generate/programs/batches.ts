/** Divides cases among the first seeds of a search, so that each is tried once. */

import { groupsOf } from '../../../common/group-by';
import type { Case } from './cases';
import type { ProgramProbe } from './probe';

/** Cases share a run only if there are many, or if runs are costly, because one can mask another. */
const BATCHES = { least: 16, most: 30, events: 30_000, casesMax: 3 };

/**
 * The cases of a batch have the same provocation, and the same kind, because a crash would discard
 * a delayed message. Consecutive batches differ as much as they can.
 */
export function batchesOf(cases: readonly Case[], { events }: ProgramProbe): Case[][] {
  const wanted = Math.max(BATCHES.least, Math.min(BATCHES.most, BATCHES.events / events));
  const size = Math.min(Math.max(1, cases.length / wanted), BATCHES.casesMax);
  const divide = (same: readonly Case[]) => {
    const mixed = interleave(groupsOf(same, ({ title }) => title));
    // A lasting fault hides whatever else its run has.
    const count = Math.ceil(mixed.length / (isLasting(same[0]!) ? 1 : size));
    return groupsOf(mixed, (_, i) => i % count);
  };
  const ofProvocations = groupsOf(cases, ({ provocation }) => provocation);
  return interleave(
    ofProvocations.map((own) =>
      interleave(groupsOf(own, (each) => `${each.name} ${isLasting(each)}`).map(divide)),
    ),
  );
}

const isLasting = ({ step }: Case) => step.lastsTicks !== undefined;

/** Takes the first item of each list, then the second of each, and so on. */
export function interleave<T>(lists: readonly (readonly T[])[]): T[] {
  const indexed = lists.flatMap((list) => [...list.entries()]);
  return indexed.sort(([a], [b]) => a - b).map(([, item]) => item);
}
