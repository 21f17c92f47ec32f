/** How many answers an attempt needed and which of them counted, while a range of the ring moved or not. */

import type { Scenario } from '../../scenario/scenario';
import { listed } from './listed';
import type { Attempt, OperationStory } from './operation-story';
import type { Pending } from './rings-of-nodes';

export interface NeededQuorum {
  readonly count: number;
  /** Why that is more than R or W; empty where it is not. */
  readonly more: string;
  /** Pairs of replicas of which both have to answer to count as one. */
  readonly slots: readonly Pending[];
}

export function neededBy(
  { quorum, coordinator, id }: Attempt,
  { of, rings }: OperationStory,
  scenario: Scenario,
): NeededQuorum {
  const { store, ring } = scenario.cluster;
  const { readQuorum = 0, writeQuorum = 0 } = store ?? {};
  const own = quorum ?? (of.operation === 'read' ? readQuorum : writeQuorum);
  const pending = rings.pendingAt(coordinator, id, of.key, scenario);
  if (ring.pending === 'slot') return { count: own, more: '', slots: pending };
  if (ring.pending === 'none' || pending.length === 0) return { count: own, more: '', slots: [] };
  const coming = listed(pending.map((each) => each.pending));
  const more = ` (${own}, plus 1 for each pending replica: ${coming})`;
  return { count: own + pending.length, more, slots: [] };
}

/** Whose answers count for nothing until another has come: `, of which n1 counts ...`. */
export function halvesInWords({ slots }: NeededQuorum, answered: readonly string[]): string {
  const halves = slots.flatMap(({ pending, replaced }) => {
    if (answered.includes(pending) === answered.includes(replaced)) return [];
    return answered.includes(replaced)
      ? [`${replaced} counts only together with ${pending}, its pending replacement`]
      : [`${pending} counts only together with ${replaced}, which it is replacing`];
  });
  return halves.length === 0 ? '' : `, of which ${listed(halves)}`;
}
