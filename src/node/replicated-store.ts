/** The key-value store of one node: its data, its request path, and the handler of each message. */

import { type Address, isClient } from './base/address';
import { dispatchTable } from './base/handlers';
import type { Message } from './base/message';
import { conflictResolutionOf } from './conflicts/make-resolution';
import type { DiskResult, DiskToken, Host, TimerKind } from './host/host';
import type { Operation, OperationResponse, StoreMessage } from './messages/store-messages';
import type { ReplicaRuntimeOptions } from './replica/replica';
import { Coordinator } from './requests/eventual/coordinator';
import { AtomicStore } from './requests/linearizable/linearizable-engine';
import type { AtomicMessage } from './requests/linearizable/messages';
import { QuorumCalls } from './requests/quorum-call';
import type { RequestContext } from './requests/request-context';
import { WriteBack } from './requests/write-back';
import type { RingVersion } from './ring/ring-version';
import { Store, type StoreStatus } from './store/store';
import type { StoreDependencies } from './store/store-dependencies';
import type { StoreOptions } from './store/store-options';

export class ReplicatedStore {
  readonly store: Store;
  readonly context: RequestContext;
  readonly calls: QuorumCalls;
  readonly coordinator: Coordinator;
  /** Undefined unless `StoreOptions.atomic` is set. */
  readonly atomic: AtomicStore | undefined;

  constructor(
    host: Host,
    options: StoreOptions & ReplicaRuntimeOptions,
    dependencies: StoreDependencies,
  ) {
    const store = new Store(host, options, dependencies);
    const {
      clock,
      replica,
      repairs: { hints },
    } = store;
    const { pending = 'none', epochCheck = false } = dependencies.rules ?? {};
    const rules = { pending, epochCheck, countHints: options.hints?.countTowardW ?? false };
    const view = {
      ring: () => dependencies.ring(),
      isUp: (node: Address) => dependencies.isUp?.(node) ?? true,
      onRingMismatch: (node: Address) => dependencies.onRingMismatch?.(node),
    };
    const calls = new QuorumCalls(host, options, rules, clock, view);
    const writeBack = new WriteBack(
      host,
      options,
      conflictResolutionOf(options),
      hints?.onMissed.bind(hints),
    );
    const isReachable = (node: Address) =>
      view.isUp(node) && (dependencies.isConnected?.(node) ?? true);
    this.store = store;
    this.calls = calls;
    this.context = { ...view, host, options, store, replica, clock, calls, writeBack, isReachable };
    this.coordinator = new Coordinator(this.context, host.send.bind(host));
    if (options.atomic === true) this.atomic = new AtomicStore(this.context);
  }

  start(): void {
    this.store.start();
  }

  onRing(version: RingVersion): void {
    this.store.onRing(version);
    this.atomic?.onRing();
  }

  /** @param requester the recipient of the response; undefined if submitted on this node */
  onOperation(operation: Operation, requester?: Address): void {
    const operations = this.atomic?.operations;
    // Another node forwards an operation only while it does not use consensus yet.
    const isForwarded = requester !== undefined && !isClient(requester);
    if (!isForwarded && operations?.handles(operation) === true)
      operations.onOperation(operation, requester);
    else this.coordinator.onOperation(operation, requester);
  }

  /** Returns false if the message is not one of the store's. */
  onMessage(from: Address, message: Message): boolean {
    return dispatch(this, from, message);
  }

  /** Handles a timer event. Returns false if the timer belongs to another component. */
  onTimer(kind: TimerKind, data: number): boolean {
    return (
      this.calls.onTimer(kind, data) ||
      this.atomic?.onTimer(kind, data) === true ||
      this.store.onTimer(kind, data)
    );
  }

  onDisk(token: DiskToken, result: DiskResult): void {
    this.store.storage.onDisk(token, result);
  }

  status(): StoreStatus {
    return Object.assign(this.store.status(), { operations: this.calls.size });
  }

  inspect(): unknown {
    const { replica, repairs } = this.store;
    return {
      records: replica.inspect(),
      operations: this.calls.inspect(),
      unacknowledged: repairs.offers.inspect(),
      hints: repairs.hints?.inspect(),
    };
  }
}

const dispatch = dispatchTable<
  ReplicatedStore,
  Exclude<StoreMessage, OperationResponse> | AtomicMessage
>({
  // Per-key consensus.
  keyCommand: ({ atomic }, from, command) => atomic?.onCommand(from, command),
  keyResponse: ({ atomic }, from, response) => atomic?.router.onResponse(from, response),
  keyPrepare: ({ atomic }, from, prepare) => atomic?.acceptor.onPrepare(from, prepare),
  keyAccept: ({ atomic }, from, accept) => atomic?.acceptor.onAccept(from, accept),
  keyLearn: ({ atomic }, _, { receipts }) => atomic?.acceptor.onLearn(receipts),
  keyPromise: ({ atomic }, from, reply) => atomic?.onReply(from, reply),
  keyAccepted: ({ atomic }, from, reply) => atomic?.onReply(from, reply),
  keyRefusal: ({ atomic }, from, reply) => atomic?.onReply(from, reply),

  // Quorum reads and writes.
  replicaRequest: ({ store }, from, request) => store.onRequest(from, request),
  replicaReply: ({ calls }, from, reply) => calls.onReply(from, reply),

  // The eventual engine.
  operation: (node, from, operation) => node.onOperation(operation, from),
  siblingsRequest: ({ store }, from, request) => store.onPreparationRequest(from, request),
  dotRequest: ({ store }, from, request) => store.onPreparationRequest(from, request),
  siblingsReply: ({ coordinator }, from, reply) => coordinator.onPreparationReply(from, reply),
  dotReply: ({ coordinator }, from, reply) => coordinator.onPreparationReply(from, reply),

  // Repair and streaming.
  offer: ({ store: { repairs, guard } }, from, { entries }) =>
    repairs.stabilizer.onOffer(from, guard.filterOwnedBy(entries, from)),
  want: ({ store }, from, { keys }) => store.repairs.stabilizer.onWant(from, keys),
  copy: ({ store }, from, { key, record }) => store.onCopy(from, key, record),
  held: ({ store: { repairs }, coordinator }, from, { entries, mayHavePromised }) => {
    repairs.stabilizer.onHeld(from, entries);
    coordinator.repairs.onHeld(from, entries, mayHavePromised);
    repairs.hints?.onHeld(from, entries);
    repairs.tombstones.onHeld(from, entries);
  },
  tombstones: ({ store: { repairs, recovery } }, from, { entries }) => {
    if (recovery.acceptsCopies) repairs.tombstones.onTombstones(from, entries);
  },
  forget: ({ store: { repairs, recovery } }, from, { entries }) => {
    if (recovery.acceptsCopies) repairs.tombstones.onForget(from, entries);
  },
  forgotten: ({ store }, from, { entries }) => store.repairs.tombstones.onForgotten(from, entries),
  syncDigests: ({ store: { repairs, guard } }, from, { ranges }) => {
    if (guard.acceptsSyncFrom(from)) repairs.antiEntropy?.onDigests(from, ranges);
  },
  syncKeys: ({ store }, from, { lists }) => store.repairs.onSyncKeys(from, lists),
  streamRequest: ({ store }, from, request) => store.repairs.streams.onRequest(from, request),
  streamKeys: ({ store }, from, keys) => store.repairs.streams.onKeys(from, keys),
});
