/** Derives from a run's clock faults which wall-clock times the store can have used, and when. */

import type { Address } from '../../host/base/address';
import type { EventSink, ViewFor } from '../../host/base/events';
import { type Scenario, startingNodes } from '../../scenario/model/scenario';
import { binarySearch } from '../../common/binary-search';

/** A clock that is `offset` ticks ahead at the tick `since`, and gains `drift` in every tick. */
interface Clock {
  readonly since: number;
  readonly offset: number;
  readonly drift: number;
}

/** The ticks from one clock fault to the next, both included. */
interface Period {
  readonly from: number;
  to: number;
  /** The clocks that have had a fault. */
  readonly clocks: ReadonlyMap<Address, Clock>;
}

const CORRECT: Clock = { since: 0, offset: 0, drift: 0 };

export class ClockBounds implements EventSink {
  readonly kinds = ['changed'] as const;
  private readonly periods: Period[] = [{ from: 0, to: Infinity, clocks: new Map() }];
  private guard: { readonly from: number; readonly error: number } | undefined;

  constructor(private readonly scenario: Pick<Scenario, 'cluster' | 'durationTicks'>) {}

  on(event: ViewFor<ClockBounds>): void {
    const change = event.data;
    if (change.fault !== 'clock') return;
    const { node, time } = event;
    const last = this.periods.at(-1)!;
    const before = last.clocks.get(node) ?? CORRECT;
    const clock = {
      since: time,
      offset: offsetAt(before, time) + (change.stepTicks ?? 0),
      drift: change.driftPpm === undefined ? before.drift : change.driftPpm / 1_000_000,
    };
    last.to = time;
    this.periods.push({ from: time, to: Infinity, clocks: new Map(last.clocks).set(node, clock) });
    this.guard = undefined;
  }

  /** The lowest time that any node can use between two ticks, both included. */
  lowest(from: number, to: number): number {
    let lowest = from;
    for (const period of this.periods) {
      const tick = Math.max(from, period.from);
      if (tick <= Math.min(to, period.to))
        lowest = Math.min(lowest, tick + Math.min(...this.offsetsAt(period, tick)));
    }
    return Math.floor(lowest);
  }

  /** The highest time that any node can use between two ticks, both included. */
  highest(from: number, to: number): number {
    let highest = to;
    for (const period of this.periods) {
      const tick = Math.min(to, period.to);
      if (tick >= Math.max(from, period.from))
        highest = Math.max(highest, tick + Math.max(...this.offsetsAt(period, tick)));
    }
    return Math.ceil(highest);
  }

  /** The sum of the most that a clock has been ahead, and that one has been behind, up to a tick. */
  largestSkew(now: number): number {
    if (this.periods.length === 1) return 0;
    const offsets = this.periods.flatMap((period) =>
      [period.from, Math.min(period.to, now)].flatMap((tick) => this.offsetsAt(period, tick)),
    );
    return Math.ceil(Math.max(...offsets)) - Math.floor(Math.min(...offsets));
  }

  /** The first tick from `from` on at which some node can have reached the wall-clock `time`. */
  firstTickAt(time: number, from: number): number {
    return binarySearch(from, Math.max(from, time), (tick) => this.highest(from, tick) >= time);
  }

  private offsetsAt(period: Period, tick: number): number[] {
    const { from, error } = (this.guard ??= this.guardedRange());
    if (period.from >= from) return [-error, error];
    return [0, ...Array.from(period.clocks.values(), (clock) => offsetAt(clock, tick))];
  }

  /**
   * Returns the tick from which a clock guard may use an estimate in place of its clock, and how far
   * off the store's time can be from then on. An estimate can outlast the fault that it came from.
   */
  private guardedRange(): { from: number; error: number } {
    const { cluster, durationTicks } = this.scenario;
    const limit =
      cluster.store?.clockGuard === true ? cluster.store.maxClockOffsetTicks! : Infinity;
    const errors = new Map<Address, number>();
    let from = Infinity;
    for (const period of this.periods) {
      for (const [node, clock] of period.clocks) {
        const ends = [period.from, Math.min(period.to, durationTicks)];
        const error = Math.max(...ends.map((tick) => Math.abs(offsetAt(clock, tick))));
        errors.set(node, Math.max(error, errors.get(node) ?? 0));
        // Two smaller errors and the error of a probe together stay within the limit.
        if (error > limit / 4) from = Math.min(from, period.from);
      }
    }
    const [worst = 0, secondWorst = 0] = [...errors.values()].sort((a, b) => b - a);
    // Two nodes outvote one wrong clock, unless it is within the limit of their time.
    const isOutvoted = startingNodes(cluster).length >= 3;
    return { from, error: limit + (isOutvoted ? Math.min(worst, secondWorst + limit) : worst) };
  }
}

function offsetAt({ since, offset, drift }: Clock, tick: number): number {
  return offset + (tick - since) * drift;
}
