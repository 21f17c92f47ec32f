/**
 * Creates the event sinks (listeners) that checks need, on first use, and shares them between
 * checks.
 */

import type { Scenario } from '../../scenario/model/scenario';
import type { EventSink } from '../../host/base/events';
import { ClusterHealth } from '../state/cluster-health';
import { ReplicaTracker } from '../state/replica-tracker';
import { earlyExpiryTicks } from '../state/early-expiry';
import { PurgeTracker } from '../trackers/purge-tracker';
import { SiblingTracker } from '../trackers/sibling-tracker';
import { StaleReadDetector } from '../trackers/stale-read-detector';
import { withForgottenRequests } from '../trackers/forgotten-requests';

export class SinkRegistry {
  /** The sinks created so far. The caller must attach them to the run. */
  readonly sinks: EventSink[] = [];
  private readonly shared = new Map<unknown, EventSink>();

  constructor(private readonly scenario: Scenario) {}

  /** Returns the shared sink of a class. Every call for that class must pass the same arguments. */
  of<T extends EventSink, A extends unknown[]>(Sink: new (...args: A) => T, ...args: A): T {
    return this.getOrCreate(Sink, () => new Sink(...args));
  }

  /** Registers an event listener that belongs to a single check. */
  add<T extends EventSink>(sink: T): T {
    this.sinks.push(sink);
    return sink;
  }

  /**
   * Returns the shared replica tracker for a replication factor.
   * @param replicaCount number of nodes that should hold each key
   */
  replicaTracker(replicaCount: number): ReplicaTracker {
    return this.getOrCreate(replicaCount, () => ReplicaTracker.of(this.scenario, replicaCount));
  }

  staleReadDetector(scenario: Scenario): StaleReadDetector {
    return this.getOrCreate(
      StaleReadDetector,
      () => StaleReadDetector.of(scenario),
      (sink) => withForgottenRequests(sink, scenario),
    );
  }

  siblingTracker(scenario: Scenario): SiblingTracker {
    return this.getOrCreate(
      SiblingTracker,
      () => new SiblingTracker(earlyExpiryTicks(scenario)),
      (sink) => withForgottenRequests(sink, scenario),
    );
  }

  health(scenario: Scenario): ClusterHealth {
    return this.getOrCreate(ClusterHealth, () => new ClusterHealth(scenario));
  }

  purgeTracker(): PurgeTracker {
    const { store } = this.scenario.cluster;
    return this.getOrCreate(PurgeTracker, () => new PurgeTracker(store?.graceTicks ?? Infinity));
  }

  /** @param wrap returns the listener through which the new sink receives its events */
  private getOrCreate<T extends EventSink>(
    key: unknown,
    make: () => T,
    wrap = (sink: EventSink) => sink,
  ): T {
    return this.shared.getOrInsertComputed(key, () => {
      const sink = make();
      this.add(wrap(sink));
      return sink;
    }) as T;
  }
}
