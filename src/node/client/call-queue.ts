/**
 * Limits a client's calls in progress, and sheds the calls that would not finish in time. Without
 * shedding, a standing queue starts every call just before its deadline, and none succeeds.
 */

import { InFlightMap } from '../../host/base/in-flight-map';
import { knob, type KnobSource } from '../../host/knob';

/**
 * Limits on the calls in progress. Further calls wait here, because in a socket's buffer their
 * attempts would time out and be sent again.
 */
export const ACTIVE_CALLS_MAX = 192;
const ACTIVE_BYTES_MAX = knob('clientActiveBytes', 4 * 1024 * 1024, 1, 'causesErrors');
/**
 * The limit on calls falls by one for each call that runs for more than this share of its time limit,
 * and rises by one for each other call. On a slow cluster, the excess then waits here, where it can
 * be shed.
 */
const RUN_SHARE_MAX = 1 / 5;
const ACTIVE_CALLS_MIN = 16;
/** Only rejections take the limit below that minimum. It then rises by this much for each call. */
const RECOVERY_STEP = 1 / 8;
/**
 * Below the minimum, a few calls that wait for a dead node can take up the whole limit. If no call has
 * started or been rejected for this long, the limit rises to admit one more.
 */
const STALL_TICKS = 1_000;
/** A call starts only if twice the usual duration is left, within these shares of its time limit. */
const RESERVE_SHARE_MIN = 1 / 10;
const RESERVE_SHARE_MAX = 1 / 2;
/** A call is rejected on arrival if it would probably wait for this share of its time limit. */
const WAIT_SHARE_MAX = 1 / 3;
/** That prediction is trusted once the queue has been observed for this share of the time limit. */
const OBSERVED_SHARE_MIN = 1 / 4;

export interface QueuedCall {
  readonly bytes: number;
  readonly timeoutTicks: number;
}

export interface CallQueueListener<Call> extends KnobSource {
  now(): number;
  start(call: Call): void;
  /** The call has not started and never will. Must not call the queue. */
  shed(call: Call): void;
}

interface Arrival {
  readonly at: number;
  /** The number of calls that had been started by then. */
  readonly started: number;
}

export class CallQueue<Call extends QueuedCall> {
  /** When each call in progress started. */
  private readonly active = new InFlightMap<Call, number>();
  private readonly waiting = new Map<Call, Arrival>();
  /** Yields the waiting calls in order. It must not be advanced past the last one. */
  private readonly cursor = this.waiting.entries();
  /** The entry that `cursor` yielded last, which may have left the queue since. */
  private head: readonly [Call, Arrival] | undefined;
  private activeBytes = 0;
  private started = 0;
  private stalledSince = 0;
  private limit = ACTIVE_CALLS_MAX;
  /** A moving average of the time from the start of a call to its end. */
  private runTicks = 0;

  constructor(private readonly listener: CallQueueListener<Call>) {}

  get isEmpty(): boolean {
    return this.active.size + this.waiting.size === 0;
  }

  add(call: Call): void {
    const at = this.listener.now();
    const wanted = this.active.size + 1;
    if (wanted < ACTIVE_CALLS_MIN && at - this.stalledSince >= STALL_TICKS) {
      this.limit = Math.max(this.limit, wanted);
      this.startWaiting(at);
    }
    if (this.hasRoom) this.start(call, at);
    else if (this.wouldWaitTooLong(call, at)) this.listener.shed(call);
    else this.waiting.set(call, { at, started: this.started });
  }

  /** Removes a call that has ended, and starts waiting calls in its place. */
  remove(call: Call): void {
    const now = this.listener.now();
    if (this.active.has(call)) this.finish(call, now);
    else this.waiting.delete(call);
    this.startWaiting(now);
  }

  /** Halves the limit, because the cluster has rejected a call for lack of CPU time. */
  onCongestion(): void {
    this.stalledSince = this.listener.now();
    this.limit = Math.max(1, Math.min(this.limit, this.active.size / 2));
  }

  private get hasRoom(): boolean {
    return this.active.size < this.limit && this.activeBytes < ACTIVE_BYTES_MAX.on(this.listener);
  }

  private startWaiting(now: number): void {
    while (this.waiting.size > 0 && this.hasRoom) {
      const [next, { at }] = this.oldest();
      this.waiting.delete(next);
      if (at + next.timeoutTicks - now >= this.reserveFor(next)) this.start(next, now);
      else this.listener.shed(next);
    }
  }

  private start(call: Call, now: number): void {
    this.active.set(call, now);
    this.activeBytes += call.bytes;
    this.started++;
    this.stalledSince = now;
    this.listener.start(call);
  }

  private finish(call: Call, now: number): void {
    const ticks = now - this.active.get(call)!;
    this.active.delete(call);
    this.activeBytes -= call.bytes;
    this.runTicks += (ticks - this.runTicks) / 8;
    const limit = this.limit + (ticks > call.timeoutTicks * RUN_SHARE_MAX ? -1 : 1);
    if (this.limit < ACTIVE_CALLS_MIN) this.limit += RECOVERY_STEP;
    else this.limit = Math.min(Math.max(limit, ACTIVE_CALLS_MIN), ACTIVE_CALLS_MAX);
  }

  private reserveFor({ timeoutTicks }: Call): number {
    const wanted = Math.max(2 * this.runTicks, timeoutTicks * RESERVE_SHARE_MIN);
    return Math.min(wanted, timeoutTicks * RESERVE_SHARE_MAX);
  }

  /**
   * Predicts the wait from the rate at which calls have started since the oldest one arrived. A short
   * queue accepts every call, because it can empty at once when a failover completes.
   */
  private wouldWaitTooLong({ timeoutTicks }: Call, now: number): boolean {
    if (this.waiting.size < this.limit) return false;
    const [, { at, started }] = this.oldest();
    if (now - at < timeoutTicks * OBSERVED_SHARE_MIN) return false;
    const rate = (this.started - started) / (now - at);
    return this.waiting.size > rate * timeoutTicks * WAIT_SHARE_MAX;
  }

  /** The queue must not be empty. */
  private oldest(): readonly [Call, Arrival] {
    if (this.head === undefined || !this.waiting.has(this.head[0]))
      this.head = this.cursor.next().value!;
    return this.head;
  }
}
