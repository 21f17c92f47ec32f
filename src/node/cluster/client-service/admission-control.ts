/**
 * Limits the operations in flight for all clients of a node. Small and large operations have separate
 * limits, so that a small one never waits for a large one.
 */

import { Queue } from '../../../host/base/queue';
import { SMALL_BYTES } from '../../../hash-table/data/record-size';

const SMALL_OPERATIONS_MAX = 1_024;
/**
 * Limits on the large operations in flight. Their bytes delay every other message between the same
 * nodes, so they must take only a small part of the time limit to send and to store.
 */
const LARGE_BYTES_MAX = 8_388_608;
/** The client library has a connection to every node, so it gets this much on each. */
const LARGE_BYTES_PER_CONNECTION = 1_048_576;
/**
 * An operation that had to wait for admission starts only if it has used at most this share of its
 * time. Otherwise an overloaded node would spend its capacity on operations that then time out.
 */
const WAIT_SHARE_MAX = 1 / 2;

export interface AdmissionOptions {
  /** The monotonic clock. */
  readonly now: () => number;
  /** The time limit of an operation, from its arrival. */
  readonly timeoutTicks: number;
  /** The replication factor; 3 by default. */
  readonly replicas?: number | undefined;
  /** Replaces the limits on the total size of the small and of the large operations in flight. */
  readonly bytesMax?: number | undefined;
}

export interface Applicant {
  /** The bytes that the operation moves; at least `SMALL_BYTES`. */
  readonly cost: number;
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
    const { bytesMax, timeoutTicks, replicas = 3 } = options;
    // A coordinator sends each value to all other replicas, and the limits allow for two of them.
    const scale = 2 / Math.max(2, replicas - 1);
    this.small = new Lane(bytesMax ?? SMALL_OPERATIONS_MAX * SMALL_BYTES, Infinity, timeoutTicks);
    this.large = new Lane(
      bytesMax ?? scale * LARGE_BYTES_MAX,
      scale * LARGE_BYTES_PER_CONNECTION,
      timeoutTicks,
    );
  }
}

/** A limit on the bytes in flight. At the limit, connections are served round-robin. */
export class Lane {
  /** The shares that have waiting operations and are below their own limit. */
  private readonly ready = new Set<Share>();
  private inFlightBytes = 0;
  /** Keeps the call stack shallow if operations end as soon as they start. */
  private isStartingWaiting = false;

  constructor(
    private readonly bytesMax: number,
    private readonly shareBytesMax: number,
    private readonly timeoutTicks: number,
  ) {}

  /** Starts the operation, or leaves it in its connection's share until there is capacity. */
  submit(applicant: Applicant, share: Share): void {
    const hasRoom = this.inFlightBytes < this.bytesMax && share.inFlightBytes < this.shareBytesMax;
    if (hasRoom && this.ready.size === 0) this.start(applicant, share);
    else {
      share.waiting.push(applicant);
      this.update(share);
    }
  }

  /** Removes some operations from a share, and returns those that were waiting. */
  withdraw(share: Share, applicants: ReadonlySet<Applicant>): Applicant[] {
    const waiting = Array.from({ length: share.waiting.length }, () => share.waiting.shift()!);
    for (const each of waiting) if (!applicants.has(each)) share.waiting.push(each);
    if (share.waiting.length === 0) this.ready.delete(share);
    return waiting.filter((each) => applicants.has(each));
  }

  private start(applicant: Applicant, share: Share): void {
    const { cost } = applicant;
    this.inFlightBytes += cost;
    share.inFlightBytes += cost;
    this.update(share);
    applicant.start(() => {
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
      if (this.inFlightBytes >= this.bytesMax) break;
      const applicant = share.waiting.shift()!;
      this.ready.delete(share);
      if (applicant.waitedTicks() <= this.timeoutTicks * WAIT_SHARE_MAX)
        this.start(applicant, share);
      else {
        this.update(share);
        applicant.reject('overloaded');
      }
    }
    this.isStartingWaiting = false;
  }
}
