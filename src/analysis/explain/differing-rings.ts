/** Explains a write and a later read whose coordinators chose replicas from different rings. */

import type { RingChangedEvent } from '../../history/event';
import type { EventView } from '../../node/events';
import type { Mark, Part, Context } from './explained';
import { listed } from './listed';
import type { Attempt } from './operation-story';
import { RingsOfNodes } from './rings-of-nodes';
import { eventTimeOf, timeOf } from './times';

/** An operation name, such as `read`, and one of its attempts. */
export type Asked = readonly [operation: string, attempt: Attempt];

export class DifferingRings {
  private readonly rings = new RingsOfNodes();

  on(event: EventView): void {
    this.rings.on(event);
  }

  /**
   * The section is empty if both used the same replicas, or if sloppy quorums can explain the
   * difference.
   */
  part(asked: readonly Asked[], context: Context): Part {
    const lines = areOfOtherRings(asked, context)
      ? asked.map(([operation, attempt]) => this.askedInWords(operation, attempt, context))
      : [];
    return { title: 'The coordinators used different rings:', lines };
  }

  /** Marks when each coordinator switched to the ring that it used. */
  marks(asked: readonly Asked[], context: Context): Mark[] {
    if (!areOfOtherRings(asked, context)) return [];
    return asked.flatMap(([, attempt]): Mark[] => {
      const change = this.changeBefore(attempt);
      if (change === undefined) return [];
      const { time, node, epoch } = change;
      return [{ time, node, text: `ring ${epoch}`, weight: 3 }];
    });
  }

  private askedInWords(operation: string, attempt: Attempt, { scenario }: Context): string {
    const { coordinator, time } = attempt;
    const asked = `${coordinator} sent the ${operation} to ${listed(askedIn(attempt))} at ${timeOf(time, scenario)}`;
    if (scenario.cluster.ring.policy === 'auto')
      return `${asked}, using the ring derived from its own membership view.`;
    const change = this.changeBefore(attempt);
    if (change === undefined) return `${asked}, using the initial ring.`;
    const adopted = `which it adopted at ${eventTimeOf(change, scenario)}`;
    return `${asked}, using ring epoch ${change.epoch}, ${adopted}. That ring has ${ownersInWords(change)}.`;
  }

  /** Returns undefined if the coordinator used the initial ring or one derived from its view. */
  private changeBefore({ coordinator, id }: Attempt): RingChangedEvent | undefined {
    return this.rings.before(coordinator, id);
  }
}

function areOfOtherRings(asked: readonly Asked[], { scenario }: Context): boolean {
  if (scenario.cluster.store?.quorum === 'sloppy') return false;
  return new Set(asked.map(([, attempt]) => askedIn(attempt).sort().join())).size > 1;
}

function askedIn({ parts }: Attempt): string[] {
  return parts.map(({ request: { to } }) => to);
}

function ownersInWords({ added, taken, moving }: RingChangedEvent): string {
  const more = added.length === 0 ? '' : ` plus ${listed(added)}`;
  const less = taken.length === 0 ? '' : ` minus ${listed(taken)}`;
  const [first] = moving;
  const under = first === undefined ? '' : `; ${first} is being added or removed`;
  return `the initial owners${less}${more}${under}`;
}
