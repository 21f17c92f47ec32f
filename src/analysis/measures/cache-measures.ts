/** Measures the read caches of the clients that run the client library. */

import { type EventSink, type EventView, type EventName, hasKind } from '../../host/base/events';
import type { Scenario } from '../../scenario/model/scenario';
import { type MeasuredRead, StalenessTracker } from '../trackers/staleness-tracker';

/** Totals over the clients that run the client library. */
export interface CacheMeasures {
  /** Number of reads that returned a value or found the key missing. */
  readonly reads: number;
  /** Number of reads that used a cached value. With `validate`, a quorum confirmed it first. */
  readonly hits: number;
  /** Number of reads whose result had been superseded by an acknowledged write when they began. */
  readonly staleReads: number;
  /** Time from the superseding write to the stale read, in ticks; undefined if no read was stale. */
  readonly staleTicks: { readonly mean: number; readonly max: number } | undefined;
  /** Number of invalidations that clients received. */
  readonly invalidations: number;
  /** Number of keys that clients read ahead. */
  readonly prefetches: number;
  /** Number of prefetches that never led to a hit. */
  readonly wastedPrefetches: number;
}

export class CacheMeasureCollector implements EventSink {
  readonly kinds: readonly EventName[];
  private readonly staleness: StalenessTracker;
  private readonly counts = {
    hit: 0,
    prefetchHit: 0,
    miss: 0,
    cacheInvalidated: 0,
    prefetching: 0,
  };
  private readonly stale = { count: 0, sum: 0, max: 0 };
  private reads = 0;

  private constructor(scenario: Scenario, libraryCount: number) {
    this.staleness = new StalenessTracker(scenario, (read) => {
      if (read.client >= 1 && read.client <= libraryCount) this.onRead(read);
    });
    this.kinds = ['cacheRead', 'cacheInvalidated', 'prefetching', ...this.staleness.kinds];
  }

  /** Returns undefined unless the scenario has a `cache` section. */
  static of(scenario: Scenario): CacheMeasureCollector | undefined {
    const { workload } = scenario;
    if ('course' in workload || workload.clients?.cache === undefined) return undefined;
    return new CacheMeasureCollector(scenario, workload.clients.libraryCount!);
  }

  on(event: EventView): void {
    const { kind } = event;
    if (kind === 'cacheInvalidated' || kind === 'prefetching') this.counts[kind]++;
    else if (kind === 'cacheRead') this.counts[event.data.result]++;
    else if (hasKind(event, this.staleness.kinds)) this.staleness.on(event);
  }

  finish(): CacheMeasures {
    const { hit, prefetchHit, cacheInvalidated, prefetching } = this.counts;
    const { count, sum, max } = this.stale;
    return {
      reads: this.reads,
      hits: hit + prefetchHit,
      staleReads: count,
      staleTicks: count === 0 ? undefined : { mean: sum / count, max },
      invalidations: cacheInvalidated,
      prefetches: prefetching,
      wastedPrefetches: prefetching - prefetchHit,
    };
  }

  private onRead({ staleTicks }: MeasuredRead): void {
    this.reads++;
    if (staleTicks === 0) return;
    this.stale.count++;
    this.stale.sum += staleTicks;
    this.stale.max = Math.max(this.stale.max, staleTicks);
  }
}
