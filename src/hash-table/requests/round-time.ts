/** Estimates how long a round of consensus takes, so that timeouts follow slow disks and links. */

import type { Host } from '../../host/host';

const WRITES_PER_ROUND = 2;

export class RoundTime {
  /** The longest samples of the current period and of the one before. Each lasts one timeout. */
  private current = 0;
  private previous = 0;
  private period = 0;
  private lastWriteTicks = 0;
  private lastRoundTicks = 0;
  private prediction = { ticks: 0, endsAt: 0 };
  /** The writes in progress, oldest first. */
  private readonly writes = new Set<{ readonly startedAt: number }>();

  constructor(
    private readonly host: Pick<Host, 'monotonicNow'>,
    private readonly timeoutTicks: number,
  ) {}

  /** The longest recent round; 0 if there was none. */
  get ticks(): number {
    this.advance();
    const running = Math.max(this.predictedTicks, WRITES_PER_ROUND * this.waitedTicks);
    return Math.max(this.current, this.previous, running);
  }

  /** The same, but short enough that a command can wait that long and still meet its deadline. */
  get boundedTicks(): number {
    return Math.min(this.ticks, Math.floor(this.timeoutTicks / 4));
  }

  /** The time that a round would now spend on writes, if all disks were like this node's. */
  get diskTicks(): number {
    return WRITES_PER_ROUND * Math.max(this.lastWriteTicks, this.waitedTicks);
  }

  /**
   * How long to wait for another coordinator's round. The longest recent round may have been slow
   * because of a fault that has ended, and a sick coordinator's round may never end.
   * @param lostTicks the time of a round that has just lost. If the key's quorum includes a slow disk
   * elsewhere, nothing else shows that until one of the competing rounds has finished.
   */
  turnTicks(roundTripTicks: number, lostTicks = 0): number {
    const latest = Math.max(this.lastRoundTicks, 2 * roundTripTicks + this.diskTicks);
    const ticks = Math.max(Math.min(this.ticks, 2 * latest), 2 * lostTicks);
    return Math.min(ticks, Math.floor(this.timeoutTicks / 4));
  }

  /** Whether a round would take longer than any command may wait. */
  get isStalled(): boolean {
    return this.ticks > this.timeoutTicks;
  }

  /** Whether a write is still in progress, although its round has timed out. */
  get hasOverdueWrite(): boolean {
    return this.waitedTicks > this.timeoutTicks;
  }

  get isTiming(): boolean {
    return this.writes.size > 0;
  }

  /** Starts timing the write of a promise or an accept. Returns the function to call when it ends. */
  beginWrite(): () => void {
    const write = { startedAt: this.host.monotonicNow() };
    this.writes.add(write);
    return () => {
      this.writes.delete(write);
      this.lastWriteTicks = this.host.monotonicNow() - write.startedAt;
      this.observe(WRITES_PER_ROUND * this.lastWriteTicks);
    };
  }

  /** Records the first phase of a round, which stands in for the round until that should have ended. */
  observePhase(ticks: number): void {
    const roundTicks = WRITES_PER_ROUND * ticks;
    if (roundTicks < this.predictedTicks) return;
    this.prediction = { ticks: roundTicks, endsAt: this.host.monotonicNow() + roundTicks };
  }

  /**
   * Records a round that this node has coordinated. It coordinates another node's key only if the
   * replicas are sick, which says nothing about how long to wait for a round on one of its own keys.
   */
  observeRound(ticks: number, isReplica: boolean): void {
    if (isReplica) this.lastRoundTicks = ticks;
    this.observe(ticks);
  }

  observe(ticks: number): void {
    this.advance();
    this.current = Math.max(this.current, ticks);
  }

  private get predictedTicks(): number {
    return this.host.monotonicNow() < this.prediction.endsAt ? this.prediction.ticks : 0;
  }

  /** A disk that has just become slow must count before its first write ends. */
  private get waitedTicks(): number {
    const [oldest] = this.writes;
    return oldest === undefined ? 0 : this.host.monotonicNow() - oldest.startedAt;
  }

  private advance(): void {
    const period = Math.floor(this.host.monotonicNow() / this.timeoutTicks);
    if (period === this.period) return;
    this.previous = period === this.period + 1 ? this.current : 0;
    this.current = 0;
    this.period = period;
  }
}
