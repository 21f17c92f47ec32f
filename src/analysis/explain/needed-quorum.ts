/**
 * Computes the quorum that an attempt needed, allowing for pending replicas during a ring change.
 */

import type { Scenario } from '../../scenario/scenario';
import { listed } from './listed';
import type { Attempt, OperationStory } from './operation-story';
import type { Pending } from './rings-of-nodes';

export interface NeededQuorum {
  readonly count: number;
  /** A remark explaining why `count` exceeds R or W; empty if it does not. */
  readonly more: string;
  /**
   * Pairs of a pending replica and the replica it replaces. Both must reply to count as one vote.
   */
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

/** Describes replies that did not count because the other replica of their pair had not replied. */
export function halvesInWords({ slots }: NeededQuorum, answered: readonly string[]): string {
  const halves = slots.flatMap(({ pending, replaced }) => {
    if (answered.includes(pending) === answered.includes(replaced)) return [];
    return answered.includes(replaced)
      ? [`${replaced} counts only together with ${pending}, its pending replacement`]
      : [`${pending} counts only together with ${replaced}, which it is replacing`];
  });
  return halves.length === 0 ? '' : `, of which ${listed(halves)}`;
}
