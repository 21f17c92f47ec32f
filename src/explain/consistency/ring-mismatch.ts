/** Explains a write and a later read whose coordinators chose replicas from different rings. */

import type { RingChangedEvent } from '../../history/event';
import type { EventView } from '../../host/base/events';
import type { Section, ExplainContext } from '../types';
import { describeMove } from '../../analysis/summary/describe-ring-change';
import { joinWithAnd } from '../../common/join-with-and';
import type { Attempt } from '../operations/operation-trace';
import { RingHistory } from '../operations/ring-history';
import { eventTimeOf, timeOf } from '../times';
import type { DiagramMark } from '../diagram/model';

/** An operation name, such as `read`, and one of its attempts. */
export type NamedAttempt = readonly [operation: string, attempt: Attempt];

export class RingMismatch {
  private readonly rings = new RingHistory();

  on(event: EventView): void {
    this.rings.on(event);
  }

  /**
   * Builds the report section that shows which ring each coordinator used. The section is empty if
   * the write and the read went to the same replicas, or if the cluster uses sloppy quorums.
   */
  section(asked: readonly NamedAttempt[], context: ExplainContext): Section {
    const lines = usedDifferentRings(asked, context)
      ? asked.map(([operation, attempt]) => this.describeRingUsed(operation, attempt, context))
      : [];
    return { title: 'The coordinators contacted different replicas', lines };
  }

  /** Returns a sentence that names the two rings, if they differ. */
  summary(asked: readonly NamedAttempt[], context: ExplainContext): string[] {
    if (!usedDifferentRings(asked, context)) return [];
    if (context.scenario.cluster.ring.policy === 'auto')
      return ['Each coordinator derived the replicas from its own membership view.'];
    const uses = asked.map(([operation, attempt]) => {
      return `the ${operation} used ring epoch ${this.changeBefore(attempt)?.epoch ?? 1}`;
    });
    return [`The replicas had changed: ${uses.join(', and ')}.`];
  }

  /** Returns diagram entries that show when each coordinator switched to the ring that it used. */
  marks(asked: readonly NamedAttempt[], context: ExplainContext): DiagramMark[] {
    if (!usedDifferentRings(asked, context)) return [];
    return asked.flatMap(([, attempt]): DiagramMark[] => {
      const change = this.changeBefore(attempt);
      if (change === undefined) return [];
      const { time, node, epoch } = change;
      return [{ time, node, text: `ring ${epoch}`, weight: 3 }];
    });
  }

  private describeRingUsed(
    operation: string,
    attempt: Attempt,
    { scenario }: ExplainContext,
  ): string {
    const { coordinator, time } = attempt;
    const asked = `${coordinator} sent the ${operation} to ${joinWithAnd(contactedReplicas(attempt))} at ${timeOf(time, scenario)}`;
    if (scenario.cluster.ring.policy === 'auto')
      return `${asked}, using the ring derived from its own membership view.`;
    const change = this.changeBefore(attempt);
    if (change === undefined) return `${asked}, using the initial ring.`;
    const adopted = `which it adopted at ${eventTimeOf(change, scenario)}`;
    return `${asked}, using ring epoch ${change.epoch}, ${adopted}. That ring has ${describeOwners(change, scenario)}.`;
  }

  /**
   * Returns the last ring change that the coordinator adopted before the attempt. Returns undefined
   * if the coordinator still used the initial ring, or derives its ring from its membership view.
   */
  private changeBefore({ coordinator, id }: Attempt): RingChangedEvent | undefined {
    return this.rings.before(coordinator, id);
  }
}

function usedDifferentRings(asked: readonly NamedAttempt[], { scenario }: ExplainContext): boolean {
  if (scenario.cluster.store?.quorum === 'sloppy') return false;
  return new Set(asked.map(([, attempt]) => contactedReplicas(attempt).sort().join())).size > 1;
}

function contactedReplicas({ exchanges }: Attempt): string[] {
  return exchanges.map(({ request: { to } }) => to);
}

function describeOwners(change: RingChangedEvent, scenario: ExplainContext['scenario']): string {
  const { added, taken, moving } = change;
  const more = added.length === 0 ? '' : ` plus ${joinWithAnd(added)}`;
  const less = taken.length === 0 ? '' : ` minus ${joinWithAnd(taken)}`;
  const [first] = moving;
  const under = first === undefined ? '' : `, and is ${describeMove(first, change, scenario)}`;
  return `the initial owners${less}${more}${under}`;
}
