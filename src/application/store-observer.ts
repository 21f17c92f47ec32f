/** Looks into the nodes of a transparent store, and tells the run's sinks what has changed. */

import type { Address } from '../host/base/address';
import type { Look, RecordChange } from '../host/base/look';
import { CustomStoreNode } from '../plugins/running/custom-store-node';
import type { Kernel } from '../simulation/kernel';
import type { PluginMonitors } from './plugin-monitors';

/** A look visits every record of a node, so a node with more is not looked at after every tick. */
const FEW_RECORDS = 250;
/** For each multiple of this many records in the cluster, regular looks are one interval further apart. */
const RECORDS_PER_INTERVAL = 200;

type Records = ReadonlyMap<string, string | undefined>;

export class StoreObserver {
  /** The records of each running node at its latest look. */
  private readonly seen = new Map<Address, Records>();
  private readonly placed = new Map<string, readonly Address[]>();
  /** The nodes whose store has run since their latest look. */
  private readonly touched = new Set<Address>();
  /** Whether no store has run since the latest regular look. */
  private isAsSeen = true;
  private hasRegularLookDue = false;
  private pausedUntil = 0;
  private hasTickLookDue = false;
  /** Whether a view has changed since all keys were last placed. */
  private mayHaveMoved = false;

  /** @param intervalTicks the least time between two regular looks, other than those before a fault */
  constructor(
    private readonly kernel: Kernel,
    private readonly monitors: PluginMonitors,
    private readonly intervalTicks: number,
  ) {
    monitors.of('store')!.onHandled = this.onHandled.bind(this);
    kernel.beforeStartOrStop = this.look.bind(this, true);
    kernel.subscribe({
      kinds: ['crashed', 'stopped'],
      on: ({ node }) => {
        this.seen.delete(node);
      },
    });
  }

  /** Whether the sinks may lack the current records of a node. */
  get isBehind(): boolean {
    return this.touched.size > 0;
  }

  look(isRegular: boolean, nodes: Iterable<Address> = this.touched): void {
    const look = this.monitors.evaluate('`stored` or `replicasOf`', (): Look => {
      const changes = [...nodes].flatMap((node) => this.changesOn(node));
      return { changes, placements: this.place(changes, isRegular), isRegular };
    });
    if (isRegular) this.isAsSeen = true;
    this.kernel.log.publish(look);
  }

  /** Returns undefined unless a running node has its own `replicasOf`. */
  replicasOf(key: string): readonly Address[] | undefined {
    return this.monitors.evaluate('`replicasOf`', () => this.witness()?.ownReplicasOf(key));
  }

  private onHandled(node: Address, handler: string): void {
    const { kernel } = this;
    if (this.isAsSeen) kernel.log.publish({ changes: [], placements: [], isRegular: false });
    this.isAsSeen = false;
    this.touched.add(node);
    this.mayHaveMoved ||= handler === 'onMembershipChange';
    if (!this.hasRegularLookDue) {
      this.hasRegularLookDue = true;
      const at = Math.max(kernel.now, this.pausedUntil) + this.intervalTicks;
      kernel.at(at, 'application', this.lookRegularly.bind(this));
    }
    if (this.hasTickLookDue || !kernel.log.needsEveryLook) return;
    this.hasTickLookDue = true;
    kernel.at(kernel.now, 'application', () => {
      this.hasTickLookDue = false;
      const isSmall = (each: Address) => (this.seen.get(each)?.size ?? 0) <= FEW_RECORDS;
      this.look(false, [...this.touched].filter(isSmall));
    });
  }

  /** The pause after a look grows with its cost, so looking takes a bounded share of a run. */
  private lookRegularly(): void {
    const { kernel } = this;
    this.look(true);
    const records = [...this.seen.values()].reduce((sum, { size }) => sum + size, 0);
    const pauseTicks = Math.floor(records / RECORDS_PER_INTERVAL) * this.intervalTicks;
    this.pausedUntil = kernel.now + pauseTicks;
    this.hasRegularLookDue = false;
  }

  private changesOn(node: Address): RecordChange[] {
    this.touched.delete(node);
    const records = this.storeAt(node)?.records();
    if (records === undefined) return [];
    const before: Records = this.seen.get(node) ?? new Map();
    this.seen.set(node, records);
    const changes: RecordChange[] = [];
    let kept = 0;
    for (const [key, value] of records) {
      const wasStored = before.has(key);
      if (wasStored) kept++;
      if (!wasStored || before.get(key) !== value)
        changes.push({ node, key, isStored: true, value });
    }
    if (kept === before.size) return changes;
    for (const key of before.keys())
      if (!records.has(key)) changes.push({ node, key, isStored: false, value: undefined });
    return changes;
  }

  /** Places the new keys, or all keys if they may have moved. */
  private place(changes: readonly RecordChange[], isRegular: boolean): Look['placements'] {
    const keys = new Set(changes.flatMap(({ key }) => (this.placed.has(key) ? [] : key)));
    if (isRegular || this.mayHaveMoved) for (const key of this.placed.keys()) keys.add(key);
    this.mayHaveMoved = false;
    const witness = keys.size === 0 ? undefined : this.witness();
    if (witness === undefined) return [];
    return [...keys].flatMap((key) => {
      const replicas = witness.ownReplicasOf(key)!;
      if (this.placed.get(key)?.join() === replicas.join()) return [];
      this.placed.set(key, replicas);
      return [[key, replicas] as const];
    });
  }

  /** Of the nodes with their own placement, returns the one whose view is closest to the truth. */
  private witness(): CustomStoreNode | undefined {
    const up = this.kernel.upNodes();
    let best: { store: CustomStoreNode; errors: number } | undefined;
    for (const node of up) {
      const store = this.storeAt(node);
      if (store?.placesKeys !== true) continue;
      const members = store.ringVersion().owners.map(({ address }) => address);
      const right = members.filter((member) => this.kernel.isUp(member)).length;
      const errors = members.length - right + (up.length - right);
      if (errors === 0) return store;
      if (errors < (best?.errors ?? Infinity)) best = { store, errors };
    }
    return best?.store;
  }

  storeAt(node: Address): CustomStoreNode | undefined {
    const reactor = this.kernel.reactorOf(node);
    return reactor instanceof CustomStoreNode ? reactor : undefined;
  }
}
