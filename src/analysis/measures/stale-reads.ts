/** Counts the reads that `acknowledgedWritesSurvive` or `deletesStayDeleted` would report. */

import { isPreload } from '../../hash-table/messages/request-numbers';
import { endEventKind, startEventKind } from '../../history/operation-span';
import { requestKey, type RequestKey } from '../../history/request-key';
import { type EventName, type EventSink, type EventView, hasKind } from '../../host/base/events';
import type { Scenario } from '../../scenario/model/scenario';
import { hasAtomicOperations } from '../trackers/atomic-workload';
import { earlyExpiryTicks } from '../trackers/early-expiry';
import { withForgottenRequests } from '../trackers/forgotten-requests';
import { SiblingTracker } from '../trackers/sibling-tracker';
import { StaleReadDetector } from '../trackers/stale-read-detector';

/** How many reads missed a write or a delete that was acknowledged before they began. */
export interface StaleReadMeasures {
  /** Number of reads that returned a value or found the key missing. */
  readonly reads: number;
  /** How many of them were stale. */
  readonly stale: number;
  /** True if some reads could not be judged, because of a clock fault or a memory limit. */
  readonly isLowerBound: boolean;
  /**
   * The reads of written keys, by the time from the key's last acknowledged write to the start of the
   * read. Buckets end before 0.1, 0.2, 0.5, 1, 2, 5 ms and so on. Empty ones are omitted.
   */
  readonly byAge: readonly {
    readonly belowMs: number;
    readonly reads: number;
    readonly stale: number;
  }[];
}

const OPERATION_KINDS = ['asked', 'invoked', 'answered', 'completed'] as const;

export class StaleReadCollector implements EventSink {
  readonly kinds: readonly EventName[];
  private readonly tracker: StaleReadDetector | SiblingTracker;
  private readonly input: EventSink;
  /** The preload events that the tracker has not seen; null once an operation has used the key. */
  private readonly deferred = new Map<string, EventView[] | null>();
  private readonly writtenAt = new Map<string, number>();
  /** The bucket of each read in progress; Infinity if its key has not been written. */
  private readonly reading = new Map<RequestKey, number>();
  private readonly buckets = new Map<number, { reads: number; stale: number }>();

  /** Returns undefined if programs or atomic operations write values that the log does not show. */
  static of(scenario: Scenario, onStale?: (time: number) => void): StaleReadCollector | undefined {
    const isPlain = scenario.apps === undefined && !hasAtomicOperations(scenario.workload);
    return isPlain ? new StaleReadCollector(scenario, onStale) : undefined;
  }

  private constructor(
    private readonly scenario: Scenario,
    private readonly onStale?: (time: number) => void,
  ) {
    this.tracker =
      scenario.cluster.store?.clock === 'vector'
        ? new SiblingTracker(earlyExpiryTicks(scenario))
        : StaleReadDetector.of(scenario);
    this.tracker.onRead = (id, time) => this.count(id, time);
    this.input = withForgottenRequests(this.tracker, scenario);
    this.kinds = this.input.kinds;
  }

  on(event: EventView): void {
    const isOperation = hasKind(event, OPERATION_KINDS);
    if (isOperation && this.defers(event)) return;
    this.input.on(event);
    if (!isOperation || isPreload(event.data)) return;
    const { kind, time, data } = event;
    if (kind === endEventKind(data)) {
      if (data.operation === 'read') this.reading.delete(requestKey(data));
      else if (data.outcome === 'ok') this.writtenAt.set(data.key, time);
    } else if (kind === startEventKind(data) && data.operation === 'read') {
      const age = time - (this.writtenAt.get(data.key) ?? -Infinity);
      this.reading.set(requestKey(data), bucketOf(age * (this.scenario.tickMicros ?? 1e6)));
    }
  }

  finish(): StaleReadMeasures {
    const { tracker } = this;
    const all = Array.from(this.buckets, ([belowMs, counts]) => ({ belowMs, ...counts }));
    const skewed =
      tracker instanceof SiblingTracker
        ? tracker.excusedByClockFaults
        : tracker.undecidedByClockFaults;
    return {
      ...readsWithin(all, Infinity),
      isLowerBound: skewed > 0 || Object.values(tracker.undecidedCounts).some((count) => count > 0),
      byAge: all.filter(({ belowMs }) => belowMs < Infinity).sort((a, b) => a.belowMs - b.belowMs),
    };
  }

  /** Holds back the preloading of a key until it is used, because most preloaded keys never are. */
  private defers(event: EventView<(typeof OPERATION_KINDS)[number]>): boolean {
    const held = this.deferred.get(event.data.key);
    if (held === null) return false;
    const isHeld = isPreload(event.data);
    this.deferred.set(event.data.key, isHeld ? (held ?? []).concat(event.copy()) : null);
    if (!isHeld) for (const each of held ?? []) this.input.on(each);
    return isHeld;
  }

  private count(id: RequestKey, time: number): () => void {
    const belowMs = this.reading.get(id)!;
    const bucket = this.buckets.get(belowMs) ?? { reads: 0, stale: 0 };
    this.buckets.set(belowMs, bucket);
    bucket.reads++;
    let isCounted = false;
    return () => {
      if (isCounted) return;
      isCounted = true;
      bucket.stale++;
      this.onStale?.(time);
    };
  }
}

/** Adds up the reads that began less than `ms` after a write. */
export function readsWithin(
  byAge: StaleReadMeasures['byAge'],
  ms: number,
): Record<'reads' | 'stale', number> {
  const sumOf = (field: 'reads' | 'stale') =>
    byAge.reduce((sum, bucket) => sum + (bucket.belowMs <= ms ? bucket[field] : 0), 0);
  return { reads: sumOf('reads'), stale: sumOf('stale') };
}

function bucketOf(micros: number): number {
  if (micros === Infinity) return Infinity;
  for (let decade = 100; ; decade *= 10)
    for (const factor of [1, 2, 5]) if (micros < factor * decade) return (factor * decade) / 1000;
}
