/** Reduces a run's measurements to single numbers, for tables that compare many runs. */

import type { Measures } from './measures';
import { hasObservers, type MeasuredFailure } from './detection';
import { medianOf } from './confidence-intervals';

export type MetricUnit =
  | 'ticks'
  | 'times'
  | 'per pair per hour'
  | 'mean'
  | 'a node and second'
  | '% of operations'
  | '% of reads'
  | '% of prefetches';

interface RunMetric {
  readonly name: string;
  readonly unit: MetricUnit;
  /**
   * Computes the metric. Returns undefined if there was nothing to measure, or Infinity if the
   * measured event never happened.
   */
  readonly of: (measures: Measures) => number | undefined;
}

/** All metrics, in display order. */
export const RUN_METRICS = [
  failureMetric('first suspicion', ({ suspected }) => suspected.first),
  failureMetric('all suspect', ({ suspected }) => suspected.all),
  failureMetric('first removal', ({ removed }) => removed.first),
  failureMetric('all removed', ({ removed }) => removed.all),
  failureMetric('dissemination', disseminationTicks),
  { name: 'false suspicions', unit: 'times', of: (measures) => measures.falseSuspicions },
  { name: 'false removals', unit: 'times', of: (measures) => measures.falseRemovals },
  {
    name: 'false suspicion rate',
    unit: 'per pair per hour',
    of: (measures) => measures.falseSuspicionRate,
  },
  {
    name: 'false removal rate',
    unit: 'per pair per hour',
    of: (measures) => measures.falseRemovalRate,
  },
  {
    name: 'messages',
    unit: 'a node and second',
    of: ({ load }) => load.perNodeSecond.messages,
  },
  {
    name: 'bytes',
    unit: 'a node and second',
    of: ({ load }) => load.perNodeSecond.bytes,
  },
  { name: 'cache hits', unit: '% of reads', of: ({ cache }) => percent(cache?.hits, cache?.reads) },
  {
    name: 'stale reads',
    unit: '% of reads',
    of: ({ cache }) => percent(cache?.staleReads, cache?.reads),
  },
  { name: 'mean staleness', unit: 'ticks', of: ({ cache }) => cache?.staleTicks?.mean },
  { name: 'maximum staleness', unit: 'ticks', of: ({ cache }) => cache?.staleTicks?.max },
  {
    name: 'wasted prefetches',
    unit: '% of prefetches',
    of: ({ cache }) => percent(cache?.wastedPrefetches, cache?.prefetches),
  },
] as const satisfies readonly RunMetric[];

export type RunMetricName = (typeof RUN_METRICS)[number]['name'];

function percent(part = 0, whole = 0): number | undefined {
  return whole === 0 ? undefined : (100 * part) / whole;
}

/**
 * Returns the ticks between the first and the last observer's removal of a failed node, or
 * undefined if some observer has not removed it yet.
 */
export function disseminationTicks({ removed }: MeasuredFailure): number | undefined {
  const { first, all } = removed;
  return first === undefined || all === undefined ? undefined : all - first;
}

/**
 * Defines a metric as the median of `ticksOf` over a run's crashes. Ignores a crash if the node
 * restarted before the crash was detected, or if no node was left to detect it.
 */
function failureMetric<const Name extends string>(
  name: Name,
  ticksOf: (failure: MeasuredFailure) => number | undefined,
) {
  const of = ({ failures }: Measures): number | undefined => {
    const measurable = failures.filter(
      (failure) =>
        ticksOf(failure) !== undefined ||
        (failure.returnedAt === undefined && hasObservers(failure)),
    );
    if (measurable.length === 0) return undefined;
    const ticks = measurable.map((failure) => ticksOf(failure) ?? Infinity);
    return medianOf(ticks.sort((a, b) => (a < b ? -1 : a > b ? 1 : 0)));
  };
  return { name, unit: 'ticks', of } as const;
}
