/** Decides which rows matter most. */

/**
 * A row's distance is the weight of its group times its place in that group, counted from the failure.
 * So a short table has the latest rows of every group, and more of the lighter groups.
 */
const WEIGHTS = {
  cited: 0,
  /** A step of a cited operation. */
  step: 0.5,
  /** A reply to the read whose repair has brought an earlier write back. */
  reply: 0.25,
  /** A node has come back with something other than it had. */
  recovery: 0.5,
  change: 1,
  outage: 1,
  operation: 1.5,
  fault: 1.5,
  placement: 2,
  timer: 2,
  lost: 2.5,
  message: 2.5,
  read: 4,
  /** What happened far from the nodes or the operations that the failure names. */
  remote: 8,
};
export type Group = keyof typeof WEIGHTS;

/** Each row costs the stacks of its handler. */
const ROWS_MAX = 120;

/** Returns the nearest rows with their distances, oldest first. */
export function selectRows<Draft>(
  drafts: readonly Draft[],
  groupOf: (draft: Draft) => Group,
): Map<Draft, number> {
  const places = new Map<Group, number>();
  const ranked = drafts.toReversed().map((draft) => {
    const group = groupOf(draft);
    places.set(group, (places.get(group) ?? 0) + 1);
    return [draft, WEIGHTS[group] * places.get(group)!] as const;
  });
  const kept = new Set(ranked.toSorted(([, a], [, b]) => a - b).slice(0, ROWS_MAX));
  return new Map(ranked.filter((each) => kept.has(each)).reverse());
}
