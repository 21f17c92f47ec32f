/**
 * Computes the quorum that an attempt needed, allowing for pending replicas during a ring change.
 */

import { joinWithAnd } from '../../common/join-with-and';
import type { ExplainContext } from '../model/types';
import type { Attempt, OperationTrace } from './operation-trace';
import type { PendingReplica } from './ring-history';

export interface RequiredQuorum {
  readonly count: number;
  /** A remark explaining why `count` exceeds R or W; empty if it does not. */
  readonly remark: string;
  /**
   * Each pending replica, paired with the replica that it replaces. A pair counts as one reply
   * toward the quorum, and only if both nodes reply.
   */
  readonly slots: readonly PendingReplica[];
}

export function requiredQuorumOf(
  { quorum, coordinator, id }: Attempt,
  { of, rings }: OperationTrace,
  context: ExplainContext,
): RequiredQuorum {
  const { store, ring } = context.scenario.cluster;
  const { readQuorum = 0, writeQuorum = 0 } = store ?? {};
  const own = quorum ?? (of.operation === 'read' ? readQuorum : writeQuorum);
  const pending = rings.pendingAt(coordinator, id, of.key, context);
  if (ring.pending === 'slot') return { count: own, remark: '', slots: pending };
  if (ring.pending === 'none' || pending.length === 0) return { count: own, remark: '', slots: [] };
  const pendingNames = joinWithAnd(pending.map((each) => each.pending));
  const remark = ` (${own}, plus 1 for each pending replica: ${pendingNames})`;
  return { count: own + pending.length, remark, slots: [] };
}

/**
 * Describes the replies that did not count toward the quorum, because a pending replica and the
 * replica that it replaces must both reply and only one did.
 */
export function describeUnpairedReplies(
  { slots }: RequiredQuorum,
  answered: readonly string[],
): string {
  const unpaired = slots.flatMap(({ pending, replaced }) => {
    if (answered.includes(pending) === answered.includes(replaced)) return [];
    return answered.includes(replaced)
      ? [`${replaced} counts only together with ${pending}, its pending replacement`]
      : [`${pending} counts only together with ${replaced}, which it is replacing`];
  });
  return unpaired.length === 0 ? '' : `, of which ${joinWithAnd(unpaired)}`;
}
