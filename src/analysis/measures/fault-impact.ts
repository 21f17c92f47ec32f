/**
 * Measures the operations before, during, between and after a run's faults. Only the finished run
 * shows when faults were active, so this keeps eight bytes for each operation until then.
 */

import { binarySearch } from '../../common/binary-search';
import { isAnswered } from '../../history/operation-span';
import type { RunRecord } from '../../history/run';
import { type TickSpan, ticksPerSecondOf } from '../state/fault-spans';
import { percentiles } from './operation-counts';
import type { TrackedOperation } from './operation-tracker';
import { overdueAtEndOf } from './overdue';

/** What became of the operations of one period. Times are in ticks. */
export interface PeriodMeasures {
  /** The operations that ended, or had outlasted their timeout when the run did. */
  readonly count: number;
  /** How many of those the store answered. */
  readonly answered: number;
  /** The operations that had not ended when the run did, whether or not `count` includes them. */
  readonly unfinished: number;
  /** The median latency of the operations in `count`, answered or not; undefined if it is 0. */
  readonly p50: number | undefined;
  /** The 99th percentile of the same latencies. */
  readonly p99: number | undefined;
  /** The longest time that any operation took, or had waited when the run ended. */
  readonly max: number;
}

/** The operations of a run, by their relation to its faults. A period without any is undefined. */
export interface FaultImpact {
  /** The times in which some fault was active, in order. */
  readonly spans: readonly TickSpan[];
  /** The operations that ended before the first span. */
  readonly before: PeriodMeasures | undefined;
  /** The operations that were in progress at any time in a span. */
  readonly during: PeriodMeasures | undefined;
  /** The operations that began and ended between two consecutive spans. */
  readonly between: PeriodMeasures | undefined;
  /** The operations that began after the last span. */
  readonly after: PeriodMeasures | undefined;
  /**
   * The whole second in which the most unanswered operations began, with its first tick. Among equal
   * ones, it is the first with the highest `max`.
   */
  readonly worstSecond: PeriodMeasures & { readonly from: number };
}

export const PERIODS = ['before', 'during', 'between', 'after'] as const;
type Period = (typeof PERIODS)[number];

/** An `overdue` operation is unfinished and counts as unanswered. A `recent` one is only unfinished. */
type Fate = 'answered' | 'unanswered' | 'overdue' | 'recent';
type Visitor = (since: number, ticks: number, fate: Fate) => void;

export class FaultImpactCollector {
  /** For each operation, its start, and twice its latency plus 1 if it was answered. */
  private ended = new Uint32Array(1024);
  private length = 0;

  add(operation: TrackedOperation): void {
    if (this.length === this.ended.length) {
      const larger = new Uint32Array(2 * this.length);
      larger.set(this.ended);
      this.ended = larger;
    }
    const { since, endedAt } = operation;
    this.ended[this.length++] = since;
    this.ended[this.length++] = 2 * (endedAt! - since) + Number(wasAnswered(operation));
  }

  /**
   * Returns undefined if the run had no fault or no operation.
   * @param others the operations that were not passed to `add`
   */
  finish(
    run: RunRecord,
    spans: readonly TickSpan[],
    others: readonly TrackedOperation[],
  ): FaultImpact | undefined {
    if (spans.length === 0 || this.length + others.length === 0) return undefined;
    const perSecond = ticksPerSecondOf(run.scenario);
    const secondOf = (tick: number) => Math.floor(tick / perSecond);
    const periods = new Map<Period, Tally>();
    const seconds = new Map<number, { unanswered: number; max: number }>();
    this.forEach(run, others, (since, ticks, fate) => {
      const period = periodOf(spans, since, since + ticks);
      periods.getOrInsertComputed(period, () => new Tally()).add(ticks, fate);
      const second = seconds.getOrInsertComputed(secondOf(since), () => ({
        unanswered: 0,
        max: 0,
      }));
      if (fate === 'unanswered' || fate === 'overdue') second.unanswered++;
      second.max = Math.max(second.max, ticks);
    });
    const [worst] = [...seconds].sort(
      ([i, a], [j, b]) => b.unanswered - a.unanswered || b.max - a.max || i - j,
    )[0]!;
    const ofWorst = new Tally();
    this.forEach(run, others, (since, ticks, fate) => {
      if (secondOf(since) === worst) ofWorst.add(ticks, fate);
    });
    const [before, during, between, after] = PERIODS.map((name) => periods.get(name)?.finish());
    const worstSecond = { from: Math.ceil(worst * perSecond), ...ofWorst.finish() };
    return { spans, before, during, between, after, worstSecond };
  }

  private forEach(run: RunRecord, others: readonly TrackedOperation[], visit: Visitor): void {
    for (let i = 0; i < this.length; i += 2) {
      const packed = this.ended[i + 1]!;
      visit(this.ended[i]!, packed >>> 1, packed % 2 === 1 ? 'answered' : 'unanswered');
    }
    const now = run.counts.ticks ?? run.scenario.durationTicks;
    const isOverdue = overdueAtEndOf(run);
    for (const each of others) {
      const { since, endedAt } = each;
      if (endedAt === undefined) visit(since, now - since, isOverdue(each) ? 'overdue' : 'recent');
      else visit(since, endedAt - since, wasAnswered(each) ? 'answered' : 'unanswered');
    }
  }
}

function wasAnswered({ result }: TrackedOperation): boolean {
  return result !== undefined && isAnswered(result);
}

/** An operation that a fault catches in flight is `during`, so that no fault shows in `before`. */
function periodOf(spans: readonly TickSpan[], since: number, endedAt: number): Period {
  const next = binarySearch(0, spans.length, (i) => since < spans[i]!.until);
  if (next === spans.length) return 'after';
  if (endedAt >= spans[next]!.from) return 'during';
  return next === 0 ? 'before' : 'between';
}

class Tally {
  private readonly latencies = new Map<number, number>();
  private readonly fates = { answered: 0, unanswered: 0, overdue: 0, recent: 0 };
  private max = 0;

  add(ticks: number, fate: Fate): void {
    this.fates[fate]++;
    this.max = Math.max(this.max, ticks);
    if (fate !== 'recent') this.latencies.set(ticks, (this.latencies.get(ticks) ?? 0) + 1);
  }

  finish(): PeriodMeasures {
    const { answered, unanswered, overdue, recent } = this.fates;
    const count = answered + unanswered + overdue;
    const histogram = [...this.latencies].sort(([a], [b]) => a - b);
    const { p50, p99 } = percentiles(histogram, count) ?? {};
    return { count, answered, unfinished: overdue + recent, p50, p99, max: this.max };
  }
}
