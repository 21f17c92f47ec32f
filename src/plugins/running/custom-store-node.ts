/** A node that runs a user-defined store, alone or on top of a membership protocol. */

import type { Address } from '../../host/base/address';
import type { DiskResult, DiskToken, Host, Reactor, TimerKind } from '../../host/host';
import { Timer } from '../../host/timer';
import type { Membership, View } from '../../membership/core/membership';
import type { ViewStore } from '../../membership/core/membership-protocol';
import { protocolOf } from '../../membership/protocols';
import type { Message } from '../../host/base/message';
import { memberNames, type NodeOptions, type NodeStatus } from '../../node/node';
import { AutoRing } from '../../hash-table/ring/auto-ring';
import type { RingVersion } from '../../hash-table/ring/ring-version';
import type { Operation, OperationResponse } from '../../hash-table/messages/store-messages';
import { NO_VERSION } from '../../hash-table/data/record';
import type { StoreOptions } from '../../hash-table/store/store-options';
import { eventFieldsOf, resultFieldsOf, toStoreOperation } from './operation-events';
import type {
  CustomStoreOptions,
  OperationResult,
  StoreHost,
  StoreNode,
  TransparentNode,
} from './store-api';
import { recordEvent } from '../../host/base/events';
import { PluginRuntime } from './plugin-runtime';
import { requireList, requireRecords, requireReplicas } from './transparent-node';
import type { AdaptedStore } from './attached-store';
import type { StoreStatus } from '../../hash-table/store/store';
import { PluginView } from './plugin-view';
import type { PropertyMonitor } from './property-monitor';

export class CustomStoreNode implements Reactor {
  private readonly settings: StoreOptions;
  /** Undefined if the store owns the node. */
  private readonly membership: Membership | undefined;
  private readonly ring: AutoRing;
  private readonly store: PluginRuntime<StoreNode & TransparentNode>;
  private readonly isTransparent: boolean;
  private readonly nodes: readonly Address[];
  private coordinating = 0;
  /** The view changes of this tick: whether each member is now in the view. */
  private readonly changes = new Map<Address, boolean>();

  constructor(
    private readonly host: Host,
    monitor: PropertyMonitor,
    { membership, store, ring }: NodeOptions,
    views?: ViewStore,
  ) {
    this.settings = store!;
    this.isTransparent = (monitor.plugin as AdaptedStore).isTransparent;
    this.nodes = (monitor.options as CustomStoreOptions).nodes;
    this.ring = new AutoRing(host, ring.initial, () => {
      // A store that owns the node has made the changes itself.
      if (!monitor.plugin.ownsNode) this.reportChanges();
    });
    const joined = this.onJoined.bind(this);
    const removed = this.onRemoved.bind(this);
    const ignore = () => undefined;
    const listener = {
      joined,
      returned: joined,
      removed,
      left: removed,
      suspected: ignore,
      aliveAgain: ignore,
    };
    if (!monitor.plugin.ownsNode)
      this.membership = protocolOf(membership).create(host, membership, listener, views);
    const view = this.membership?.view ?? new PluginView(host, listener);
    this.store = new PluginRuntime(monitor.hostFor(host), monitor, view);
  }

  get view(): View {
    return this.store.view;
  }

  ringVersion(): RingVersion {
    return this.ring.current;
  }

  start(): void {
    const { membership, store } = this;
    const { view } = store;
    if (membership === undefined && view instanceof PluginView) view.addSelf();
    store.open(this.storeHost(), () => {
      if (membership !== undefined && this.changes.size > 0) this.reportChanges();
    });
    if (membership === undefined) return;
    // In a cluster that starts converged, the view is complete before the protocol reports anything.
    if (view.size > 1) for (const member of view.members()) this.onJoined(member, 0);
    membership.start();
  }

  leave(): void {
    this.store.leave();
    this.membership?.leave();
  }

  onMessage(from: Address, message: Message): boolean {
    if (message.kind === 'operation') {
      this.coordinate(message as Operation, from);
      return true;
    }
    return (
      this.store.onMessage(from, message) || this.membership?.onMessage(from, message) === true
    );
  }

  onTimer(kind: TimerKind, data: number): void {
    if (kind instanceof Timer) kind.run(data);
    else if (!this.store.onTimer(kind, data)) this.membership!.onTimer(kind, data);
  }

  onDisk(token: DiskToken, result: DiskResult): void {
    if (!this.store.onDisk(token, result)) this.membership?.onDisk?.(token, result);
  }

  onCommand(command: Message): void {
    if (command.kind === 'operation') this.coordinate(command as Operation, undefined);
  }

  status(): NodeStatus {
    const status = { members: memberNames(this.store.view), ring: this.ring.status() };
    return this.isTransparent ? { ...status, store: this.storeStatus() } : status;
  }

  /** Returns what a transparent store holds, or undefined while it is reading its disk. */
  records(): Map<string, string | undefined> | undefined {
    const pairs = this.pairs();
    return pairs && requireRecords(pairs);
  }

  /** Like `records`, but returns the items of `stored` without validating them. */
  pairs(): readonly unknown[] | undefined {
    const { store } = this;
    return store.node && store.look('stored', () => requireList(store.node!.stored()));
  }

  /** Whether the store is transparent, has been created, and has its own `replicasOf`. */
  get placesKeys(): boolean {
    return this.isTransparent && this.store.node?.replicasOf !== undefined;
  }

  /** Returns undefined unless the store places its keys itself. */
  ownReplicasOf(key: string): Address[] | undefined {
    const { store, nodes } = this;
    if (!this.placesKeys) return undefined;
    return store.look('replicasOf', () => requireReplicas(store.node!.replicasOf!(key), nodes));
  }

  /** Returns the replicas of a key in this node's view. */
  replicasOf(key: string): Address[] {
    return this.ownReplicasOf(key) ?? this.replicasOnRing(key);
  }

  private replicasOnRing(key: string): Address[] {
    const owners = this.ring.current.preferenceList(key, this.settings.replicas);
    return owners.map(({ address }) => address);
  }

  get isRecovered(): boolean {
    return this.store.node !== undefined;
  }

  /** Has a transparent store plant a record, in a handler of the current tick. */
  plant(key: string, value: string | undefined): void {
    const { host, store } = this;
    const timer = new Timer('plant', () => {
      if (store.node!.plant === undefined)
        throw new TypeError('the step `plant` needs a store whose nodes have `plant(key, value)`');
      store.afterHandler('plant', store.enter().plant!(key, value));
    });
    host.setTimer(0, timer);
  }

  /** The figures that only the built-in store has are zero. */
  private storeStatus(): StoreStatus {
    const values = [...(this.records()?.values() ?? [])];
    const tombstones = values.filter((value) => value === undefined).length;
    return {
      isRecovered: this.isRecovered,
      keys: values.length - tombstones,
      tombstones,
      operations: this.coordinating,
      expiring: 0,
      tombstoneBytes: 0,
      memory: { usedBytes: 0, maxBytes: undefined },
      droppedHints: 0,
      isRebuilding: false,
    };
  }

  inspect(): unknown {
    const { membership, ring, store } = this;
    return {
      members: membership?.inspect(),
      ring: ring.current.inspect(),
      store: store.inspect(),
    };
  }

  /** @param client the sender of the request; undefined for an operation that the scenario lists */
  private coordinate(request: Operation, client: Address | undefined): void {
    const { host, store } = this;
    const operation = toStoreOperation(request, this.settings);
    const fields = eventFieldsOf(operation);
    recordEvent(host, {
      kind: 'invoked',
      ...fields,
      value: request.value,
      options: request.options,
    });
    let hasResponded = false;
    this.coordinating++;
    const respond = (result: OperationResult, value?: string) => {
      if (hasResponded) throw new Error(`respond was called twice for one ${fields.operation}`);
      hasResponded = true;
      this.coordinating--;
      const ended = { ...resultFieldsOf(operation, result, value), version: NO_VERSION };
      recordEvent(host, { kind: 'completed', ...fields, ...ended, replaced: undefined });
      if (client === undefined) return;
      const response: OperationResponse = {
        kind: 'answer',
        client: request.client,
        request: request.request,
        ...ended,
      };
      host.send(client, response);
    };
    if (store.node === undefined) respond('unknown');
    else store.afterHandler('onOperation', store.enter().onOperation(operation, respond));
  }

  private onJoined(member: Address, incarnation: number): void {
    this.changes.set(member, true);
    this.ring.joined(member, incarnation);
  }

  private onRemoved(member: Address): void {
    this.changes.set(member, false);
    this.ring.removed(member);
  }

  private reportChanges(): void {
    const { store } = this;
    if (store.node === undefined) return;
    const joined: Address[] = [];
    const removed: Address[] = [];
    for (const [member, isInView] of this.changes) (isInView ? joined : removed).push(member);
    this.changes.clear();
    store.afterHandler(
      'onMembershipChange',
      store.enter().onMembershipChange?.({ joined, removed }),
    );
  }

  private storeHost(): Partial<StoreHost> {
    const { host, ring, membership } = this;
    return {
      // A store learns of its protocol's changes at the end of a tick, together with the ring.
      ...(membership && { members: () => ring.current.owners.map(({ address }) => address) }),
      replicasOf: this.replicasOnRing.bind(this),
      recordServed: (operation, result, value) => {
        const ended = resultFieldsOf(operation, result, value);
        recordEvent(host, {
          kind: 'served',
          ...eventFieldsOf(operation),
          ...ended,
          version: NO_VERSION,
        });
      },
    };
  }
}
