/** Divides cases among the first seeds of a search, so that each is tried once. */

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
    const mixed = interleave(groups(same, ({ title }) => title));
    // A lasting fault hides whatever else its run has.
    const count = Math.ceil(mixed.length / (isLasting(same[0]!) ? 1 : size));
    return groups(mixed, (_, i) => i % count);
  };
  const ofProvocations = groups(cases, ({ provocation }) => provocation);
  return interleave(
    ofProvocations.map((own) =>
      interleave(groups(own, (each) => `${each.name} ${isLasting(each)}`).map(divide)),
    ),
  );
}

const isLasting = ({ step }: Case) => step.lastsTicks !== undefined;

function groups<T>(items: readonly T[], keyOf: (item: T, index: number) => unknown): T[][] {
  const byKey = new Map<unknown, T[]>();
  for (const [index, item] of items.entries()) {
    const key = keyOf(item, index);
    if (!byKey.has(key)) byKey.set(key, []);
    byKey.get(key)!.push(item);
  }
  return [...byKey.values()];
}

/** Takes the first item of each list, then the second of each, and so on. */
export function interleave<T>(lists: readonly (readonly T[])[]): T[] {
  const indexed = lists.flatMap((list) => [...list.entries()]);
  return indexed.sort(([a], [b]) => a - b).map(([, item]) => item);
}
