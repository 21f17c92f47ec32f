/** Checks that faults leave no work behind, such as a second gossip loop or a list that only grows. */

import { nothingToCheck, pass, type RawVerdict, reportProblem } from '../../../history/verdict';
import type { EventSink, ViewFor } from '../../../host/base/events';

const CHECK = 'quietTraffic';
/** The factor by which each figure may grow. Larger counters alone can lengthen a message. */
const GROWTH_MAX = { messages: 1.3, timers: 1.3, bytes: 2 };

type Work = Record<keyof typeof GROWTH_MAX, number>;

/**
 * Each quiet period has two windows. Comparing the busier one before the faults with the calmer one
 * after them keeps a rare exchange, such as a full sync, from looking like growth.
 */
export class QuietTraffic implements EventSink {
  readonly kinds = ['sent', 'timer'] as const;
  private readonly before = [noWork(), noWork()];
  private readonly after = [noWork(), noWork()];

  private readonly starts: { readonly before: number; readonly after: number };

  /** @param windowTicks the settle time, which also precedes each period */
  constructor(
    private readonly windowTicks: number,
    private readonly durationTicks: number,
    private readonly tickMicros = 1000,
  ) {
    this.starts = { before: windowTicks, after: durationTicks - 2 * windowTicks };
  }

  on(event: ViewFor<QuietTraffic>): void {
    const period = event.time < this.starts.after ? 'before' : 'after';
    const work = this[period][Math.floor((event.time - this.starts[period]) / this.windowTicks)];
    if (work === undefined) return;
    if (event.kind === 'timer') work.timers++;
    else {
      work.messages++;
      work.bytes += event.bytes;
    }
  }

  verdict(lastFault: number, now: number): RawVerdict {
    const { starts, windowTicks, durationTicks, tickMicros } = this;
    if (now < durationTicks || starts.after < Math.max(2 * windowTicks, lastFault) + windowTicks)
      return nothingToCheck(CHECK, 'quiet periods to compare');
    const perSecond = (count: number) => ((1e6 * count) / tickMicros / windowTicks).toFixed(1);
    for (const figure of Object.keys(GROWTH_MAX) as (keyof Work)[]) {
      const before = Math.max(...this.before.map((work) => work[figure]));
      const after = Math.min(...this.after.map((work) => work[figure]));
      if (after <= GROWTH_MAX[figure] * before) continue;
      const problem = `the quiet cluster had ${perSecond(before)} ${figure} per second before the faults, and ${perSecond(after)} after them`;
      return reportProblem(CHECK, 'fail', 'grew', problem);
    }
    return pass(CHECK, 'the faults left no work behind');
  }
}

function noWork(): Work {
  return { messages: 0, timers: 0, bytes: 0 };
}
