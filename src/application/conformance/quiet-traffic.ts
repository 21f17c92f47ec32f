/** Checks that faults leave no work behind, such as a second gossip loop or a list that only grows. */

import { pass, type RawVerdict, reportProblem } from '../../history/verdict';
import type { EventSink, ViewFor } from '../../host/base/events';
import type { QuietPeriods } from './case';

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

  constructor(
    private readonly starts: QuietPeriods,
    private readonly windowTicks: number,
  ) {}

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

  verdict(): RawVerdict {
    const perSecond = (count: number) => ((1000 * count) / this.windowTicks).toFixed(1);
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
