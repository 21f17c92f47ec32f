/**
 * Measures what the store's quorums and ring cost and provide. This follows every key, so it is
 * separate from `MeasureCollector`, and runs only for a caller that shows the result.
 */

import type { RunRecord } from '../../history/run';
import { nodeName, type NodeName } from '../../host/base/address';
import type { EventSink, EventView } from '../../host/base/events';
import { showsRecords } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { FaultSpans } from '../state/fault-spans';
import type { ReplicaTracker } from '../state/replica-tracker';
import { type FaultImpact, FaultImpactCollector } from './fault-impact';
import type { KindCount } from './message-load';
import { OperationCounter, type OperationLatency } from './operation-counts';
import { StaleReadCollector, type StaleReadMeasures } from './stale-reads';
import { UnderReplication } from './under-replication';

/** The latency, freshness, repairs and balance of the store. Times are in ticks. */
export interface KeyValueMeasures {
  /** Undefined if there was no read. */
  readonly readLatency: OperationLatency | undefined;
  /** Covers every operation other than a read; undefined if there was none. */
  readonly writeLatency: OperationLatency | undefined;
  /** The operations before, during and after the faults; undefined without faults or operations. */
  readonly faultImpact: FaultImpact | undefined;
  /** Undefined if the scenario has atomic operations or apps. */
  readonly staleReads: StaleReadMeasures | undefined;
  /** Undefined for a custom store that is not transparent, or that had more than 250 keys on a node. */
  readonly replication?: {
    /** The time during which some key had a replica that was down or lacked its value. */
    readonly underReplicatedTicks: number;
    /** The most keys that were under-replicated at once. */
    readonly peakKeys: number;
    /** The number of keys that were still under-replicated at the end. */
    readonly keysAtEnd: number;
    /** The time during which a change of the operator-managed ring was in progress. */
    readonly ringChangeTicks: number;
    /**
     * The keys that nodes received because the ring gave them those keys, or because they had lost
     * their data. Hints and other repairs do not count, and neither do repeated transmissions.
     */
    readonly keysStreamed: number;
    /** The records sent for stabilization, streaming or repair; 0 for a custom store. Each transmission counts. */
    readonly keysMoved: number;
    /** The size of those messages. */
    readonly bytesMoved: number;
  };
  /** Shares are fractions from 0 to 1. Undefined for a custom store that is not transparent. */
  readonly balance?: {
    /** The number of keys that have a value at the end. */
    readonly keys: number;
    /** The share of those keys that each live node stores. */
    readonly keyShares: Readonly<Record<NodeName, number>>;
    /** Each node's share of the messages that nodes sent. */
    readonly messageShares: Readonly<Record<NodeName, number>>;
  };
}

export class KeyValueCollector {
  /** They are independent of each other, and need only the events of the level `outcomes`. */
  readonly sinks: readonly EventSink[];
  private readonly impact = new FaultImpactCollector();
  private readonly operations = new OperationCounter(this.impact);
  private readonly faults: FaultSpans;
  private readonly staleReads: StaleReadCollector | undefined;
  private readonly replication: UnderReplication | undefined;
  private readonly ringChanges = new RingChangeTime();

  /** Returns undefined if the scenario has no store. */
  static of(scenario: Scenario): KeyValueCollector | undefined {
    return scenario.cluster.store && new KeyValueCollector(scenario);
  }

  private constructor(scenario: Scenario) {
    this.faults = new FaultSpans(scenario.cluster);
    this.staleReads = StaleReadCollector.of(scenario);
    if (showsRecords(scenario.cluster)) this.replication = new UnderReplication(scenario);
    const sinks = [
      this.operations,
      this.faults,
      this.staleReads,
      this.replication,
      this.ringChanges,
    ];
    this.sinks = sinks.filter((sink) => sink !== undefined);
  }

  /** @param sentByNode the number of messages that each node sent, starting with n1 */
  finish(
    run: RunRecord,
    sent: readonly KindCount[],
    sentByNode: readonly number[],
  ): KeyValueMeasures {
    const now = run.counts.ticks ?? run.scenario.durationTicks;
    const copies = sent.find(({ kind }) => kind === 'copy');
    return {
      ...this.operations.latencies(run),
      faultImpact: this.impact.finish(run, this.faults.finish(run), this.operations.remaining(run)),
      staleReads: this.staleReads?.finish(),
      ...(this.replication?.isExact && {
        replication: {
          ...this.replication.finish(now),
          ringChangeTicks: this.ringChanges.ticksUntil(now),
          keysStreamed: this.replication.streamed.count,
          keysMoved: copies?.sent ?? 0,
          bytesMoved: copies?.bytes ?? 0,
        },
      }),
      ...(this.replication && {
        balance: balanceOf(this.replication.tracker, sentByNode, now),
      }),
    };
  }
}

class RingChangeTime implements EventSink {
  readonly kinds = ['ringChanged'] as const;
  private newest = { epoch: 0, time: 0, isMoving: false, ticks: 0 };

  on({ time, data: { epoch, moving } }: EventView<'ringChanged'>): void {
    if (epoch > this.newest.epoch)
      this.newest = { epoch, time, isMoving: moving.length > 0, ticks: this.ticksUntil(time) };
  }

  ticksUntil(now: number): number {
    const { time, isMoving, ticks } = this.newest;
    return ticks + (isMoving ? now - time : 0);
  }
}

function balanceOf(tracker: ReplicaTracker, sentByNode: readonly number[], now: number) {
  const values = [...tracker.keys.values()].filter((key) => key.isWritten && now < key.expiresAt);
  const stored = new Map([...tracker.up].sort((a, b) => a - b).map((node) => [node, 0]));
  for (const { held } of values)
    for (const node of held.keys()) if (stored.has(node)) stored.set(node, stored.get(node)! + 1);
  const sharesOf = (counts: readonly (readonly [number, number])[], all: number) =>
    Object.fromEntries(
      all === 0 ? [] : counts.map(([node, count]) => [nodeName(node), count / all]),
    );
  const sent = sentByNode.map((count, i) => [i + 1, count] as const);
  const messages = sentByNode.reduce((sum, count) => sum + count, 0);
  return {
    keys: values.length,
    keyShares: sharesOf([...stored], values.length),
    messageShares: sharesOf(sent, messages),
  };
}

/** Returns the nodes with their shares, largest first. */
export function ranked(shares: Readonly<Record<string, number>> = {}): [string, number][] {
  return Object.entries(shares).sort(([, a], [, b]) => b - a);
}
