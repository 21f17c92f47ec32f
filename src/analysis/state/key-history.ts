/**
 * The history of one key: which version each node held at any event, how it got that version, and
 * what took it away. It grows with the writes of the key, so only explanations keep one.
 */

import { covers, isSameVersion, NO_VERSION } from '../../hash-table/data/record';
import type { RequestId } from '../../hash-table/messages/store-messages';
import { type SimulationEvent, toSimulationEvent } from '../../history/event';
import { requestKey, type RequestKey } from '../../history/request-key';
import { versionKey } from '../../history/version-key';
import type { Address } from '../../host/base/address';
import { eventKey, type EventSink, type EventView, hasKind } from '../../host/base/events';
import type { Version } from '../../host/stored-record';
import { ringPlan, type Scenario } from '../../scenario/model/scenario';
import { storesKey } from './replica-effects';
import { ReplicaTracker } from './replica-tracker';
import { WriteVersions } from './write-versions';

/** An event that changed a node's record of the key. */
export interface RecordChange {
  readonly id: number;
  readonly time: number;
  readonly node: Address;
  /** `started` stands for a replaced disk, and `recovered` for a WAL replay without the key. */
  readonly kind: string;
  /** Undefined if the node no longer had the key. */
  readonly version: Version | undefined;
  /** The sender of a copy. */
  readonly from: Address | undefined;
  /** The corruption or torn write that the node had found since its start. */
  readonly damage: SimulationEvent | undefined;
}

/** The attempt of a write that gave it a version. */
export interface Stamp {
  readonly node: Address;
  readonly time: number;
  readonly isRetry: boolean;
}

export class KeyHistory implements EventSink {
  /** The placement of the key, and the nodes that hold it after the latest event. */
  readonly copies: ReplicaTracker;
  readonly kinds;
  readonly writes = new WriteVersions();
  private readonly changes = new Map<Address, RecordChange[]>();
  private readonly damage = new Map<Address, SimulationEvent>();
  private readonly attempts = new Map<RequestKey, Stamp>();
  private readonly stamps = new Map<string, Stamp | undefined>();
  private readonly versions = new Map<RequestKey, Version>();

  constructor(
    readonly key: string,
    cluster: Scenario['cluster'],
  ) {
    this.copies = new ReplicaTracker(cluster.store?.replicas ?? 0, ringPlan(cluster));
    this.kinds = [...this.copies.kinds, 'storageDamaged', 'tornTail'] as const;
  }

  on(event: EventView): void {
    const { kind, node } = event;
    if (kind === 'storageDamaged' || kind === 'tornTail')
      this.damage.set(node, toSimulationEvent(event));
    if (!hasKind(event, this.copies.kinds) || (eventKey(event) ?? this.key) !== this.key) return;
    if (kind === 'started') this.damage.delete(node);
    if (hasKind(event, ['invoked', 'served', 'completed'])) this.onOperation(event);
    this.copies.on(event);
    const version = this.copies.keys.get(this.key)?.held.get(node);
    const before = this.at(node)?.version;
    if (version === undefined ? before !== undefined : storesKey(event))
      this.record(event, version);
  }

  /** Returns a node's changes before an event, oldest first. */
  of(node: Address, before = Infinity): RecordChange[] {
    return this.changes.get(node)?.filter(({ id }) => id < before) ?? [];
  }

  /** Returns a node's last change before an event. */
  at(node: Address, before = Infinity): RecordChange | undefined {
    return this.changes.get(node)?.findLast(({ id }) => id < before);
  }

  /** The nodes that have ever had the key. */
  get nodes(): Address[] {
    return [...this.changes.keys()];
  }

  /**
   * Returns the last period before an event in which a node had a version or a newer one. `lost` is
   * undefined if the node still had it.
   */
  tenureOf(node: Address, version: Version, before = Infinity) {
    const changes = this.of(node, before);
    const has = (change: RecordChange) => covers(change.version ?? NO_VERSION, version);
    const last = changes.findLastIndex(has);
    if (last < 0) return undefined;
    const first = changes.findLastIndex((change, i) => i < last && !has(change)) + 1;
    return { got: changes[first]!, lost: changes[last + 1] };
  }

  /** Returns the version of a write, if a node has reported it. */
  versionOf(write: RequestId): Version | undefined {
    return this.versions.get(requestKey(write));
  }

  stampOf(version: Version): Stamp | undefined {
    return this.stamps.get(versionKey(version));
  }

  private onOperation(event: EventView<'invoked' | 'served' | 'completed'>): void {
    const { kind, id, node, time, data } = event;
    if (data.operation === 'read') return;
    const request = requestKey(data);
    if (kind === 'invoked') {
      this.attempts.set(request, { node, time, isRetry: this.attempts.has(request) });
      return;
    }
    this.writes.on(id, data);
    if (isSameVersion(data.version, NO_VERSION) || data.outcome === 'fail') return;
    // A replica may report a newer version that it already held.
    const isNew = !this.stamps.has(versionKey(data.version));
    if (isNew) this.stamps.set(versionKey(data.version), this.attempts.get(request));
    if (isNew || kind === 'completed') this.versions.set(request, data.version);
  }

  private record(event: EventView, version: Version | undefined): void {
    const { id, time, node, kind } = event;
    const changes = this.changes.getOrInsert(node, []);
    // WAL replay drops every key before it recalls those that have survived.
    if (kind === 'recalled' && changes.at(-1)?.kind === 'recovered') changes.pop();
    const from = event.kind === 'copied' ? event.data.from : undefined;
    changes.push({ id, time, node, kind, version, from, damage: this.damage.get(node) });
  }
}
