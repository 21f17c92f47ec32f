/**
 * Compares where the nodes of a transparent store place its keys. A store may spread its tokens by
 * messages, so the comparisons follow each change of a view or fault at growing intervals.
 */

import { VIEW_CHANGES } from '../analysis/state/views';
import { type Address, isClient } from '../host/base/address';
import { type EventSink, hasKind, type ViewFor } from '../host/base/events';
import type { PlacementComparison, PlacementConflict } from '../host/base/look';
import type { CustomStoreNode } from '../plugins/running/custom-store-node';
import type { Kernel } from '../simulation/kernel';

/** The first comparison comes after this share of the settle time. The wait then doubles. */
const FIRST_SHARE = 1 / 8;
/** Bounds the calls of `replicasOf` in one comparison, though each node is asked for one key. */
const CALLS_MAX = 2000;

export class PlacementComparer implements EventSink {
  readonly kinds = [
    ...VIEW_CHANGES,
    ...(['started', 'crashed', 'stopped', 'paused', 'resumed', 'changed'] as const),
    'invoked',
  ] as const;
  /** For each node, the ID of the last change to its view. */
  private readonly viewEvents = new Map<Address, number>();
  private readonly keys = new Set<string>();
  private since = 0;
  private share = FIRST_SHARE;
  private alarm = Infinity;

  constructor(
    private readonly kernel: Kernel,
    private readonly settleTicks: number,
    private readonly storeAt: (node: Address) => CustomStoreNode | undefined,
    private readonly publish: (compare: () => PlacementComparison | undefined) => void,
  ) {}

  on(event: ViewFor<PlacementComparer>): void {
    const { kind, id, node, time, data } = event;
    if (hasKind(event, VIEW_CHANGES)) this.viewEvents.set(node, id);
    if (kind === 'invoked') {
      if (this.keys.size < CALLS_MAX) this.keys.add(data.key);
    } else if (!isClient(node)) {
      this.since = time;
      this.share = FIRST_SHARE;
      this.setAlarm();
    }
  }

  private get dueAt(): number {
    return this.since + Math.ceil(this.share * this.settleTicks);
  }

  private setAlarm(): void {
    const at = this.dueAt;
    if (at >= this.alarm) return;
    this.alarm = at;
    this.kernel.at(at, 'application', () => {
      if (this.alarm !== at) return;
      this.alarm = Infinity;
      if (this.dueAt === at) {
        this.publish(this.compare.bind(this));
        this.share += Math.min(this.share, 1);
      }
      this.setAlarm();
    });
  }

  private compare(): PlacementComparison | undefined {
    const { kernel, storeAt, since } = this;
    const nodes = kernel
      .upNodes()
      .filter((node) => !kernel.isPaused(node) && storeAt(node)?.placesKeys);
    if (nodes.length === 0) return undefined;
    const keys = [...this.keys].slice(0, Math.ceil(CALLS_MAX / nodes.length));
    const byView = Map.groupBy(nodes, (node) =>
      sorted(
        storeAt(node)!
          .ringVersion()
          .owners.map(({ address }) => address),
      ).join(),
    );
    let compared = 0;
    for (const group of byView.values().filter(({ length }) => length > 1)) {
      for (const key of keys) {
        compared++;
        const conflict = this.conflictOf(key, group);
        if (conflict !== undefined) return { since, compared, conflict };
      }
    }
    return { since, compared };
  }

  private conflictOf(key: string, nodes: readonly Address[]): PlacementConflict | undefined {
    const [first, ...others] = nodes.map((node) => ({
      node,
      replicas: sorted(this.storeAt(node)!.replicasOf(key)),
      event: this.viewEvents.get(node) ?? 0,
    }));
    const other = others.find(({ replicas }) => replicas.join() !== first!.replicas.join());
    return other && { key, sides: [first!, other] };
  }
}

function sorted(nodes: Address[]): Address[] {
  return nodes.sort((a, b) => a - b);
}
