/** Explains a write and a later read whose coordinators chose replicas from different rings. */

import type { RingChangedEvent } from '../../history/event';
import { nodeName } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { Section, ExplainContext } from '../model/types';
import { describeMove } from '../../analysis/summary/describe-ring-change';
import { joinWithAnd } from '../../common/join-with-and';
import type { Attempt } from '../operations/operation-trace';
import { RingHistory } from '../operations/ring-history';
import { lifecycleOf } from '../evidence/node-state';
import { eventTimeOf, timeOf } from '../format/times';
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
    const lines = this.usedDifferentRings(asked, context)
      ? asked.map(([operation, attempt]) => this.describeRingUsed(operation, attempt, context))
      : [];
    return { title: 'The coordinators contacted different replicas', lines };
  }

  /** Says how the two rings differ, if they do. */
  summary(asked: readonly NamedAttempt[], context: ExplainContext): string[] {
    if (!this.usedDifferentRings(asked, context)) return [];
    if (context.scenario.cluster.ring.policy === 'auto') return this.describeViews(asked, context);
    const uses = asked.map(([operation, { coordinator, id }]) => {
      return `the ${operation} used ring epoch ${this.rings.epochBefore(coordinator, id)}`;
    });
    return [`The replicas had changed: ${uses.join(', and ')}.`];
  }

  /**
   * Names the setting of ring changes that allowed a read to miss a write.
   * @param write undefined for a preload, which uses the initial ring
   * @param neverHad the replicas that answered the read, and had never had the write
   */
  describeSettings(
    key: string,
    write: Attempt | undefined,
    read: Attempt,
    neverHad: readonly string[],
    { scenario, trace }: ExplainContext,
  ): string[] {
    const { ring, store } = scenario.cluster;
    if (ring.policy === 'auto') return [];
    const { rings } = this;
    const epochOf = ({ coordinator, id }: Attempt) => rings.epochBefore(coordinator, id);
    const epoch = write ? epochOf(write) : 1;
    const old = trace.ring.versionAt(epoch).current.preferenceList(key, store!.replicas);
    const earlier = [
      ...old.map(({ address }) => nodeName(address)),
      ...(write ? replicasOf(write) : []),
    ];
    const others = neverHad.filter((node) => !earlier.includes(node));
    const isOutdated = (attempt: Attempt | undefined) =>
      attempt?.exchanges.some(({ request: { to, fate, fateId } }) => {
        return fate === 'arrived' && rings.epochBefore(to, fateId) > epochOf(attempt);
      });
    if (others.length === 0) return [];
    const isNew = epochOf(read) >= epoch;
    const became = `A ring change had moved the key to ${joinWithAnd(others)}.`;
    if (isNew && store!.rebalance === false)
      return [`${became} With \`replication.rebalance: false\`, no data follows it.`];
    if (isNew && ring.pending === 'none')
      return [
        `${became} With \`ring.pending: none\`, a new replica serves reads before it has received its keys.`,
      ];
    if (!ring.epochCheck && (isOutdated(write) === true || isOutdated(read) === true))
      return ['With `ring.epochCheck: off`, replicas serve a coordinator whose ring is outdated.'];
    if (!isNew || ring.streamFrom !== 'any') return [];
    return [
      `${became} With \`ring.streamFrom: any\`, a new replica may copy it from one that missed the write.`,
    ];
  }

  /** Names the removals and starts that gave the read other replicas than the write. */
  private describeViews(asked: readonly NamedAttempt[], context: ExplainContext): string[] {
    const [[, write], [, read]] = asked as [NamedAttempt, NamedAttempt];
    const onlyOf = (a: Attempt, b: Attempt) =>
      replicasOf(a).filter((n) => !replicasOf(b).includes(n));
    const removals = asked.flatMap(([operation, attempt]) => {
      const { coordinator, id } = attempt;
      const events = onlyOf(attempt === read ? write : read, attempt)
        .flatMap((member) => this.rings.removalBefore(coordinator, member, id) ?? [])
        .sort((a, b) => a.id - b.id);
      if (events.length === 0) return [];
      const members = joinWithAnd(events.map(({ member }) => member));
      return `The ${operation} skipped ${members}, which ${coordinator} had removed from its view ${events.length > 1 ? 'by' : 'at'} ${eventTimeOf(events.at(-1)!, context)}.`;
    });
    const started = onlyOf(read, write).filter(
      (n) => (lifecycleOf(n, context)[0]?.id ?? 0) > write.id,
    );
    if (started.length > 0) removals.push(`${joinWithAnd(started)} had joined since the write.`);
    if (removals.length > 0) return removals;
    return ['Each coordinator derived the replicas from its own membership view.'];
  }

  /** Returns diagram entries that show when each coordinator switched to the ring that it used. */
  marks(asked: readonly NamedAttempt[], context: ExplainContext): DiagramMark[] {
    if (!this.usedDifferentRings(asked, context)) return [];
    return asked.flatMap(([, attempt]): DiagramMark[] => {
      const change = this.rings.before(attempt.coordinator, attempt.id);
      if (change === undefined) return [];
      const { time, node, epoch } = change;
      return [{ time, node, text: `ring ${epoch}`, weight: 3 }];
    });
  }

  private usedDifferentRings(
    asked: readonly NamedAttempt[],
    { scenario }: ExplainContext,
  ): boolean {
    const { store, ring } = scenario.cluster;
    if (store?.quorum === 'sloppy') return false;
    const differIn = (part: (attempt: Attempt) => unknown) =>
      new Set(asked.map(([, attempt]) => part(attempt))).size > 1;
    if (!differIn((attempt) => replicasOf(attempt).sort().join())) return false;
    // Under the same ring, a read may contact fewer replicas than a write.
    return (
      ring.policy === 'auto' ||
      differIn(({ coordinator, id }) => this.rings.epochBefore(coordinator, id))
    );
  }

  private describeRingUsed(
    operation: string,
    attempt: Attempt,
    { scenario }: ExplainContext,
  ): string {
    const { coordinator, time } = attempt;
    const asked = `${coordinator} sent the ${operation} to ${joinWithAnd(replicasOf(attempt))} at ${timeOf(time, scenario)}`;
    if (scenario.cluster.ring.policy === 'auto')
      return `${asked}, using the ring derived from its own membership view.`;
    const change = this.rings.before(coordinator, attempt.id);
    if (change === undefined) return `${asked}, using the initial ring.`;
    const adopted = `which it adopted at ${eventTimeOf(change, scenario)}`;
    return `${asked}, using ring epoch ${change.epoch}, ${adopted}. That ring has ${describeOwners(change, scenario)}.`;
  }
}

export function replicasOf({ exchanges }: Attempt): string[] {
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
