/**
 * Limits the operations in flight for all clients of a node. Small and large operations have separate
 * limits, so that a small one never waits for a large one.
 */

import { Queue } from '../../../host/base/queue';
import { knob, type KnobSource } from '../../../host/knob';
import { SMALL_BYTES } from '../../../hash-table/data/record-size';
import { ConcurrencyLimit } from './concurrency-limit';

const SMALL_OPERATIONS_MAX = knob('admissionOperations', 1_024, 1, 'causesErrors');
/**
 * Limits on the large operations in flight. Their bytes delay every other message between the same
 * nodes, so they must take only a small part of the time limit to send and to store.
 */
const LARGE_BYTES_MAX = knob('admissionLargeBytes', 8_388_608, 65_536, 'causesErrors');
/** The client library has a connection to every node, so it gets this much on each. */
const LARGE_BYTES_PER_CONNECTION = knob(
  'admissionConnectionBytes',
  1_048_576,
  32_768,
  'causesErrors',
);
/**
 * An operation that had to wait for admission starts only if it has used at most this share of its
 * time. Otherwise an overloaded node would spend its capacity on operations that then time out.
 */
const WAIT_SHARE_MAX = 1 / 2;
/** A lane keeps its queue short until it has rejected nothing for this long. */
const SHED_TICKS = 10_000;
const SHORT_WAIT_TICKS = 150;
/** The client library must get its reply within a second, or it sends the request a second time. */
const OWN_DEADLINE_WAIT_TICKS = 400;

export interface AdmissionOptions extends KnobSource {
  /** The monotonic clock. */
  readonly now: () => number;
  /** The time limit of an operation, from its arrival. */
  readonly timeoutTicks: number;
  /** The replication factor; 3 by default. */
  readonly replicas?: number | undefined;
  /** Replaces the limits on the total size of the small and of the large operations in flight. */
  readonly bytesMax?: number | undefined;
  /** Whether the cluster is short of CPU time, which enables the `ConcurrencyLimit`. */
  readonly isCongested?: () => boolean;
  /** The time that the host needs for a small message while it has all of its CPU time. */
  readonly perMessageTicks?: number | undefined;
}

export interface Applicant {
  /** The bytes that the operation moves; at least `SMALL_BYTES`. */
  readonly cost: number;
  /** Whether rejecting it would waste an earlier step. Under congestion, it then goes first. */
  readonly isContinuation?: boolean | undefined;
  /** Whether the client retries on its own schedule, so that a longer time limit would be wasted. */
  readonly hasOwnDeadline?: boolean;
  waitedTicks(): number;
  /** Starts the operation. It must call `release` exactly once. */
  start(release: () => void): void;
  reject(reason: 'overloaded' | 'canceled'): void;
}

/** One connection's part of a lane. */
export class Share {
  readonly waiting = new Queue<Applicant>();
  inFlightBytes = 0;
}

export class AdmissionControl {
  /** The number of operations of all connections that never started, by reason. */
  readonly rejections = { overloaded: 0, canceled: 0 };
  readonly small: Lane;
  readonly large: Lane;

  constructor(readonly options: AdmissionOptions) {
    const { bytesMax, replicas = 3 } = options;
    // A coordinator sends each value to all other replicas, and the limits allow for two of them.
    const scale = 2 / Math.max(2, replicas - 1);
    this.small = new Lane(
      bytesMax ?? SMALL_OPERATIONS_MAX.on(options) * SMALL_BYTES,
      Infinity,
      options,
    );
    this.large = new Lane(
      bytesMax ?? scale * LARGE_BYTES_MAX.on(options),
      scale * LARGE_BYTES_PER_CONNECTION.on(options),
      // The latency of a large operation depends on its size more than on the load.
      { ...options, isCongested: () => false },
    );
  }
}

/** A limit on the bytes in flight. At the limit, connections are served round-robin. */
export class Lane {
  /** The shares that have waiting operations and are below their own limit. */
  private readonly ready = new Set<Share>();
  private inFlightBytes = 0;
  private readonly limit: ConcurrencyLimit;
  /** Until when the lane keeps its queue short, because a long one has not absorbed the load. */
  private shedsUntil = -Infinity;
  /** Keeps the call stack shallow if operations end as soon as they start. */
  private isStartingWaiting = false;

  constructor(
    private readonly bytesMax: number,
    private readonly shareBytesMax: number,
    private readonly options: AdmissionOptions,
  ) {
    this.limit = new ConcurrencyLimit(
      options.timeoutTicks,
      options.isCongested ?? (() => false),
      options.perMessageTicks,
    );
  }

  get isIdle(): boolean {
    return this.limit.isIdle && this.inFlightBytes === 0 && this.ready.size === 0;
  }

  /** Starts the operation, or leaves it in its connection's share until there is capacity. */
  submit(applicant: Applicant, share: Share): void {
    const goesFirst = applicant.isContinuation === true && this.limit.isCongested();
    const hasRoom = this.hasRoom(goesFirst) && share.inFlightBytes < this.shareBytesMax;
    if (hasRoom && (goesFirst || this.ready.size === 0)) this.start(applicant, share);
    else {
      share.waiting.push(applicant);
      this.update(share);
      this.startWaiting();
    }
  }

  /** Removes some operations from a share, and returns those that were waiting. */
  withdraw(share: Share, applicants: ReadonlySet<Applicant>): Applicant[] {
    const waiting = Array.from({ length: share.waiting.length }, () => share.waiting.shift()!);
    for (const each of waiting) if (!applicants.has(each)) share.waiting.push(each);
    if (share.waiting.length === 0) this.ready.delete(share);
    return waiting.filter((each) => applicants.has(each));
  }

  private hasRoom(isContinuation = false): boolean {
    return this.limit.hasRoom(isContinuation) && this.inFlightBytes < this.bytesMax;
  }

  private start(applicant: Applicant, share: Share): void {
    const { cost } = applicant;
    const startedAt = this.options.now();
    this.limit.onStarted();
    this.inFlightBytes += cost;
    share.inFlightBytes += cost;
    this.update(share);
    applicant.start(() => {
      this.limit.onEnded(startedAt, this.options.now());
      this.inFlightBytes -= cost;
      share.inFlightBytes -= cost;
      this.update(share);
      this.startWaiting();
    });
  }

  private update(share: Share): void {
    if (share.waiting.length > 0 && share.inFlightBytes < this.shareBytesMax) this.ready.add(share);
  }

  private startWaiting(): void {
    if (this.isStartingWaiting) return;
    this.isStartingWaiting = true;
    for (const share of this.ready) {
      if (this.limit.isCongested()) this.shed(share);
      if (!this.ready.has(share)) continue;
      if (!this.hasRoom()) break;
      const applicant = share.waiting.shift()!;
      this.ready.delete(share);
      if (applicant.waitedTicks() <= this.options.timeoutTicks * WAIT_SHARE_MAX)
        this.start(applicant, share);
      else {
        this.update(share);
        applicant.reject('overloaded');
      }
    }
    this.isStartingWaiting = false;
  }

  /**
   * Rejects a share's overdue operations without costing it its turn. A burst may wait as long as
   * usual. Once that has failed, a long queue would only delay every reply until its client has left.
   */
  private shed(share: Share): void {
    const now = this.options.now();
    const { waiting } = share;
    while (waiting.length > 0) {
      const waitTicksMax = Math.min(
        this.options.timeoutTicks * WAIT_SHARE_MAX,
        now < this.shedsUntil ? SHORT_WAIT_TICKS : Infinity,
      );
      const oldest = waiting.peek()!;
      const ticks = oldest.waitedTicks();
      if (ticks > waitTicksMax) this.shedsUntil = now + SHED_TICKS;
      else if (oldest.hasOwnDeadline !== true || ticks <= OWN_DEADLINE_WAIT_TICKS) return;
      waiting.shift()!.reject('overloaded');
    }
    this.ready.delete(share);
  }
}
