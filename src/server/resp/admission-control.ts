import type { Queue } from './queue';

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

export interface AdmittedOperation {
  /** The payload size; undefined for a read, whose size is known only afterwards. */
  readonly bytes: number | undefined;
  /** Starts the operation. It must call `release` exactly once, and not synchronously. */
  readonly start: (release: () => void) => void;
}

/**
 * Limits the store operations in flight for all clients of a node. At the limit, connections are
 * served round-robin.
 */
export class AdmissionControl {
  /** One queue per waiting connection. Empty while `inFlightBytes` is below the limit. */
  private readonly waiting = new Set<Queue<AdmittedOperation>>();
  private inFlightBytes = 0;
  private readEstimate = 0;

  costOf(bytes: AdmittedOperation['bytes']): number {
    return Math.max(bytes ?? this.readEstimate, OPERATION_BYTES_MIN);
  }

  /**
   * Updates the estimated size of future reads, which is a decaying maximum of recent read sizes.
   */
  observeRead(bytes: number): void {
    this.readEstimate = Math.max(bytes, Math.floor(this.readEstimate * ESTIMATE_DECAY));
  }

  /** Starts the operation, or leaves it in its connection's queue until there is capacity. */
  submit(operation: AdmittedOperation, queue: Queue<AdmittedOperation>): void {
    if (this.inFlightBytes < IN_FLIGHT_BYTES_MAX) {
      this.start(operation);
      return;
    }
    queue.push(operation);
    this.waiting.add(queue);
  }

  cancel(queue: Queue<AdmittedOperation>): void {
    this.waiting.delete(queue);
    queue.clear();
  }

  private start({ bytes, start }: AdmittedOperation): void {
    const cost = this.costOf(bytes);
    this.inFlightBytes += cost;
    start(() => {
      this.inFlightBytes -= cost;
      this.startWaiting();
    });
  }

  private startWaiting(): void {
    for (const queue of this.waiting) {
      if (this.inFlightBytes >= IN_FLIGHT_BYTES_MAX) return;
      const operation = queue.shift()!;
      this.waiting.delete(queue);
      if (queue.length > 0) this.waiting.add(queue);
      this.start(operation);
    }
  }
}
