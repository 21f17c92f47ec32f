/**
 * Allows for clock uncertainty. A reply enters the history only once every other node has certainly
 * reached the time at which it was sent. So if the history shows an operation ending before another
 * begins, it really did, and checks that compare operations raise no false alarms.
 */

import type { Boot, BootSeries } from './boots';
import type { CausalMerge, Upcoming } from './causal-merge';
import type { ClockBounds } from './clock-bounds';

interface Delayed extends Omit<Upcoming, 'series'> {
  readonly emit: () => void;
}

export class DelayedReplies {
  private readonly queues = new Map<BootSeries, Delayed[]>();
  private count = 0;

  /**
   * @param series the nodes that serve clients in some boot
   * @param unrelatedMicros the assumed uncertainty between clocks that no message relates
   */
  constructor(
    series: readonly BootSeries[],
    private readonly clocks: ClockBounds,
    private readonly unrelatedMicros: number,
  ) {
    for (const each of series) this.queues.set(each, []);
  }

  add(reply: Delayed): void {
    for (const [series, queue] of this.queues) if (series.includes(reply.boot)) queue.push(reply);
    this.count++;
  }

  /**
   * Emits the replies that certainly precede all steps that `merge` has yet to visit.
   * @param ended a boot that has just ended; only its node's replies are considered, because the
   * node's next boot is not among the upcoming steps yet
   */
  release(merge: CausalMerge, ended?: Boot): void {
    if (this.count === 0) return;
    for (const [series, queue] of this.queues) {
      if (queue.length === 0 || (ended !== undefined && !series.includes(ended))) continue;
      const isAfter = (reply: Delayed, next: Upcoming) =>
        next.series === series || !this.queues.has(next.series) || this.isAfter(merge, reply, next);
      let due = 0;
      while (due < queue.length && merge.upcoming.every((next) => isAfter(queue[due]!, next)))
        due++;
      if (due === 0) continue;
      this.count -= due;
      for (const { emit } of queue.splice(0, due)) emit();
    }
  }

  private isAfter(merge: CausalMerge, reply: Delayed, next: Upcoming): boolean {
    const time = this.clocks.certainlyAfter(reply.boot.clock, reply.localMicros, next.boot.clock);
    if (time !== undefined) return next.localMicros >= time;
    return merge.estimate(next) >= merge.estimate(reply) + this.unrelatedMicros;
  }
}
