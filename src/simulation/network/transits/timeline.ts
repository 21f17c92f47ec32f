/** The periods in which one resource of a host, such as its disk, made work wait. */

import { binarySearch } from '../../../common/binary-search';
import type { Place, Wait } from '../../../host/base/transit';

/** The oldest half is discarded at this limit. */
const PERIODS_MAX = 200_000;

export class Timeline {
  private readonly periods: Wait[] = [];

  constructor(private readonly place: Place) {}

  /** Begins a period of unknown length, or only ends the previous one if there are no `steps`. */
  set(now: number, steps: readonly string[] | undefined): void {
    this.cut(now);
    if (steps !== undefined) this.add(now, Infinity, steps);
  }

  /** Discards what lies after a tick. */
  cut(now: number): void {
    const { periods } = this;
    while (periods.length > 0 && periods.at(-1)!.from >= now) periods.pop();
    if ((periods.at(-1)?.until ?? now) > now) periods.push({ ...periods.pop()!, until: now });
  }

  /** Adds the part of a period that follows all earlier ones. */
  add(from: number, until: number, steps: readonly string[], operationTicks?: number): void {
    const { periods, place } = this;
    const last = periods.at(-1);
    let start = Math.max(from, last?.until ?? 0);
    if (until <= start) return;
    const isSame = last?.steps.join() === steps.join() && last.operationTicks === operationTicks;
    if (isSame && last.until === start) start = periods.pop()!.from;
    periods.push({ place, from: start, until, steps, ...(operationTicks && { operationTicks }) });
    if (periods.length > PERIODS_MAX) periods.splice(0, PERIODS_MAX / 2);
  }

  /** Returns the waits between two ticks. `fill` supplies those for the gaps between the periods. */
  between(
    from: number,
    until: number,
    fill: (from: number, until: number) => Wait[] = () => [],
  ): Wait[] {
    const { periods } = this;
    const waits: Wait[] = [];
    let time = from;
    let i = binarySearch(0, periods.length, (each) => periods[each]!.until > from);
    for (; time < until && i < periods.length && periods[i]!.from < until; i++) {
      const period = periods[i]!;
      const start = Math.max(time, period.from);
      if (start > time) waits.push(...fill(time, start));
      time = Math.min(until, period.until);
      if (time > start) waits.push({ ...period, from: start, until: time });
    }
    return time < until ? waits.concat(fill(time, until)) : waits;
  }
}
