/**
 * Counts operations by outcome and measures their latency. A client's operation is measured once,
 * at the client, including any retries. An operation that the scenario submits directly to a node
 * is measured at the coordinator.
 */

import type { Address } from '../../host/base/address';
import type { Outcome } from '../../hash-table/messages/store-events';
import type { Reason } from '../../hash-table/messages/store-messages';
import type { EventSink, ViewFor } from '../../host/base/events';
import { isAnswered, type OperationEnd } from '../../history/operation-span';
import type { OverdueTest, PendingOperation } from './overdue';
import { isPreload } from '../../hash-table/messages/request-numbers';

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

interface InFlightOperation extends PendingOperation {
  /**
   * The operation's coordinator; if it crashes, the outcome is unknown. Undefined for a client's
   * operation, because the client retries after a crash.
   */
  readonly coordinator: Address | undefined;
}

export class OperationCounter implements EventSink {
  readonly kinds = ['invoked', 'completed', 'asked', 'answered', 'crashed', 'stopped'] as const;
  /** In-flight operations, keyed by client and request number. */
  private readonly inFlight = new Map<string, InFlightOperation>();
  /** Number of operations whose coordinator went down before it reported an outcome. */
  private abandoned = 0;
  private answered = 0;
  /**
   * A latency histogram for each outcome, mapping latency to operation count. The maps stay small,
   * because even a long run has few distinct latencies.
   */
  private readonly histograms = new Map<Outcome | FailureKind, Map<number, number>>();

  on({ kind, node, time, data }: ViewFor<OperationCounter>): void {
    if (kind === 'crashed' || kind === 'stopped') {
      this.abandon(node);
      return;
    }
    const isClientEvent = kind === 'asked' || kind === 'answered';
    // Count a client's operation once, from the client's own events, and ignore the coordinator's
    // events for each attempt.
    if (isClientEvent !== data.client > 0 || isPreload(data)) return;
    const id = `${data.client} ${data.request}`;
    if (kind === 'asked' || kind === 'invoked') {
      const coordinator = isClientEvent ? undefined : node;
      this.inFlight.set(id, { client: data.client, since: time, coordinator });
    } else this.end(id, data, time);
  }

  finish(isOverdue: OverdueTest = () => false): OperationCounts {
    const byReason = {
      notFound: this.summarize('notFound'),
      alreadyExists: this.summarize('alreadyExists'),
      mismatch: this.summarize('mismatch'),
      other: this.summarize('other'),
    };
    const [ok, fail, unknown] = [
      this.summarize('ok'),
      this.summarize('fail'),
      this.summarize('unknown'),
    ];
    const overdue = [...this.inFlight.values()].filter(isOverdue).length;
    const ended = ok.count + fail.count + unknown.count + this.abandoned + overdue;
    return {
      ok,
      fail: { ...fail, byReason },
      unknown: { ...unknown, count: unknown.count + this.abandoned + this.inFlight.size },
      availability: { answered: this.answered, ended },
    };
  }

  private summarize(group: Outcome | FailureKind): OutcomeCounts {
    const histogram = [...(this.histograms.get(group) ?? [])].sort(([a], [b]) => a - b);
    const count = histogram.reduce((sum, [, times]) => sum + times, 0);
    return { count, latencyTicks: percentiles(histogram, count) };
  }

  private end(id: string, { outcome, reason }: OperationEnd, time: number): void {
    const operation = this.inFlight.get(id);
    if (operation === undefined) return;
    this.inFlight.delete(id);
    const ticks = time - operation.since;
    this.record(outcome, ticks);
    if (isAnswered({ outcome, reason })) this.answered++;
    if (outcome === 'fail') this.record(classifyFailure(reason), ticks);
  }

  private record(group: Outcome | FailureKind, ticks: number): void {
    const histogram = this.histograms.get(group) ?? new Map<number, number>();
    histogram.set(ticks, (histogram.get(ticks) ?? 0) + 1);
    this.histograms.set(group, histogram);
  }

  private abandon(node: Address): void {
    for (const [id, { coordinator }] of this.inFlight) {
      if (coordinator !== node) continue;
      this.inFlight.delete(id);
      this.abandoned++;
    }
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
