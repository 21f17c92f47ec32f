/** Tracks which nodes are up and what each node's membership view contains. */

import { EVIDENCE_MAX } from '../../../history/verdict';
import { isClient } from '../../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import { InitialViews } from './initial-views';

/** The state of a node since its most recent start. */
export interface NodeBoot {
  readonly startedAt: number;
  /** The tick at which the node went down; undefined while it is up. */
  failedAt: number | undefined;
  /** The tick at which the node last resumed: 0 if it has not been paused, Infinity while it is. */
  resumedAt: number;
  /** ID of the node's latest start or failure event. */
  changedBy: number;
  /** Maps each member of the view to the tick at which it was added. */
  readonly view: Map<number, number>;
}

/** The removal of a live node from an observer's view. */
export interface FalseRemoval {
  readonly event: number;
  readonly time: number;
  readonly observer: number;
  readonly member: number;
}

/** The number of times that a live node was removed, and the first few removals as evidence. */
export interface FalseRemovalTally {
  count: number;
  readonly earliest: FalseRemoval[];
}

/** Describes the observer that took longest to remove a failed node from its view. */
export interface SlowestRemoval {
  /** ID of the removal event, or of an earlier restart of the failed node or pause of the observer. */
  readonly event: number;
  readonly observer: number;
  readonly failedAt: number;
  readonly ticks: number;
}

/** Maximum number of false removals kept. The rest are only counted. */
const FALSE_REMOVALS_MAX = 1000;

export class ViewTracker implements EventSink {
  readonly kinds = [
    'started',
    'crashed',
    'stopped',
    'paused',
    'resumed',
    'changed',
    'knewAll',
    'joined',
    'returned',
    'removed',
    'left',
  ] as const;
  /** Every node that ever started. */
  readonly boots = new Map<number, NodeBoot>();
  readonly falseRemovals: FalseRemoval[] = [];
  falseRemovalCount = 0;
  /** Whether any node has crashed or stopped. */
  hasFailed = false;
  /** Whether any node has had another node in its view. */
  hasSeenPeer = false;
  /** For each failed node, the longest time that a live observer kept it in view. */
  readonly slowestRemovals = new Map<number, SlowestRemoval>();
  /** The tick of the latest start, failure, pause, resume, false removal or other fault. */
  lastChange = 0;
  private readonly talliesByMember = new Map<number, FalseRemovalTally>();
  private readonly first = new InitialViews();

  on(event: ViewFor<ViewTracker>): void {
    const { kind, node, time, id } = event;
    if (kind === 'paused' || kind === 'resumed' || kind === 'changed') {
      this.lastChange = time;
      if (kind !== 'changed' && !isClient(node)) this.onPauseOrResume(event);
      return;
    }
    if (kind === 'started') {
      for (const observer of this.up()) this.recordRemovalTime(event, observer, node);
      const view = new Map<number, number>();
      this.boots.set(node, {
        startedAt: time,
        failedAt: undefined,
        resumedAt: 0,
        changedBy: id,
        view,
      });
      this.lastChange = time;
      return;
    }
    const boot = this.boots.get(node)!;
    if (kind === 'crashed' || kind === 'stopped') {
      this.hasFailed = true;
      boot.failedAt = time;
      boot.changedBy = id;
      this.lastChange = time;
      return;
    }
    if (kind === 'knewAll') {
      this.onKnewAll(node, boot, time);
      return;
    }
    const { member } = event.data;
    if (kind === 'removed' || kind === 'left') {
      if (kind === 'removed' && this.knowsCurrentBoot(boot, member))
        this.addFalseRemoval(event, member);
      this.recordRemovalTime(event, node, member);
      boot.view.delete(member);
    } else {
      this.hasSeenPeer ||= member !== node;
      boot.view.set(member, time);
    }
  }

  /** The live nodes, in ascending order. */
  up(): number[] {
    const all = [...this.boots].filter(([, { failedAt }]) => failedAt === undefined);
    return all.map(([node]) => node).sort((a, b) => a - b);
  }

  /**
   * Returns the ID of the event since which `member` has been missing from the observer's view.
   * This is the member's removal or the last start of either node, whichever came last.
   */
  missingSince(observer: number, member: number): number {
    const removal = this.falseRemovals.findLast((one) => {
      return one.observer === observer && one.member === member;
    });
    const starts = [observer, member].map((node) => this.boots.get(node)!.changedBy);
    return Math.max(removal?.event ?? 0, ...starts);
  }

  /** Tallies the false removals of all members other than `except`. */
  tallyFalseRemovals(except: readonly number[]): FalseRemovalTally {
    const tallies = [...this.talliesByMember].flatMap(([member, tally]) =>
      except.includes(member) ? [] : tally,
    );
    const removals = tallies.flatMap(({ earliest }) => earliest).sort((a, b) => a.event - b.event);
    return {
      count: tallies.reduce((sum, { count }) => sum + count, 0),
      earliest: removals.slice(0, EVIDENCE_MAX),
    };
  }

  /** A paused node cannot detect failures, so its time to remove a member restarts on resume. */
  private onPauseOrResume(event: EventView): void {
    const boot = this.boots.get(event.node)!;
    if (event.kind === 'paused')
      for (const member of boot.view.keys()) this.recordRemovalTime(event, event.node, member);
    boot.resumedAt = event.kind === 'paused' ? Infinity : event.time;
  }

  private onKnewAll(node: number, { view }: NodeBoot, time: number): void {
    for (const other of this.first.add(node)) {
      this.hasSeenPeer = true;
      view.set(other, time);
      this.boots.get(other)!.view.set(node, time);
    }
    view.set(node, time);
  }

  /**
   * Whether the member is up and the observer added it to its view after the member's latest start.
   */
  private knowsCurrentBoot({ view }: NodeBoot, member: number): boolean {
    const boot = this.boots.get(member);
    if (boot === undefined || boot.failedAt !== undefined) return false;
    return (view.get(member) ?? -1) >= boot.startedAt;
  }

  /** Records how long the observer kept a failed member in its view. */
  private recordRemovalTime({ id, time }: EventView, observer: number, member: number): void {
    const failedAt = this.boots.get(member)?.failedAt;
    const { view, resumedAt } = this.boots.get(observer)!;
    if (failedAt === undefined || !view.has(member)) return;
    const ticks = Math.max(0, time - Math.max(failedAt, resumedAt));
    const slowest = this.slowestRemovals.get(member);
    if (slowest !== undefined && slowest.ticks >= ticks) return;
    this.slowestRemovals.set(member, { event: id, observer, failedAt, ticks });
  }

  private addFalseRemoval({ id, time, node }: EventView, member: number): void {
    this.falseRemovalCount++;
    this.lastChange = time;
    const removal = { event: id, time, observer: node, member };
    if (this.falseRemovals.length < FALSE_REMOVALS_MAX) this.falseRemovals.push(removal);
    const tally = this.talliesByMember.get(member) ?? { count: 0, earliest: [] };
    this.talliesByMember.set(member, tally);
    tally.count++;
    if (tally.earliest.length < EVIDENCE_MAX) tally.earliest.push(removal);
  }
}
