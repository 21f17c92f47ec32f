/** Creates the event sinks that checks need, on first use, and shares them between checks. */

import { ringPlan, type Scenario } from '../../scenario/scenario';
import type { EventSink } from '../../node/events';
import { Copies } from './copies';
import { earlyExpiryTicks } from './early-expiry';
import { Forgotten } from './forgotten';
import { Ledger } from './ledger';
import { QuorumsKeepAcknowledged } from './quorums-keep-acknowledged';
import { WritesReachQuorum } from './writes-reach-quorum';

export class Folds {
  /** The sinks created so far. The caller must attach them to the run. */
  readonly sinks: EventSink[] = [];
  private readonly made = new Map<unknown, EventSink>();

  constructor(private readonly cluster: Scenario['cluster']) {}

  of<T extends EventSink>(Fold: new () => T): T {
    return this.once(Fold, () => new Fold());
  }

  /** Registers a sink that is not shared with other checks. */
  add<T extends EventSink>(fold: T): T {
    this.sinks.push(fold);
    return fold;
  }

  /** @param replicaCount number of nodes that should hold each key */
  copies(wanted: number): Copies {
    return this.once(wanted, () => new Copies(wanted, ringPlan(this.cluster)));
  }

  ledger(scenario: Scenario): Ledger {
    return this.once(Ledger, () => new Ledger(earlyExpiryTicks(scenario)));
  }

  forgotten(): Forgotten {
    const { store } = this.cluster;
    return this.once(Forgotten, () => new Forgotten(store?.graceTicks ?? Infinity));
  }

  /** Returns the shared instance of a sink that depends on the purge tracker. */
  withForgotten<T extends EventSink>(Fold: new (forgotten: Forgotten) => T): T {
    const forgotten = this.forgotten();
    return this.once(Fold, () => new Fold(forgotten));
  }

  writesReachQuorum(): WritesReachQuorum {
    const { store } = this.cluster;
    return this.once(WritesReachQuorum, () => new WritesReachQuorum(store?.writeQuorum ?? 0));
  }

  quorumsKeepAcknowledged(): QuorumsKeepAcknowledged {
    const { store } = this.cluster;
    return this.once(QuorumsKeepAcknowledged, () => {
      const copies = new Copies(store?.replicas ?? 0, ringPlan(this.cluster));
      const forgotten = new Forgotten(store?.graceTicks ?? Infinity);
      return new QuorumsKeepAcknowledged(store?.readQuorum ?? 0, copies, forgotten);
    });
  }

  private once<T extends EventSink>(key: unknown, make: () => T): T {
    const known = this.made.get(key) as T | undefined;
    if (known !== undefined) return known;
    const fold = this.add(make());
    this.made.set(key, fold);
    return fold;
  }
}
