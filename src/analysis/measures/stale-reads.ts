/** Counts the reads that `acknowledgedWritesSurvive` or `deletesStayDeleted` would report. */

import { isPlanted, isPreload } from '../../hash-table/messages/request-numbers';
import { endEventKind, startEventKind } from '../../history/operation-span';
import { requestKey, type RequestKey } from '../../history/request-key';
import {
  createView,
  type EventName,
  type EventSink,
  type EventView,
  hasKind,
} from '../../host/base/events';
import type { Scenario } from '../../scenario/model/scenario';
import { hasAtomicOperations } from '../trackers/atomic-workload';
import { earlyExpiryTicks } from '../state/early-expiry';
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
const PUT_KINDS = ['invoked', 'completed'] as const;

export class StaleReadCollector implements EventSink {
  readonly kinds: readonly EventName[];
  private readonly tracker: StaleReadDetector | SiblingTracker;
  private readonly input: EventSink;
  /** For each preloaded key that the tracker has not seen, the latest event of its put. */
  private readonly deferred = new Map<string, EventView<'invoked' | 'completed'>>();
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
    const { key } = event.data;
    const held = this.deferred.get(key);
    const isPut = hasKind(event, PUT_KINDS) && isPreload(event.data) && !isPlanted(event.data);
    if (isPut && (event.kind === 'invoked' || held !== undefined)) {
      this.deferred.set(key, event.copy());
      return true;
    }
    if (held === undefined) return false;
    this.deferred.delete(key);
    // Nothing happened to the key while the put ran, so it may as well have begun when it ended.
    if (held.kind === 'completed') this.input.on(startOf(held));
    this.input.on(held);
    return false;
  }

  private count(id: RequestKey, time: number): () => void {
    const belowMs = this.reading.get(id)!;
    const bucket = this.buckets.getOrInsertComputed(belowMs, () => ({ reads: 0, stale: 0 }));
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

function startOf({ id, time, node, data }: EventView<'completed'>): EventView {
  const { client, request, operation, key, value } = data;
  const kind = 'invoked';
  return createView({
    id,
    time,
    node,
    kind,
    data: { kind, client, request, operation, key, value },
  });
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
