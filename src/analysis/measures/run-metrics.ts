/** Reduces a run's measurements to single numbers, for tables that compare many runs. */

import type { Measures } from './measures';
import { hasObservers, type MeasuredFailure } from './detection';
import { type KeyValueMeasures, ranked } from './key-value-measures';
import { readsWithin } from './stale-reads';
import { medianOf } from './confidence-intervals';
import { type FaultImpact, PERIODS } from './fault-impact';

export type MetricUnit =
  | 'ticks'
  | 'times'
  | 'per pair per hour'
  | 'mean'
  | 'ops/s'
  | 'per operation'
  | '% of the time'
  | 'per node per second'
  | '% of operations'
  | 'keys'
  | 'bytes'
  | '% of keys'
  | '% of messages'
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
    unit: 'per node per second',
    of: ({ load }) => load.perNodeSecond.messages,
  },
  {
    name: 'bytes',
    unit: 'per node per second',
    of: ({ load }) => load.perNodeSecond.bytes,
  },
  { name: 'offered load', unit: 'ops/s', of: ({ throughput }) => throughput?.offeredPerSecond },
  { name: 'throughput', unit: 'ops/s', of: ({ throughput }) => throughput?.answeredPerSecond },
  {
    name: 'attempts',
    unit: 'per operation',
    of: ({ throughput }) => throughput?.attemptsPerOperation,
  },
  {
    name: 'utilization',
    unit: '% of the time',
    of: ({ busiestNode }) => busiestNode && 100 * busiestNode.utilization,
  },
  {
    name: 'queueing delay',
    unit: 'ticks',
    of: ({ busiestNode }) => busiestNode?.queueingTicks.mean,
  },
  { name: 'cache hits', unit: '% of reads', of: ({ cache }) => percent(cache?.hits, cache?.reads) },
  {
    name: 'stale reads',
    unit: '% of reads',
    of: ({ cache, keyValue }) =>
      cache
        ? percent(cache.staleReads, cache.reads)
        : percent(keyValue?.staleReads?.stale, keyValue?.staleReads?.reads),
  },
  staleMetric('stale reads within 1 ms', 1),
  staleMetric('stale reads within 10 ms', 10),
  staleMetric('stale reads within 100 ms', 100),
  staleMetric('stale reads within 1 s', 1000),
  { name: 'mean staleness', unit: 'ticks', of: ({ cache }) => cache?.staleTicks?.mean },
  { name: 'maximum staleness', unit: 'ticks', of: ({ cache }) => cache?.staleTicks?.max },
  {
    name: 'wasted prefetches',
    unit: '% of prefetches',
    of: ({ cache }) => percent(cache?.wastedPrefetches, cache?.prefetches),
  },
  ...latencyMetrics('read'),
  ...latencyMetrics('write'),
  ...PERIODS.flatMap((period) => impactMetrics(`${period} faults`, period)),
  ...impactMetrics('in worst second', 'worstSecond'),
  {
    name: 'start of worst second',
    unit: 'ticks',
    of: ({ keyValue }) => keyValue?.faultImpact?.worstSecond.from,
  },
  replicationMetric('under-replicated time', 'ticks', 'underReplicatedTicks'),
  replicationMetric('under-replicated keys', 'keys', 'peakKeys'),
  replicationMetric('ring change time', 'ticks', 'ringChangeTicks'),
  replicationMetric('keys streamed', 'keys', 'keysStreamed'),
  replicationMetric('keys moved', 'keys', 'keysMoved'),
  replicationMetric('bytes moved', 'bytes', 'bytesMoved'),
  shareMetric('key'),
  shareMetric('message'),
] as const satisfies readonly RunMetric[];

export type RunMetricName = (typeof RUN_METRICS)[number]['name'];

function staleMetric<const Name extends string>(name: Name, withinMs: number) {
  const of = ({ keyValue }: Measures) => {
    const { stale, reads } = readsWithin(keyValue?.staleReads?.byAge ?? [], withinMs);
    return percent(stale, reads);
  };
  return { name, unit: '% of reads', of } as const;
}

function latencyMetrics(kind: 'read' | 'write') {
  return (['p50', 'p95', 'p99'] as const).map((rank) => {
    const of = ({ keyValue }: Measures) => keyValue?.[`${kind}Latency`]?.[rank];
    return { name: `${kind} latency ${rank}`, unit: 'ticks', of } as const;
  });
}

function impactMetrics<const When extends string>(
  when: When,
  period: Exclude<keyof FaultImpact, 'spans'>,
) {
  const periodOf = ({ keyValue }: Measures) => keyValue?.faultImpact?.[period];
  const answered = (measures: Measures) =>
    percent(periodOf(measures)?.answered, periodOf(measures)?.count);
  const latencies = (['p50', 'p99', 'max'] as const).map((rank) => {
    const of = (measures: Measures) => periodOf(measures)?.[rank];
    return { name: `${rank} ${when}`, unit: 'ticks', of } as const;
  });
  return [
    { name: `answered ${when}`, unit: '% of operations', of: answered } as const,
    ...latencies,
  ];
}

function replicationMetric<const Name extends string>(
  name: Name,
  unit: MetricUnit,
  field: keyof NonNullable<KeyValueMeasures['replication']>,
) {
  return { name, unit, of: ({ keyValue }: Measures) => keyValue?.replication?.[field] };
}

function shareMetric(kind: 'key' | 'message') {
  const of = ({ keyValue }: Measures) => {
    const [largest] = ranked(keyValue?.balance?.[`${kind}Shares`]);
    return largest && 100 * largest[1];
  };
  return { name: `largest ${kind} share`, unit: `% of ${kind}s`, of } as const;
}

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
 * restarted or the run ended too soon for its detection, or if no node was left to detect it.
 */
function failureMetric<const Name extends string>(
  name: Name,
  ticksOf: (failure: MeasuredFailure) => number | undefined,
) {
  const of = ({ failures }: Measures): number | undefined => {
    const measurable = failures.filter(
      (failure) =>
        ticksOf(failure) !== undefined ||
        (failure.returnedAt === undefined &&
          failure.isUnfinished !== true &&
          hasObservers(failure)),
    );
    if (measurable.length === 0) return undefined;
    const ticks = measurable.map((failure) => ticksOf(failure) ?? Infinity);
    return medianOf(ticks.sort((a, b) => (a < b ? -1 : a > b ? 1 : 0)));
  };
  return { name, unit: 'ticks', of } as const;
}
