/**
 * Measures how quickly failures are detected and how often live nodes are mistaken for failed.
 *
 * The observers of a failure are the nodes that were up when it happened and have stayed up since.
 * Every observer is assumed to have known the failed node, because tracking views would take
 * quadratic memory. An observer that never knew the node, or had already removed it by mistake, is
 * therefore reported as not having detected the failure. A removal without a prior suspicion also
 * counts as a suspicion.
 */

import type { Address } from '../../host/base/address';
import type { EventSink, ViewFor } from '../../host/base/events';
import { NodeSet } from './node-set';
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
  /** When other nodes suspected the crashed node. */
  readonly suspected: DetectionTimes;
  /** When other nodes removed the crashed node from their views. */
  readonly removed: DetectionTimes;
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
  ) {
    this.observers = up.size;
    this.suspicion = new DetectionProgress(at, up.copy());
    this.removal = new DetectionProgress(at, up.copy());
  }

  end(returnedAt: number): void {
    this.ended ??= { ...this.measured(), returnedAt };
  }

  /** Stops waiting for an observer to detect this failure. */
  dropObserver(observer: Address): void {
    this.suspicion.dropObserver(observer);
    this.removal.dropObserver(observer);
  }

  measured(): MeasuredFailure {
    if (this.ended !== undefined) return this.ended;
    const { node, at, observers, suspicion, removal } = this;
    const noticed = { suspected: suspicion.times(), removed: removal.times() };
    return { node, at, observers, ...noticed };
  }
}

/**
 * Maximum number of failures tracked at once. Each takes two bits of memory per cluster node.
 * Further failures are only counted.
 */
const TRACKED_MAX = 1000;

export class DetectionTracker implements EventSink {
  readonly kinds = [
    'started',
    'crashed',
    'stopped',
    'joined',
    'returned',
    'suspected',
    'removed',
    'left',
  ] as const;
  /**
   * Number of suspicions of live nodes, excluding late suspicions of a node that crashed and has
   * since restarted.
   */
  falseSuspicions = 0;
  /**
   * Number of removals of live nodes, excluding late removals of a node that crashed and has since
   * restarted.
   */
  falseRemovals = 0;
  /** Whether at least two nodes were ever up at the same time. */
  hadTwoLiveNodes = false;
  /** Number of crashes left untracked because the tracking limit was reached. */
  untracked = 0;
  private readonly up = new NodeSet();
  private readonly crashes: TrackedFailure[] = [];
  /** The latest failure of each node. */
  private readonly latest = new Map<Address, TrackedFailure>();
  /** Failures that some observers have not detected yet. */
  private readonly open = new Set<TrackedFailure>();

  constructor(private readonly trackedMax = TRACKED_MAX) {}

  on({ kind, node, time, data }: ViewFor<DetectionTracker>): void {
    if (kind === 'started') this.onStart(node, time);
    else if (kind === 'crashed' || kind === 'stopped') this.onEnd(node, time, kind === 'crashed');
    else this.onMember(kind, node, data.member, time);
  }

  /** The tracked crashes, in chronological order. */
  failures(): MeasuredFailure[] {
    return this.crashes.map((failure) => failure.measured());
  }

  private onStart(node: Address, time: number): void {
    this.up.add(node);
    this.hadTwoLiveNodes ||= this.up.size > 1;
    this.latest.get(node)?.end(time);
  }

  private onEnd(node: Address, time: number, isCrash: boolean): void {
    this.up.delete(node);
    this.latest.get(node)?.end(time);
    this.latest.delete(node);
    for (const failure of this.open) {
      failure.dropObserver(node);
      this.closeIfComplete(failure);
    }
    if (this.open.size >= this.trackedMax) {
      if (isCrash) this.untracked++;
      return;
    }
    const failure = new TrackedFailure(node, time, this.up);
    this.latest.set(node, failure);
    this.open.add(failure);
    if (isCrash) this.crashes.push(failure);
  }

  private onMember(kind: string, observer: Address, member: Address, time: number): void {
    const failure = this.latest.get(member);
    if (this.up.has(member)) this.onLive(kind, observer, failure);
    else if (failure === undefined || kind === 'joined' || kind === 'returned') return;
    else {
      failure.suspicion.recordDetection(observer, time);
      if (kind !== 'suspected') failure.removal.recordDetection(observer, time);
    }
    if (failure !== undefined) this.closeIfComplete(failure);
  }

  /**
   * Handles a membership event about a node that is up, and counts a suspicion or removal as false.
   * The exception is an observer that is only now detecting a crash from which the node has already
   * restarted.
   */
  private onLive(kind: string, observer: Address, earlier: TrackedFailure | undefined): void {
    const isEarlier = earlier?.removal.isPending(observer) === true;
    if (kind === 'suspected') {
      if (!isEarlier) this.falseSuspicions++;
      return;
    }
    if (kind === 'removed' && !isEarlier) this.falseRemovals++;
    earlier?.dropObserver(observer);
  }

  private closeIfComplete(failure: TrackedFailure): void {
    if (failure.removal.isComplete) this.open.delete(failure);
  }
}
