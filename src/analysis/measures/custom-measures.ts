/** Summarizes the samples that plug-ins pass to `host.measure`. */

import type { EventSink, ViewFor } from '../../host/base/events';
import { percentiles } from './operation-counts';

/** The statistics of one quantity that a plug-in measured, over all nodes. */
export type Measurement = Readonly<
  Record<'count' | 'mean' | 'min' | 'p50' | 'p95' | 'p99' | 'max', number>
>;

export class CustomMeasureCollector implements EventSink {
  readonly kinds = ['measured'] as const;
  /** For each name, how often each value occurred. */
  private readonly histograms = new Map<string, Map<number, number>>();

  on({ data: { name, sample } }: ViewFor<CustomMeasureCollector>): void {
    const histogram = this.histograms.getOrInsertComputed(name, () => new Map());
    histogram.set(sample, (histogram.get(sample) ?? 0) + 1);
  }

  finish(): Record<string, Measurement> | undefined {
    const entries = [...this.histograms].map(([name, histogram]) => {
      const sorted = [...histogram].sort(([a], [b]) => a - b);
      const count = sorted.reduce((sum, [, times]) => sum + times, 0);
      const mean = sorted.reduce((sum, [value, times]) => sum + value * times, 0) / count;
      const min = sorted[0]![0];
      const max = sorted.at(-1)![0];
      return [name, { count, mean, min, ...percentiles(sorted, count)!, max }] as const;
    });
    return entries.length === 0 ? undefined : Object.fromEntries(entries);
  }
}
