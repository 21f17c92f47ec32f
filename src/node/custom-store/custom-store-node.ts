/** A node that runs a user-defined store on top of a membership protocol. */

import { type Address, nodeName } from '../base/address';
import type { DiskResult, DiskToken, Host, Reactor, TimerId, TimerKind } from '../host/host';
import { Timer } from '../host/timer';
import { requireSynchronous } from '../membership/checked-membership';
import type { Membership } from '../membership/core/membership';
import type { ViewStore } from '../membership/core/membership-protocol';
import { protocolOf } from '../membership/protocols';
import type { Kinded, Message } from '../base/message';
import type { NodeOptions, NodeStatus } from '../node';
import { AutoRing } from '../ring/auto-ring';
import type { Operation, OperationResponse } from '../messages/store-messages';
import { NO_VERSION } from '../data/record';
import type { StoreOptions } from '../store/store-options';
import type { AdaptedStore } from './attached-store';
import { eventFieldsOf, resultFieldsOf, toStoreOperation } from './operation-events';
import type { RecordedStoreEvent } from './custom-store-events';
import type { InvariantMonitor } from './invariant-monitor';
import { RecordLog } from './record-log';
import type { AtomicResult, StoreDisk, StoreHost, StoreNode } from './store-api';
import { recordEvent } from '../base/events';

/** The handlers of a store, whose return values are checked because they could be promises. */
type Handlers = {
  readonly [K in keyof StoreNode]: (...args: Parameters<NonNullable<StoreNode[K]>>) => unknown;
};

/** What all nodes of a run share. */
export interface CustomStoreCluster {
  readonly definition: AdaptedStore;
  readonly nodes: readonly Address[];
  readonly monitor: InvariantMonitor | undefined;
}

export class CustomStoreNode implements Reactor {
  private readonly settings: StoreOptions;
  private readonly membership: Membership;
  private readonly ring: AutoRing;
  private readonly log: RecordLog | undefined;
  /** Undefined until the store's records have been recovered. */
  private store: Handlers | undefined;
  /** The view changes of this tick: whether each member is now in the view. */
  private readonly changes = new Map<Address, boolean>();
  /** The store's pending timers, by the number that it cancels them with. */
  private readonly timers = new Map<number, { id: TimerId; callback: () => unknown }>();
  private timersSet = 0;

  constructor(
    private readonly host: Host,
    private readonly cluster: CustomStoreCluster,
    { membership, store, ring }: NodeOptions,
    views?: ViewStore,
  ) {
    this.settings = store!;
    const { records } = cluster.definition;
    this.log = records && new RecordLog(host, records.catalog);
    this.ring = new AutoRing(host, ring.initial, () => {
      this.reportChanges();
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
    this.membership = protocolOf(membership).create(host, membership, listener, views);
  }

  start(): void {
    if (this.log === undefined) this.createStore([]);
    else this.log.open(this.createStore.bind(this));
    // In a cluster that starts converged, the view is complete before the protocol reports anything.
    const { view } = this.membership;
    if (view.size > 1) for (const member of view.members()) this.onJoined(member, 0);
    this.membership.start();
  }

  leave(): void {
    this.membership.leave();
  }

  onMessage(from: Address, message: Message): boolean {
    if (message.kind === 'operation') {
      this.coordinate(message as Operation, from);
      return true;
    }
    const own = this.cluster.definition.messages.fromWire(message);
    if (own === undefined) return this.membership.onMessage(from, message);
    // A recovering node ignores messages, as it would if it were still down.
    if (this.store !== undefined) this.afterHandler('onMessage', this.store.onMessage(from, own));
    return true;
  }

  private readonly callbackDue = new Timer('store', (timer) => {
    const { callback } = this.timers.get(timer)!;
    this.timers.delete(timer);
    this.afterHandler('a timer callback', callback());
  });

  onTimer(kind: TimerKind, data: number): void {
    if (kind instanceof Timer) kind.run(data);
    else this.membership.onTimer(kind, data);
  }

  onDisk(token: DiskToken, result: DiskResult): void {
    this.log!.onDisk(token, result);
  }

  onCommand(command: Message): void {
    if (command.kind === 'operation') this.coordinate(command as Operation, undefined);
  }

  status(): NodeStatus {
    const members = [...this.membership.view.members()].sort((a, b) => a - b).map(nodeName);
    return { members, ring: this.ring.status() };
  }

  inspect(): unknown {
    const { membership, ring, store } = this;
    return {
      members: membership.inspect(),
      ring: ring.current.inspect(),
      store: store?.inspect?.(),
    };
  }

  private createStore(recovered: readonly Kinded[]): void {
    const { definition, nodes } = this.cluster;
    const {
      replicas,
      operationTimeoutTicks: timeoutTicks,
      offerRetryTicks: retryTicks,
    } = this.settings;
    const options = { nodes, replicas, timeoutTicks, retryTicks };
    this.store = definition.create(this.storeHost(recovered), options);
    this.checkInvariants();
    if (this.changes.size > 0) this.reportChanges();
  }

  private afterHandler(handler: string, returned: unknown): void {
    requireSynchronous(handler, returned);
    this.checkInvariants();
  }

  private checkInvariants(): void {
    const { host, cluster, store } = this;
    for (const violation of cluster.monitor?.update(host.self, store!.inspect!()) ?? [])
      host.record(violation);
  }

  /** @param client the sender of the request; undefined for an operation that the scenario lists */
  private coordinate(request: Operation, client: Address | undefined): void {
    const { host } = this;
    const operation = toStoreOperation(request, this.settings);
    const fields = eventFieldsOf(operation);
    recordEvent(host, {
      kind: 'invoked',
      ...fields,
      value: request.value,
      options: request.options,
    });
    let hasResponded = false;
    const respond = (result: AtomicResult, value?: string) => {
      if (hasResponded) throw new Error(`respond was called twice for one ${fields.operation}`);
      hasResponded = true;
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
    if (this.store === undefined) respond('unknown');
    else this.afterHandler('onOperation', this.store.onOperation(operation, respond));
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
    if (this.store === undefined) return;
    const joined: Address[] = [];
    const removed: Address[] = [];
    for (const [member, isInView] of this.changes) (isInView ? joined : removed).push(member);
    this.changes.clear();
    this.afterHandler('onMembershipChange', this.store.onMembershipChange?.({ joined, removed }));
  }

  private storeDisk(recovered: readonly Kinded[]): StoreDisk {
    const openLog = () => {
      if (this.log !== undefined) return this.log;
      throw new TypeError('a store that uses the disk must declare its `records`');
    };
    return {
      recovered,
      append: (record) => {
        this.cluster.definition.records?.require(record);
        openLog().append(record);
      },
      sync: (callback: () => unknown) => {
        if (typeof callback !== 'function') throw new TypeError('sync needs a callback');
        openLog().sync(() => {
          this.afterHandler('a sync callback', callback());
        });
      },
    };
  }

  private recordEvent(event: Kinded): void {
    const { events } = this.cluster.definition;
    events.require(event);
    const fields = events.catalog.plain(event);
    const { key } = fields;
    const recorded: RecordedStoreEvent = { kind: 'storeEvent', name: event.kind, fields };
    this.host.record(typeof key === 'string' ? { ...recorded, key } : recorded);
  }

  private storeHost(recovered: readonly Kinded[]): StoreHost {
    const { host, ring, timers, cluster, settings } = this;
    return {
      self: host.self,
      boot: host.boot,
      random: { below: (bound) => host.random.below(bound) },
      monotonicNow: () => host.monotonicNow(),
      wallNow: () => host.wallNow(),
      send: (to, message) => {
        host.send(to, cluster.definition.messages.toWire(to, message));
      },
      disk: this.storeDisk(recovered),
      record: this.recordEvent.bind(this),
      setTimer: (delay, callback) => {
        if (typeof callback !== 'function') throw new TypeError('setTimer needs a callback');
        if (isNaN(delay)) throw new TypeError(`setTimer needs a number of ticks, not ${delay}`);
        const timer = ++this.timersSet;
        timers.set(timer, { id: host.setTimer(delay, this.callbackDue, timer), callback });
        return timer;
      },
      cancel: (timer) => {
        const pending = timers.get(timer);
        if (pending !== undefined) host.cancel(pending.id);
        timers.delete(timer);
      },
      members: () => ring.current.owners.map(({ address }) => address),
      replicasOf: (key) =>
        ring.current.preferenceList(key, settings.replicas).map(({ address }) => address),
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
