/** Counts operations by outcome and measures their latency. */

import type { Outcome } from '../../hash-table/messages/store-events';
import type { Reason } from '../../hash-table/messages/store-messages';
import type { EventSink, ViewFor } from '../../host/base/events';
import { isAnswered } from '../../history/operation-span';
import type { RunRecord } from '../../history/run';
import { OperationTracker, type TrackedOperation } from './operation-tracker';
import { overdueAtEndOf } from './overdue';

/** Latency percentiles in ticks, by the nearest-rank method. */
export interface Latency {
  readonly p50: number;
  readonly p95: number;
  readonly p99: number;
}

export interface OutcomeCounts {
  readonly count: number;
  /** Latency percentiles; undefined if none of the operations completed. */
  readonly latencyTicks: Latency | undefined;
}

/**
 * Why an operation failed. `notFound`, `alreadyExists` and `mismatch` (a failed comparison) are
 * normal responses of a healthy cluster; `other` is an error.
 */
type FailureKind = 'notFound' | 'alreadyExists' | 'mismatch' | 'other';

export interface OperationCounts {
  readonly ok: OutcomeCounts;
  /**
   * Statistics for all failed operations. `byReason` breaks them down into "key not found", "key
   * exists", failed comparisons and other failures.
   */
  readonly fail: OutcomeCounts & { readonly byReason: Record<FailureKind, OutcomeCounts> };
  /** Operations with an unknown outcome, including those that never completed. */
  readonly unknown: OutcomeCounts;
  /**
   * How many operations ended, or had outlasted their timeout when the run did, and how many of those
   * the store answered.
   */
  readonly availability: { readonly answered: number; readonly ended: number };
}

/** The latency of operations with any outcome. An unanswered one counts with the time that it took. */
export interface OperationLatency extends Latency {
  /** The number of operations that ended, or had outlasted their timeout when the run did. */
  readonly count: number;
}

type Group = Outcome | FailureKind | 'answered' | 'withoutResult' | 'read' | 'write';

/** Counts operations by group and latency. Even a long run has few distinct latencies. */
class Histograms {
  constructor(private readonly groups = new Map<Group, Map<number, number>>()) {}

  copy(): Histograms {
    return new Histograms(new Map(Array.from(this.groups, ([name, all]) => [name, new Map(all)])));
  }

  add({ since, isRead, result }: TrackedOperation, until: number): void {
    const ticks = until - since;
    this.record(isRead ? 'read' : 'write', ticks);
    this.record(result?.outcome ?? 'withoutResult', ticks);
    if (result !== undefined && isAnswered(result)) this.record('answered', ticks);
    if (result?.outcome === 'fail') this.record(classifyFailure(result.reason), ticks);
  }

  record(group: Group, ticks: number): void {
    const histogram = this.groups.getOrInsertComputed(group, () => new Map());
    histogram.set(ticks, (histogram.get(ticks) ?? 0) + 1);
  }

  of(group: Group): OutcomeCounts {
    const histogram = [...(this.groups.get(group) ?? [])].sort(([a], [b]) => a - b);
    const count = histogram.reduce((sum, [, times]) => sum + times, 0);
    return { count, latencyTicks: percentiles(histogram, count) };
  }
}

export class OperationCounter implements EventSink {
  private readonly ofClients = new Histograms();
  private readonly operations = new OperationTracker((operation, _, { time }) => {
    if (operation.client <= 0) return;
    this.ofClients.add(operation, time);
    this.listener?.add(operation);
  });
  readonly kinds: OperationTracker['kinds'] = this.operations.kinds;

  /** @param listener receives each operation of a client when it ends */
  constructor(private readonly listener?: { add(operation: TrackedOperation): void }) {}

  on(event: ViewFor<OperationTracker>): void {
    this.operations.on(event);
  }

  /** @param run shows which operations are overdue, and which never reached a node */
  finish(run?: RunRecord): OperationCounts {
    const all = this.histogramsOf(run);
    const byReason = {
      notFound: all.of('notFound'),
      alreadyExists: all.of('alreadyExists'),
      mismatch: all.of('mismatch'),
      other: all.of('other'),
    };
    const unknown = all.of('unknown');
    const ended = all.of('read').count + all.of('write').count;
    return {
      ok: all.of('ok'),
      fail: { ...all.of('fail'), byReason },
      unknown: { ...unknown, count: unknown.count + all.of('withoutResult').count },
      availability: { answered: all.of('answered').count, ended },
    };
  }

  latencies(run: RunRecord): Record<'readLatency' | 'writeLatency', OperationLatency | undefined> {
    const all = this.histogramsOf(run);
    const [readLatency, writeLatency] = [all.of('read'), all.of('write')].map(
      ({ count, latencyTicks }) => latencyTicks && { count, ...latencyTicks },
    );
    return { readLatency, writeLatency };
  }

  /** Returns all scripted operations, and the unfinished ones of clients. */
  remaining(run: RunRecord | undefined): TrackedOperation[] {
    return this.operations.remaining(run?.plan.operations ?? []);
  }

  private histogramsOf(run: RunRecord | undefined): Histograms {
    const all = this.ofClients.copy();
    const now = run?.counts.ticks ?? run?.scenario.durationTicks ?? 0;
    const isOverdue = run === undefined ? () => false : overdueAtEndOf(run);
    for (const operation of this.remaining(run)) {
      const { since, endedAt } = operation;
      if (endedAt !== undefined || isOverdue(operation)) all.add(operation, endedAt ?? now);
      else all.record('withoutResult', now - since);
    }
    return all;
  }
}

function classifyFailure(reason: Reason): FailureKind {
  if (reason === 'no such key') return 'notFound';
  if (reason === 'exists') return 'alreadyExists';
  return reason === 'mismatch' ? reason : 'other';
}

/**
 * Computes p50, p95 and p99 from a latency histogram, or returns undefined if it is empty.
 * @param histogram `[latency, count]` pairs in ascending order, whose counts add up to `total`
 */
export function percentiles(
  histogram: readonly (readonly [number, number])[],
  total: number,
): Latency | undefined {
  if (total === 0) return undefined;
  const rank = (percent: number) => {
    let left = Math.ceil((percent * total) / 100);
    return histogram.find(([, times]) => (left -= times) <= 0)![0];
  };
  return { p50: rank(50), p95: rank(95), p99: rank(99) };
}
