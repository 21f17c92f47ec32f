/** Collects all membership and store measurements of a run. */

import type { Scenario } from '../../scenario/model/scenario';
import type { EventSink } from '../../host/base/events';
import { settleTicksOf } from './settle-time';
import { CacheMeasureCollector, type CacheMeasures } from './cache-measures';
import { DetectionTracker, type MeasuredFailure } from './detection';
import { type BusiestNode, OverloadCollector, type Throughput } from './overload';
import { type SentCount, type MessageLoad, computeMessageLoad, UpTime } from './message-load';
import { type StoreMeasures, StoreMeasureCollector } from './store-measures';
import type { KeyValueMeasures } from './key-value-measures';
import { runsOnlyPlugin } from '../../scenario/model/under-test';
import { CustomMeasureCollector, type Measurement } from './custom-measures';
import { noticeTicksOf } from '../../scenario/model/cluster-plugins';
import type { UnfinishedService } from '../../simulation/cpu';
import { TransferNote } from './transfer-note';
import { workloadClientsOf } from '../../scenario/model/machines';

/** The measurements of a run. Times are in ticks. */
export interface Measures {
  /** Node crashes in chronological order, with their detection times. */
  readonly failures: readonly MeasuredFailure[];
  /**
   * Number of crashes omitted from `failures`, because at most 1,000 crashes can be tracked at
   * once.
   */
  readonly failuresLeftOut: number;
  /** Number of times that a live node was suspected, counted once per suspecting node. */
  readonly falseSuspicions: number;
  /** Number of times that a node removed a live node from its view. */
  readonly falseRemovals: number;
  /**
   * Suspicions of a node that had just restarted, by nodes that had not learned of that. They may
   * concern its crash, so `falseSuspicions` excludes them.
   */
  readonly excusedSuspicions: number;
  /** The same for removals, which `falseRemovals` excludes. */
  readonly excusedRemovals: number;
  /**
   * How often a node wrongly suspects one given peer, per hour in which both are up. Unlike the
   * count, it can be compared between cluster sizes. A tick without a length counts as a second.
   */
  readonly falseSuspicionRate: number;
  /** The same rate for false removals. */
  readonly falseRemovalRate: number;
  /** Network traffic per node per second, in total and by message kind. */
  readonly load: MessageLoad;
  /** The offered and the successful load; undefined unless the workload has clients. */
  readonly throughput?: Throughput;
  /** Undefined unless `cluster.cpu` is set. */
  readonly busiestNode?: BusiestNode;
  /** Measurements of the key-value store; undefined if the scenario has no store. */
  readonly store?: StoreMeasures;
  /**
   * The store's latency, stale reads, stabilization and balance. Undefined without a store, and in
   * the library if `events.leftOut` is not zero.
   */
  readonly keyValue?: KeyValueMeasures | undefined;
  /** Measurements of the clients' read caches; undefined unless `workload.cache` is set. */
  readonly cache?: CacheMeasures;
  /** What plug-ins passed to `host.measure`, by name; undefined if they measured nothing. */
  readonly custom?: Readonly<Record<string, Measurement>>;
  /** One line for each setting that distorts these figures; undefined if there is none. */
  readonly notes?: readonly string[];
}

const MICROS_PER_HOUR = 3.6e9;

export class MeasureCollector {
  /** The event listeners to attach to the run. */
  readonly sinks: readonly EventSink[];
  private readonly detection: DetectionTracker;
  private readonly overload: OverloadCollector;
  private readonly upTime = new UpTime();
  private readonly custom = new CustomMeasureCollector();
  private readonly store: StoreMeasureCollector | undefined;
  private readonly cache: CacheMeasureCollector | undefined;
  private readonly transfers: TransferNote | undefined;

  constructor(private readonly scenario: Scenario) {
    const isRecorded = scenario.cluster.recorded !== undefined;
    this.detection = new DetectionTracker(settleTicksOf(scenario), undefined, isRecorded);
    this.overload = new OverloadCollector(scenario);
    this.store =
      scenario.cluster.store === undefined
        ? undefined
        : new StoreMeasureCollector(scenario.cluster);
    this.cache = CacheMeasureCollector.of(scenario);
    const clients = scenario.rubric ? undefined : workloadClientsOf(scenario);
    this.transfers =
      clients && !scenario.cluster.customStore ? new TransferNote(scenario, clients) : undefined;
    this.sinks = [
      // A partial view omits live nodes by design, so it does not show failure detection.
      ...(runsOnlyPlugin(scenario.cluster) ? [] : [this.detection]),
      this.overload,
      this.custom,
      ...(this.transfers ? [this.transfers] : []),
      this.upTime,
      ...(this.store?.sinks ?? []),
      ...(this.cache ? [this.cache] : []),
    ];
  }

  /**
   * Returns the measurements of the run.
   * @param sent message counts by kind
   * @param now the tick at which the run ended (exclusive)
   */
  finish(
    sent: readonly SentCount[],
    now = this.scenario.durationTicks,
    unfinished: readonly UnfinishedService[] = [],
  ): Measures {
    const { detection, upTime, store, scenario } = this;
    const custom = this.custom.finish();
    const notes = this.transfers?.notes(sent) ?? [];
    const pairHours = (upTime.pairTicks(now) * (scenario.tickMicros ?? 1e6)) / MICROS_PER_HOUR;
    const rateOf = (count: number) => (pairHours === 0 ? 0 : count / pairHours);
    return {
      failures: detection.failures(now - 1 - noticeTicksOf(scenario)),
      failuresLeftOut: detection.untracked,
      falseSuspicions: detection.falseSuspicions,
      falseRemovals: detection.falseRemovals,
      excusedSuspicions: detection.lateSuspicions,
      excusedRemovals: detection.lateRemovals,
      falseSuspicionRate: rateOf(detection.falseSuspicions),
      falseRemovalRate: rateOf(detection.falseRemovals),
      load: computeMessageLoad(sent, upTime.nodeTicks(now), scenario.tickMicros),
      ...this.overload.finish(now, unfinished),
      ...(store && { store: store.finish() }),
      ...(this.cache && { cache: this.cache.finish() }),
      ...(custom && { custom }),
      ...(notes.length > 0 && { notes }),
    };
  }
}
