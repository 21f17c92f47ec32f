/**
 * Limits the operations in flight while the cluster is short of CPU time, so that they finish within
 * a target latency. The excess then waits for admission, where rejecting it wastes no work.
 */

/** The target is this much above the usual latency, and well below the second before a failover. */
const QUEUEING_TICKS = 250;
const TARGET_SHARE_MAX = 1 / 4;
/**
 * The usual latency is an average over at least this time. Queues form before the congestion is
 * detected, and their delay must not become part of the target.
 */
const USUAL_TICKS_MIN = 10_000;
const USUAL_WEIGHT = 1 / 32;
const LIMIT_MIN = 2;
/**
 * A batch has as many operations as a healthy node handles messages in this time. If other processes
 * take a fast node's CPU, a smaller limit mostly lowers its throughput, and not its latency.
 */
const BATCH_TICKS = 4;
/**
 * The limit therefore falls below a batch only for this much queueing. Operations then overlap on their
 * keys, and need rounds of consensus.
 */
const BATCH_QUEUEING_TICKS = 600;
const BATCH_SHARE_MIN = 1 / 4;
const INITIAL_LIMIT_MIN = 8;
/** A latency reflects the limit of one round trip ago, so a full correction would oscillate. */
const GAIN = 1 / 2;
/** An operation that times out must not outweigh many that are fast. */
const STEP_MIN = -1;
/**
 * The limit covers at least this share of a second's operations at the recent peak rate. A real node
 * needs large batches to be efficient, and under a CPU quota it stalls however few operations it has.
 */
const PEAK_SHARE_MIN = 1 / 10;
const PEAK_DECAY = 0.95;
const SECOND_TICKS = 1_000;

export class ConcurrencyLimit {
  /** A moving average of the latency without congestion, which is due to links and disks. */
  private usualTicks = 0;
  private lastEndedAt = 0;
  private inFlight = 0;
  /** Undefined while the cluster is not congested. */
  private limit: number | undefined;
  /** A decaying maximum of the operations that ended per second. */
  private peak = 0;
  private second = { endsAt: 0, operations: 0 };
  private readonly batch: number;

  /** @param perMessageTicks see `AdmissionOptions.perMessageTicks` */
  constructor(
    private readonly timeoutTicks: number,
    readonly isCongested: () => boolean,
    perMessageTicks = Infinity,
  ) {
    this.batch = BATCH_TICKS / perMessageTicks;
  }

  get isIdle(): boolean {
    return this.inFlight === 0;
  }

  /** @param isContinuation see `Applicant.isContinuation` */
  hasRoom(isContinuation: boolean): boolean {
    this.limit = this.isCongested()
      ? Math.max(
          this.limit ?? Math.max(this.inFlight, INITIAL_LIMIT_MIN),
          this.peak * PEAK_SHARE_MIN,
          this.batch * BATCH_SHARE_MIN,
          LIMIT_MIN,
        )
      : undefined;
    return this.inFlight < (isContinuation ? 2 : 1) * (this.limit ?? Infinity);
  }

  onStarted(): void {
    this.inFlight++;
  }

  /**
   * By Little's law, latency at saturation is proportional to the number of operations in flight.
   * The steps therefore cancel out at the limit whose mean latency is the target.
   */
  onEnded(startedAt: number, now: number): void {
    const ticks = now - startedAt;
    const used = this.inFlight--;
    if (now >= this.second.endsAt) {
      this.peak = Math.max(this.peak * PEAK_DECAY, this.second.operations);
      this.second = { endsAt: now + SECOND_TICKS, operations: 0 };
    }
    // An operation that ends at once has not involved any replica.
    if (ticks === 0) return;
    this.second.operations++;
    const sinceLastTicks = now - this.lastEndedAt;
    this.lastEndedAt = now;
    const targetTicksMax = this.timeoutTicks * TARGET_SHARE_MAX;
    if (this.limit === undefined) {
      const weight = Math.min(USUAL_WEIGHT, sinceLastTicks / USUAL_TICKS_MIN);
      this.usualTicks += weight * (Math.min(ticks, targetTicksMax) - this.usualTicks);
      return;
    }
    const queueingTicks = this.limit < this.batch ? BATCH_QUEUEING_TICKS : QUEUEING_TICKS;
    const targetTicks = Math.min(this.usualTicks + queueingTicks, targetTicksMax);
    const step = Math.max(STEP_MIN, GAIN * (1 - ticks / targetTicks));
    // A fast operation says nothing about a limit that is mostly unused.
    if (step < 0 || 2 * used >= this.limit) this.limit += step;
  }
}
