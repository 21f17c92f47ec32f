/** Limits the operations in flight for all clients of a node. */

import type { Queue } from '../../base/queue';

/**
 * Limit on the total size of the operations in flight. It is well below what a peer connection
 * buffers before it drops messages.
 */
const IN_FLIGHT_BYTES_MAX = 16_777_216;
/**
 * The minimum size that an operation counts toward `IN_FLIGHT_BYTES_MAX`. This limits the number of
 * operations in flight to 1,024.
 */
const OPERATION_BYTES_MIN = 16_384;
/**
 * Factor by which the estimated size of a read decays after each read. After a maximum-size value,
 * about 80 small reads bring the estimate back to the minimum.
 */
const ESTIMATE_DECAY = 0.95;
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
  /** Replaces the limit on the total size of the operations in flight. */
  readonly bytesMax?: number | undefined;
}

export interface Applicant {
  /** The payload size; undefined for a read, whose size is known only afterwards. */
  readonly bytes: number | undefined;
  readonly arrivedAt: number;
  /** Starts the operation. It must call `release` exactly once. */
  start(release: () => void): void;
  shed(): void;
}

/** At the limit, connections are served round-robin. */
export class AdmissionControl {
  /** The number of operations of all connections that never started, by reason. */
  readonly rejections = { overloaded: 0, canceled: 0 };
  /** One queue per waiting connection. */
  private readonly waiting = new Set<Queue<Applicant>>();
  private readonly bytesMax: number;
  private inFlightBytes = 0;
  private readEstimate = 0;
  /** Keeps the call stack shallow if operations end as soon as they start. */
  private isStartingWaiting = false;

  constructor(readonly options: AdmissionOptions) {
    this.bytesMax = options.bytesMax ?? IN_FLIGHT_BYTES_MAX;
  }

  costOf(bytes: Applicant['bytes']): number {
    return Math.max(bytes ?? this.readEstimate, OPERATION_BYTES_MIN);
  }

  /**
   * Updates the estimated size of future reads, which is a decaying maximum of recent read sizes.
   */
  observeRead(bytes: number): void {
    this.readEstimate = Math.max(bytes, Math.floor(this.readEstimate * ESTIMATE_DECAY));
  }

  /** Starts the operation, or leaves it in its connection's queue until there is capacity. */
  submit(applicant: Applicant, queue: Queue<Applicant>): void {
    if (this.inFlightBytes < this.bytesMax) {
      this.start(applicant);
      return;
    }
    queue.push(applicant);
    this.waiting.add(queue);
  }

  /** Stops admitting the operations of a queue. */
  withdraw(queue: Queue<Applicant>): void {
    this.waiting.delete(queue);
  }

  private start(applicant: Applicant): void {
    const cost = this.costOf(applicant.bytes);
    this.inFlightBytes += cost;
    applicant.start(() => {
      this.inFlightBytes -= cost;
      this.startWaiting();
    });
  }

  private startWaiting(): void {
    const { now, timeoutTicks } = this.options;
    if (this.isStartingWaiting) return;
    this.isStartingWaiting = true;
    for (const queue of this.waiting) {
      if (this.inFlightBytes >= this.bytesMax) break;
      const applicant = queue.shift()!;
      this.waiting.delete(queue);
      if (queue.length > 0) this.waiting.add(queue);
      if (now() - applicant.arrivedAt <= timeoutTicks * WAIT_SHARE_MAX) this.start(applicant);
      else applicant.shed();
    }
    this.isStartingWaiting = false;
  }
}
