/** The key-value store of one node: its data, its request path, and the handler of each message. */

import type { Address } from '../host/base/address';
import { dispatchTable } from '../host/base/handlers';
import type { Message } from '../host/base/message';
import type { ClockGuard } from './clock/clock-guard';
import type { ClockMessage } from './clock/clock-messages';
import { conflictResolutionOf } from './conflicts/make-resolution';
import { delayedActions } from '../host/timer';
import { FIRST_ROUTER_ID, firstRequestOf } from './messages/request-numbers';
import type { DiskResult, DiskToken, Host } from '../host/host';
import type { ReplicaRequest, StoreMessage } from './messages/store-messages';
import type { Replica } from './replica/replica';
import type { ReplicaRuntimeOptions } from './replica/replica-options';
import { Dispatcher } from './requests/dispatcher';
import type { DedupeMessage } from './requests/eventual/dedupe-messages';
import { EventualEngine } from './requests/eventual/eventual-engine';
import { Forwarder } from './requests/forwarder';
import { isProbeRead } from './requests/linearizable/fast-path';
import { LinearizableEngine } from './requests/linearizable/linearizable-engine';
import type { AcceptorReply, AtomicMessage } from './requests/linearizable/messages';
import { QuorumCalls } from './requests/quorum-call';
import { type RequestContext, sweepTicksOf } from './requests/request-context';
import { WriteBack } from './requests/write-back';
import type { ForceCommand, RingCommand, RingMessage } from './ring/consensus/ring-messages';
import type { RingPolicy } from './ring/ring-policy';
import type { RingVersion } from './ring/ring-version';
import type { Repairs } from './store/repairs';
import { Store, type StoreStatus } from './store/store';
import type { StoreDependencies } from './store/store-dependencies';
import type { StoreOptions } from './store/store-options';
import { RoundTime } from './requests/round-time';

export class ReplicatedStore {
  readonly store: Store;
  readonly replica: Replica;
  readonly repairs: Repairs;
  readonly context: RequestContext;
  readonly calls: QuorumCalls;
  readonly dispatcher: Dispatcher;
  readonly forwarder: Forwarder;
  /** Undefined unless `StoreOptions.atomic` is set. */
  readonly linearizable: LinearizableEngine | undefined;
  readonly eventual: EventualEngine;

  constructor(
    host: Host,
    options: StoreOptions & ReplicaRuntimeOptions,
    dependencies: StoreDependencies,
    readonly ring?: RingPolicy,
    readonly clockGuard?: ClockGuard,
  ) {
    const store = new Store(host, options, dependencies);
    const { clock, replica, repairs } = store;
    const { hints } = repairs;
    const { pending = 'none', epochCheck = false } = dependencies.rules ?? {};
    const rules = { pending, epochCheck, countHints: options.hints?.countTowardW ?? false };
    const { peers } = dependencies;
    const view = {
      ring: () => dependencies.ring(),
      isUp: (node: Address) => dependencies.isUp?.(node) ?? true,
      peers,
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
      node === host.self || (view.isUp(node) && peers.isConnected(node));
    this.store = store;
    this.replica = replica;
    this.repairs = repairs;
    this.calls = calls;
    let nextRequest = firstRequestOf(host.boot);
    const context: RequestContext = {
      ...view,
      host,
      options,
      store,
      replica,
      clock,
      calls,
      writeBack,
      isReachable,
      isRingOutdated: () => dependencies.isRingOutdated?.() ?? false,
      roundTime: new RoundTime(host, options.operationTimeoutTicks),
      roundTripTicks: () => clockGuard?.roundTrips.ticks ?? 0,
      isCheckingClock: () => dependencies.isCheckingClock?.() ?? false,
      sweepTicks: sweepTicksOf(options),
      nextRequestId: () => ({ client: FIRST_ROUTER_ID + host.self, request: nextRequest++ }),
      after: delayedActions(host, 'requestTimer'),
    };
    this.context = context;
    this.forwarder = new Forwarder(context);
    this.eventual = new EventualEngine(context, this.forwarder);
    if (options.atomic === true)
      this.linearizable = new LinearizableEngine(context, this.forwarder);
    this.dispatcher = new Dispatcher(context, this);
  }

  /** Whether this node coordinates a command that has not finished. */
  get isCoordinating(): boolean {
    return this.store.isAtomic ? this.linearizable!.coordinator.isBusy : this.calls.size > 0;
  }

  start(): void {
    this.store.start();
  }

  onRing(version: RingVersion): void {
    this.store.onRing(version);
    this.linearizable?.coordinator.onRing();
  }

  /** Returns false if the message has no handler. */
  onMessage(from: Address, message: Message): boolean {
    return dispatch(this, from, message);
  }

  onDisk(token: DiskToken, result: DiskResult): void {
    this.store.storage.onDisk(token, result);
  }

  status(): StoreStatus {
    return Object.assign(this.store.status(), { operations: this.calls.size });
  }

  inspect(): unknown {
    const { replica, repairs } = this;
    return {
      records: replica.inspect(),
      operations: this.calls.inspect(),
      unacknowledged: repairs.offers.inspect(),
      hints: repairs.hints?.inspect(),
    };
  }
}

/** Every message of a node, except those of its membership protocol, which is a plug-in. */
type NodeMessage =
  | StoreMessage
  | AtomicMessage
  | DedupeMessage
  | Exclude<RingMessage, RingCommand | ForceCommand>
  | ClockMessage;

const dispatch = dispatchTable<ReplicatedStore, NodeMessage>({
  // Per-key consensus.
  keyCommand: ({ linearizable }, from, command) =>
    linearizable?.coordinator.onCommand(from, command),
  keyCancel: ({ linearizable }, _, cancel) => linearizable?.coordinator.onCancel(cancel),
  keyBusy: ({ forwarder }, from, { key }) => forwarder.onBusy(from, key),
  keyResponse: ({ linearizable }, from, response) => linearizable?.onResponse(from, response),
  keyPrepare: ({ linearizable }, from, prepare) =>
    linearizable?.coordinator.acceptor.onPrepare(from, prepare),
  keyAccept: ({ linearizable }, from, accept) =>
    linearizable?.coordinator.acceptor.onAccept(from, accept),
  keyLearn: ({ linearizable }, _, { receipts }) =>
    linearizable?.coordinator.acceptor.onLearn(receipts),
  keyPromise: onAcceptorReply,
  keyAccepted: onAcceptorReply,
  keyRefusal: onAcceptorReply,

  // Quorum reads and writes.
  replicaRequest: onReplicaRequest,
  replicaReply: ({ calls }, from, reply) => calls.onReply(from, reply),

  // The eventual engine.
  operation: ({ dispatcher }, from, operation) => dispatcher.onOperation(operation, from),
  answer: ({ eventual }, from, answer) => eventual.onAnswer(from, answer),
  siblingsRequest: ({ store }, from, request) => store.onPreparationRequest(from, request),
  dotRequest: ({ store }, from, request) => store.onPreparationRequest(from, request),
  siblingsReply: ({ eventual }, from, reply) =>
    eventual.coordinator.onPreparationReply(from, reply),
  dotReply: ({ eventual }, from, reply) => eventual.coordinator.onPreparationReply(from, reply),
  dedupePrepare: onDedupeMessage,
  dedupePromise: onDedupeMessage,
  dedupeAccept: onDedupeMessage,
  dedupeAccepted: onDedupeMessage,
  dedupeRejected: onDedupeMessage,

  // Repair and streaming.
  offer: ({ repairs }, from, { entries }) => repairs.onOffer(from, entries),
  want: ({ repairs }, from, { keys, generation }) => repairs.onWant(from, keys, generation),
  copy: ({ store }, from, copy) => store.onCopy(from, copy),
  held: ({ repairs, eventual }, from, { entries, mayHavePromised, mayDrop }) => {
    repairs.exchange.senderTo(from).onHeld(entries);
    repairs.stabilizer.onHeld(from, entries, mayDrop);
    eventual.coordinator.repairs.onHeld(from, entries, mayHavePromised);
    repairs.hints?.onHeld(from, entries);
    repairs.tombstones.onHeld(from, entries);
  },
  tombstones: ({ store: { repairs, recovery } }, from, { entries, scope }) => {
    if (recovery.acceptsCopies) repairs.purges.onTombstones(from, entries, scope);
  },
  tombstonesHeld: ({ repairs }, from, { entries, scope }) =>
    repairs.tombstones.onHeld(from, entries, scope),
  forget: ({ store: { repairs, recovery } }, from, { entries }) => {
    if (recovery.acceptsCopies) repairs.purges.onForget(from, entries);
  },
  forgotten: ({ repairs }, from, { entries }) => repairs.tombstones.onForgotten(from, entries),
  purgeRequest: ({ repairs }, from, { until }) => repairs.retention.onRequest(from, until),
  syncDigests: ({ store: { repairs, guard } }, from, { ranges }) => {
    if (guard.acceptsSyncFrom(from)) repairs.antiEntropy?.onDigests(from, ranges);
  },
  syncKeys: ({ repairs }, from, { lists }) => repairs.onSyncKeys(from, lists),
  streamRequest: ({ repairs }, from, request) => repairs.streams.onRequest(from, request),
  streamKeys: ({ repairs }, from, keys) => repairs.streams.onKeys(from, keys),

  // Ring changes and clock checks.
  ringState: onRingMessage,
  ringPrepare: onRingMessage,
  ringPromise: onRingMessage,
  ringAccept: onRingMessage,
  ringAccepted: onRingMessage,
  ringRejected: onRingMessage,
  ringForgotten: onRingMessage,
  ringStreamed: onRingMessage,
  ringHealth: onRingMessage,
  ringForcePrepare: onRingMessage,
  ringForceVeto: onRingMessage,
  clockProbe: ({ clockGuard }, from, probe) => clockGuard?.onProbe(from, probe),
  clockReply: ({ clockGuard }, from, reply) => clockGuard?.onReply(from, reply),
});

function onRingMessage({ ring }: ReplicatedStore, from: Address, message: RingMessage) {
  ring?.onMessage?.(from, message);
}

function onReplicaRequest(
  { store, context }: ReplicatedStore,
  from: Address,
  request: ReplicaRequest,
) {
  const ticks = isProbeRead(request) ? context.roundTime.diskTicks : 0;
  if (ticks === 0) store.onRequest(from, request);
  else context.after(ticks, () => store.onRequest(from, request));
}

function onAcceptorReply({ linearizable }: ReplicatedStore, from: Address, reply: AcceptorReply) {
  linearizable?.coordinator.onReply(from, reply);
}

function onDedupeMessage({ eventual }: ReplicatedStore, from: Address, message: DedupeMessage) {
  eventual.planned.deduplicator.onMessage(from, message);
}
