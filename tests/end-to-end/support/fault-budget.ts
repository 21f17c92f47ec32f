/**
 * An event sink that detects fault plans beyond what the store guarantees to survive. At most W - 1
 * of a key's N replicas may be missing their data at the same time. Then at least one replica that
 * acknowledged a write survives, and the others can be rebuilt from the N - W + 1 intact replicas.
 */

import { ReplicaPlacement } from '../../../src/analysis/state/replica-placement';
import { ringPlan, type Scenario } from '../../../src/scenario/model/scenario';
import type { EventSink, EventView } from '../../../src/host/base/events';

/** The plans use five ring owners, and a majority of them must be able to vote. */
const OWNERS_LOST_MAX = 2;

interface Loss {
  readonly node: number;
  readonly from: number;
  to: number;
}

export class FaultBudget implements EventSink {
  readonly kinds = ['crashed', 'started', 'storageDamaged', 'rebuilt', 'ringChanged'] as const;
  private readonly storages = new Map<number, number>();
  private readonly crashedAt = new Map<number, number>();
  private readonly open = new Map<number, Loss>();
  private readonly losses: Loss[] = [];
  private readonly budget: number;
  private readonly ring: ReplicaPlacement;
  /** For each key, every node that was its replica at some point. */
  private readonly replicas: ReadonlyMap<string, Set<number>>;

  constructor({ cluster }: Scenario, keys: readonly string[]) {
    const { replicas, writeQuorum } = cluster.store!;
    this.budget = writeQuorum - 1;
    this.ring = new ReplicaPlacement(replicas, ringPlan(cluster));
    this.replicas = new Map(keys.map((key) => [key, new Set(this.ring.replicasOf(key))]));
  }

  on({ kind, node, time, b: storage, data }: EventView): void {
    switch (kind) {
      case 'crashed':
        this.crashedAt.set(node, time);
        break;
      case 'started':
        if ((this.storages.get(node) ?? storage) !== storage) this.lose(node);
        this.storages.set(node, storage);
        break;
      case 'storageDamaged':
        this.lose(node);
        break;
      case 'rebuilt':
        this.end(node, time);
        break;
      case 'ringChanged':
        this.ring.onRingChanged(data);
        for (const [key, nodes] of this.replicas) {
          for (const each of this.ring.replicasOf(key)) nodes.add(each);
        }
    }
  }

  /**
   * The keys for which too many replicas lost their data at the same time, or `['the ring']` if a
   * majority of owners lost their consensus state.
   */
  get exceeded(): string[] {
    if (mostAtOnce(this.losses) > OWNERS_LOST_MAX) return ['the ring'];
    return [...this.replicas.keys()].filter((key) => {
      const losses = this.losses.filter(({ node }) => this.replicas.get(key)!.has(node));
      return mostAtOnce(losses) > this.budget;
    });
  }

  /** Records a data loss, starting from the node's last crash. */
  private lose(node: number): void {
    if (this.open.has(node)) return;
    const loss = { node, from: this.crashedAt.get(node) ?? 0, to: Infinity };
    this.open.set(node, loss);
    this.losses.push(loss);
  }

  private end(node: number, time: number): void {
    const loss = this.open.get(node);
    if (loss !== undefined) loss.to = time;
    this.open.delete(node);
  }
}

/** Returns the largest number of nodes whose losses overlap one loss. */
function mostAtOnce(losses: readonly Loss[]): number {
  const counts = losses.map(({ from, to }) => {
    const atOnce = losses.filter((other) => other.from < to && from < other.to);
    return new Set(atOnce.map(({ node }) => node)).size;
  });
  return Math.max(0, ...counts);
}
