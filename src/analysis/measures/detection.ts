/**
 * Measures how quickly failures are detected and how often live nodes are mistaken for failed.
 *
 * The observers of a failure are the nodes that were up when it happened and have stayed up since.
 * None is awaited that never knew the failed node, or that had already detected its absence, unless
 * it later takes the node for alive. A removal without a prior suspicion also counts as a suspicion.
 * The first suspicion never follows the first removal, even if the observer that removes the node
 * had suspected it before the failure. An observer that had nothing to detect and then went down is
 * ignored, except by the matchers.
 */

import type { Address } from '../../host/base/address';
import type { EventSink, ViewFor } from '../../host/base/events';
import { type Detection, MemberStanding } from '../state/member-standing';
import { RestartRaces } from '../state/restart-races';
import { Hosts } from '../state/hosts';
import type { NodeSet } from '../state/node-set';
import { type DetectionTimes, DetectionProgress } from './detection-progress';

/** A node crash and the times at which other nodes detected it. */
export interface MeasuredFailure {
  /** The address of the node that crashed. */
  readonly node: Address;
  /** The tick of the crash. */
  readonly at: number;
  /** Number of nodes that were up at the time of the crash. */
  readonly observers: number;
  /** The tick at which the node restarted, which ends the measurement. */
  readonly returnedAt?: number;
  /** Set if the run ended before all had removed the node, and within the protocol's time for that. */
  readonly isUnfinished?: true;
  /** When other nodes suspected the crashed node. */
  readonly suspected: DetectionTimes;
  /** When other nodes removed the crashed node from their views. */
  readonly removed: DetectionTimes;
}

/** Whether any node removed the crashed node, or stayed up with it in its view. */
export function hasObservers({ removed }: MeasuredFailure): boolean {
  return removed.by + removed.missing > 0;
}

/** A failure whose detection is being measured. The result is frozen when the node restarts. */
class TrackedFailure {
  readonly suspicion: DetectionProgress;
  readonly removal: DetectionProgress;

  private readonly observers: number;
  private ended: MeasuredFailure | undefined;

  constructor(
    private readonly node: Address,
    private readonly at: number,
    up: NodeSet,
    standing: MemberStanding,
  ) {
    this.observers = up.size;
    const progressOf = (what: Detection) =>
      new DetectionProgress(at, up.copy(), (observer) =>
        standing.hasDetected(observer, node, what),
      );
    this.suspicion = progressOf('suspicion');
    this.removal = progressOf('removal');
  }

  end(returnedAt: number): void {
    this.ended = { ...this.measured(), returnedAt };
  }

  /** Stops waiting for an observer to detect this failure. */
  dropObserver(observer: Address, time: number): void {
    this.suspicion.dropObserver(observer, time);
    this.removal.dropObserver(observer, time);
  }

  measured(): MeasuredFailure {
    if (this.ended !== undefined) return this.ended;
    const { node, at, observers, suspicion, removal } = this;
    return { node, at, observers, suspected: suspicion.times(), removed: removal.times() };
  }
}

/**
 * Maximum number of failures tracked at once. Each takes two bits of memory per cluster node.
 * Further failures are only counted.
 */
const TRACKED_MAX = 1000;

export class DetectionTracker implements EventSink {
  readonly standing = new MemberStanding();
  readonly kinds = this.standing.kinds;
  /**
   * Number of suspicions of live nodes, excluding late suspicions of a node that crashed and has
   * since restarted.
   */
  falseSuspicions = 0;
  /** Number of those late suspicions. */
  lateSuspicions = 0;
  /**
   * Number of removals of live nodes, excluding late removals of a node that crashed and has since
   * restarted.
   */
  falseRemovals = 0;
  /** Number of those late removals. */
  lateRemovals = 0;
  /** Whether at least two nodes were ever up at the same time. */
  hadTwoLiveNodes = false;
  /** Number of crashes left untracked because the tracking limit was reached. */
  untracked = 0;
  readonly crashes: TrackedFailure[] = [];
  private readonly hosts = new Hosts();
  private readonly up = this.hosts.up;
  /** The failure of each node that is down. */
  private readonly latest = new Map<Address, TrackedFailure>();
  /** How many of the `crashes` preceded each node's latest start. */
  private readonly missed = new Map<Address, number>();
  /** Failures that some observers have not detected yet. */
  private readonly open = new Set<TrackedFailure>();
  private readonly races: RestartRaces;

  /**
   * @param lateTicks how long after a restart a detection may still concern the earlier boot
   * @param isRecorded a real node is still up when it announces its leave, but a simulated one is not
   */
  constructor(
    private readonly lateTicks = Infinity,
    private readonly trackedMax = TRACKED_MAX,
    private readonly isRecorded = false,
  ) {
    this.races = new RestartRaces(lateTicks);
  }

  on(event: ViewFor<DetectionTracker>): void {
    const { kind, node, time, data } = event;
    if (kind === 'started' || kind === 'crashed' || kind === 'stopped') this.hosts.on(event);
    if (kind === 'started') this.onStart(node, time);
    else if (kind === 'crashed' || kind === 'stopped') this.onEnd(node, time, kind === 'crashed');
    else if (kind === 'suspected' || kind === 'removed' || kind === 'left')
      this.onDetection(kind, node, data.member, time);
    else if (kind === 'joined' && this.standing.hasDetected(node, data.member, 'removal'))
      this.onAddedBack(node, data.member);
    this.standing.on(event);
    this.races.on(event);
  }

  /**
   * The tracked crashes, in chronological order.
   * @param lastDue the last tick of a crash that the nodes have had enough time to detect
   */
  failures(lastDue = Infinity): MeasuredFailure[] {
    return this.crashes.map((crash) => {
      const failure = crash.measured();
      const isOpen = failure.returnedAt === undefined && failure.removed.missing > 0;
      return isOpen && failure.at > lastDue ? { ...failure, isUnfinished: true } : failure;
    });
  }

  private onStart(node: Address, time: number): void {
    if (this.crashes.length > 0) this.missed.set(node, this.crashes.length);
    this.hadTwoLiveNodes ||= this.up.size > 1;
    const failure = this.latest.get(node);
    if (failure === undefined) return;
    failure.end(time);
    this.latest.delete(node);
    this.open.delete(failure);
  }

  private onEnd(node: Address, time: number, isCrash: boolean): void {
    for (const failure of this.open) {
      failure.dropObserver(node, time);
      this.closeIfComplete(failure);
    }
    if (!isCrash) return;
    if (this.open.size >= this.trackedMax) {
      this.untracked++;
      return;
    }
    const failure = new TrackedFailure(node, time, this.up, this.standing);
    this.latest.set(node, failure);
    this.open.add(failure);
    this.crashes.push(failure);
  }

  /** Awaits the observer's next removal. Of its suspicions, only the first counts. */
  private onAddedBack(observer: Address, member: Address): void {
    const failure = this.latest.get(member);
    if (failure === undefined || !this.crashes.includes(failure, this.missed.get(observer))) return;
    failure.removal.awaitAgain(observer);
    this.open.add(failure);
  }

  private onDetection(kind: string, observer: Address, member: Address, time: number): void {
    const failure = this.latest.get(member);
    if (failure !== undefined) {
      failure.suspicion.recordDetection(observer, time);
      if (kind !== 'suspected') failure.removal.recordDetection(observer, time);
      this.closeIfComplete(failure);
    } else if (this.up.has(member)) {
      const since = time - this.lateTicks;
      if (kind === 'left' && (this.isRecorded || this.standing.hasRestarted(member, since))) return;
      const isUnaware = this.standing.hasMissedRestart(observer, member, since);
      if (kind === 'suspected') this[isUnaware ? 'lateSuspicions' : 'falseSuspicions']++;
      else if (isUnaware && this.races.excuses(member, time)) this.lateRemovals++;
      else this.falseRemovals++;
    }
  }

  private closeIfComplete(failure: TrackedFailure): void {
    if (failure.removal.isComplete) this.open.delete(failure);
  }
}
