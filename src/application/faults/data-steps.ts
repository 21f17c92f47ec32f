/** Applies `plant` and `repair`, the steps that work on the records of a store. */

import { timeAfter } from '../../hash-table/clock/hybrid-clock';
import { applyWrite } from '../../hash-table/conflicts/dotted-write';
import {
  isSameVersion,
  laterVersion,
  NO_EXPIRY,
  NO_VERSION,
  tombstone,
  versionAt,
} from '../../hash-table/data/record';
import { FIRST_PLANT_REQUEST } from '../../hash-table/messages/request-numbers';
import type { StoreEvent } from '../../hash-table/messages/store-events';
import type { ReplicatedStore } from '../../hash-table/replicated-store';
import type { Address } from '../../host/base/address';
import type { StoredRecord, Version } from '../../host/stored-record';
import type { Faults } from '../../scenario/generated/validators';
import { COORDINATOR } from '../../scenario/sections/clients';
import type { Kernel } from '../../simulation/kernel';
import { builtInNodeAt } from '../built-in-node';
import type { Deployment } from '../simulated-server/deployment';
import type { StoreObserver } from '../store-observer';

interface PlantedWrite {
  readonly operation: 'put' | 'delete';
  readonly key: string;
  readonly value: string;
}

/** A `repair` on one node. It ends once the keys that existed at its start agree, or the node stops. */
interface Repair {
  readonly store: ReplicatedStore;
  keys: readonly string[];
}

export class DataSteps {
  private plants = 0;
  private readonly planted = new Set<string>();
  private readonly repairs = new Set<Repair>();

  constructor(
    private readonly kernel: Kernel,
    private readonly deployment: Deployment | undefined,
    private readonly observer: StoreObserver | undefined,
  ) {}

  /** Returns the nodes that were ready for the record. The history shows a write of unknown outcome. */
  plant(id: string, step: Faults['plant'], targets: readonly Address[]): Address[] {
    const { key = '', value = '' } = step;
    const write: PlantedWrite = { operation: step.tombstone ? 'delete' : 'put', key, value };
    const stores = this.readyStores(targets);
    if (stores.length === 0) return this.plantInPlugin(id, write, targets);
    this.planted.add(key);
    const version = this.newestVersion(key, stores[0]!, ++this.plants);
    const record = recordOf(write, version, stores);
    this.recordPlant(write, version);
    return this.runOn(stores, id, 'plant', ({ replica }) => {
      replica.preload(key, record, () => undefined);
    });
  }

  private plantInPlugin(id: string, write: PlantedWrite, targets: readonly Address[]): Address[] {
    const ready = targets.flatMap((node) => {
      const store = this.observer?.storeAt(node);
      return store?.isRecovered === true ? { node, store } : [];
    });
    if (ready.length === 0) return [];
    this.plants++;
    this.recordPlant(write, NO_VERSION);
    return ready.map(({ node, store }) => {
      this.kernel.changed(node, id, 'plant');
      store.plant(write.key, write.operation === 'put' ? write.value : undefined);
      return node;
    });
  }

  private recordPlant(write: PlantedWrite, version: Version): void {
    const request = { client: 0, request: FIRST_PLANT_REQUEST + this.plants, ...write };
    this.record({ kind: 'invoked', ...request });
    this.record({
      kind: 'completed',
      ...request,
      outcome: 'unknown',
      reason: 'no quorum',
      version,
    });
  }

  /** Returns the nodes that were ready to compare their data. */
  repair(id: string, targets: readonly Address[]): Address[] {
    return this.runOn(this.readyStores(targets), id, 'repair', (store) => {
      // A planted record may not have reached its disk yet.
      const others = this.readyStores(this.kernel.upNodes());
      const keys = new Set([
        ...this.planted,
        ...others.flatMap(({ replica }) => Object.keys(replica.inspect())),
      ]);
      const repair = { store, keys: [...keys] };
      this.repairs.add(repair);
      this.runRound(repair);
    });
  }

  /** Returns the nodes whose repairs have not ended. */
  repairingNodes(): Address[] {
    const repairing = [...this.repairs].filter((repair) => this.differingKeys(repair).length > 0);
    return repairing.map(({ store }) => store.context.host.self);
  }

  /** One round of anti-entropy may lose a message, or give two peers different versions. */
  private runRound(repair: Repair): void {
    const { replica, repairs, context } = repair.store;
    replica.afterWrites(() => {
      repairs.antiEntropy!.syncWithAll();
    });
    context.after(context.options.offerRetryTicks, () => {
      repair.keys = this.differingKeys(repair);
      if (repair.keys.length > 0) this.runRound(repair);
      else this.repairs.delete(repair);
    });
  }

  /** Returns the keys of a repair that its node and another live replica hold in different versions. */
  private differingKeys({ store, keys }: Repair): string[] {
    const { host, options } = store.context;
    if (this.readyStores([host.self])[0] !== store) return [];
    return keys.filter((key) => {
      const replicas = store.context
        .ring()
        .preferenceList(key, options.replicas)
        .map(({ address }) => address);
      if (!replicas.includes(host.self)) return false;
      const versionIn = ({ replica }: ReplicatedStore) =>
        replica.latest(key)?.version ?? NO_VERSION;
      return this.readyStores(replicas).some(
        (each) => !isSameVersion(versionIn(each), versionIn(store)),
      );
    });
  }

  /**
   * The version exceeds every record and promise of the key, as that of a write with a quorum would.
   * No node has the storage ID 0, so an operation in the same tick still gets a later version.
   */
  private newestVersion(key: string, { context }: ReplicatedStore, number: number): Version {
    const newest = this.readyStores(this.kernel.upNodes())
      .flatMap(({ replica, store }) => [replica.stateOf(key)?.version, store.promises?.openOf(key)])
      .reduce<Version>(laterVersion, NO_VERSION);
    return versionAt(timeAfter(newest, context.clock.wall.now()), 0, number);
  }

  private readyStores(nodes: readonly Address[]): ReplicatedStore[] {
    return nodes
      .flatMap((node) => builtInNodeAt(this.kernel, this.deployment, node)?.store ?? [])
      .filter(({ replica }) => !replica.recovering);
  }

  /** Works from a timer of each node, because storage may abort the handler that calls it. */
  private runOn(
    stores: readonly ReplicatedStore[],
    id: string,
    text: string,
    work: (store: ReplicatedStore) => void,
  ): Address[] {
    return stores.map((store) => {
      const { host } = store.context;
      this.kernel.changed(host.self, id, text);
      store.context.after(0, work.bind(undefined, store));
      return host.self;
    });
  }

  private record(event: StoreEvent): void {
    this.kernel.record(COORDINATOR, event);
  }
}

/** With vector clocks, the write replaces only what its nodes hold, so others keep their siblings. */
function recordOf(
  { operation, key, value }: PlantedWrite,
  stamp: Version,
  stores: readonly ReplicatedStore[],
): StoredRecord {
  if (stores[0]!.context.options.clock !== 'vector') {
    if (operation === 'delete') return tombstone(stamp);
    return { version: stamp, deleted: false, value, expiresAt: undefined };
  }
  const held = stores.reduce<StoredRecord | undefined>((merged, { replica }) => {
    const record = replica.stateOf(key);
    return record === undefined ? merged : replica.conflicts.merge(merged, record);
  }, undefined);
  const write = { operation, value, stamp, expiresAt: NO_EXPIRY, isRetry: false, isBlind: true };
  // A blind write that replaces every sibling cannot be rejected.
  return applyWrite(
    held,
    write,
    { actor: stamp.counter, counter: 1 },
    -Infinity,
    {},
  ) as StoredRecord;
}
