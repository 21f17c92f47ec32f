/** Tracks the removals from membership views: which were false, and how long the others took. */

import { EVIDENCE_MAX } from '../../../history/verdict';
import type { EventView, ViewFor } from '../../../host/base/events';
import { RestartRaces } from '../../state/restart-races';
import { type NodeBoot, Views } from '../../state/views';
import { isBackup } from '../last-fault';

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
  /** ID of the removal event, or of an earlier restart of the failed node or failure of the observer. */
  readonly event: number;
  readonly observer: number;
  readonly failedAt: number;
  /** When the observer last added the node, and when it ceased to have it. */
  readonly addedAt: number;
  readonly endedAt: number;
  /** Excludes the time for which the observer was paused. */
  readonly ticks: number;
}

/** Maximum number of false removals kept. The rest are only counted. */
const FALSE_REMOVALS_MAX = 1000;

export class ViewTracker extends Views {
  readonly falseRemovals: FalseRemoval[] = [];
  falseRemovalCount = 0;
  /** Removals of live nodes that are not false, by reason. */
  readonly excusedRemovals = { afterRestart: 0, onLeave: 0 };
  /** How often an observer removed a failed node, had removed it already, or outlasted its outage. */
  failuresResolved = 0;
  /** The wait for each removal that the observer's failure ended. */
  readonly cutShortTicks: number[] = [];
  /** The time of each removal during which the observer was paused, without and with the pauses. */
  readonly pausedRemovals: (readonly [number, number])[] = [];
  /** For each failed node, the longest time that a live observer kept it in view. */
  readonly slowestRemovals = new Map<number, SlowestRemoval>();
  /** The tick of the latest start, failure, pause, resume, false removal or other fault. */
  lastChange = 0;
  private readonly talliesByMember = new Map<number, FalseRemovalTally>();
  private readonly races: RestartRaces;

  /**
   * @param lateTicks how long after a restart a removal may still concern the earlier boot
   * @param isRecorded a real node is still up when it announces its leave, but a simulated one is not
   */
  constructor(
    private readonly lateTicks = Infinity,
    private readonly isRecorded = false,
  ) {
    super();
    this.races = new RestartRaces(lateTicks);
  }

  override on(event: ViewFor<Views>): void {
    const { kind, node, time } = event;
    if (kind === 'removed' || kind === 'left') {
      this.checkAccuracy(event, this.boots.get(node)!, event.data.member);
      this.recordRemovalTime(event, node, event.data.member);
    } else if (kind !== 'joined' && kind !== 'returned' && kind !== 'knewAll' && !isBackup(event))
      this.lastChange = time;
    if (kind === 'started')
      for (const observer of this.up()) this.recordRemovalTime(event, observer, node);
    super.on(event);
    if (kind !== 'changed' && kind !== 'paused' && kind !== 'resumed') this.races.on(event);
    if (kind === 'crashed' || kind === 'stopped') this.onFailure(event);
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

  private onFailure(event: EventView): void {
    const { node } = event;
    for (const member of this.boots.get(node)!.view.keys())
      if (member !== node) this.recordRemovalTime(event, node, member);
    for (const { failedAt, removed, view } of this.boots.values())
      if (failedAt === undefined && removed.has(node) && !view.has(node)) this.failuresResolved++;
  }

  /** Counts the removal of a live member as false or as excused. */
  private checkAccuracy(event: EventView, { view }: NodeBoot, member: number): void {
    const boot = this.boots.get(member);
    const addedAt = view.get(member);
    if (boot === undefined || boot.failedAt !== undefined || addedAt === undefined) return;
    const isSoon = boot.isRestart && event.time - boot.startedAt <= this.lateTicks;
    const isUnaware = addedAt < boot.startedAt;
    if (isSoon && isUnaware && this.races.excuses(member, event.time))
      this.excusedRemovals.afterRestart++;
    else if (event.kind === 'left' && (isSoon || this.isRecorded)) this.excusedRemovals.onLeave++;
    else this.addFalseRemoval(event, member);
  }

  /** Records how long the observer kept a failed member in its view. */
  private recordRemovalTime({ kind, id, time }: EventView, observer: number, member: number): void {
    const failedAt = this.boots.get(member)?.failedAt;
    const addedAt = this.boots.get(observer)!.view.get(member);
    if (failedAt === undefined || addedAt === undefined) return;
    const ticks = this.runningTicks(observer, failedAt, time);
    if (kind !== 'crashed' && kind !== 'stopped') {
      this.failuresResolved++;
      if (ticks < time - failedAt) this.pausedRemovals.push([ticks, time - failedAt]);
    } else this.cutShortTicks.push(ticks);
    const slowest = this.slowestRemovals.get(member);
    if (slowest !== undefined && slowest.ticks >= ticks) return;
    const times = { failedAt, addedAt, endedAt: time, ticks };
    this.slowestRemovals.set(member, { event: id, observer, ...times });
  }

  private addFalseRemoval({ id, time, node }: EventView, member: number): void {
    this.falseRemovalCount++;
    this.lastChange = time;
    const removal = { event: id, time, observer: node, member };
    if (this.falseRemovals.length < FALSE_REMOVALS_MAX) this.falseRemovals.push(removal);
    const tally = this.talliesByMember.getOrInsertComputed(member, () => ({
      count: 0,
      earliest: [],
    }));
    tally.count++;
    if (tally.earliest.length < EVIDENCE_MAX) tally.earliest.push(removal);
  }
}
