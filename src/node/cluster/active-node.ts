/**
 * A node that has passed its startup checks. It runs the membership protocol and the store, and
 * routes client requests and key scans.
 */

import { InFlightMap } from '../../host/base/in-flight-map';
import { type Address, nodeName, parseAddress } from '../../host/base/address';
import { ReaderTable } from './client-service/reader-table';
import { ClientService } from './client-service/client-service';
import type { DiskResult, DiskToken, Host } from '../../host/host';
import { Timer } from '../../host/timer';
import type { Message } from '../../host/base/message';
import { Node, type NodeStatus } from '../node';
import { ringOf } from '../../hash-table/ring/placement/initial-ring';
import { createTokenSpace } from '../../hash-table/ring/placement/token-space';
import { ClusterScan, type ScanMessage } from '../../hash-table/requests/cluster-scan';
import { Departures, ownersOf } from './departures';
import { ROUND_TICKS } from './greeting';
import type { IdentityStore } from './identity-store';
import type { NodeObserver } from './node-observer';
import { Ownership } from './ownership';
import { type ProgressMessage, progressOf, withProgress } from './ring-progress';
import type { NodeSession } from './session';
import { BlockedKeys } from './blocked-keys';
import { RingMonitor } from './ring-monitor';
import { SaturationMonitor } from './saturation-monitor';
import { DiskMonitor } from './disk-monitor';
import { dispatchTable } from '../../host/base/handlers';
import type { ReplicatedStore } from '../../hash-table/replicated-store';
import type { NodeCondition, RingFacts } from '../../hash-table/ring/diagnosis';
import type { StopFacts } from '../../hash-table/ring/may-stop';
import type { Cancel, Command, Done } from '../../hash-table/requests/command';
import { Drain } from './drain';
import { recordEvent } from '../../host/base/events';
import { knob } from '../../host/knob';
import { hasWal } from '../../hash-table/storage/storage-options';
import type { Peers } from '../../hash-table/ring/peers';

/**
 * How long a node waits after startup before it checks which peers left the cluster while it was
 * down, in units of `ROUND_TICKS` (one minute in total). The wait lets its membership view and ring
 * catch up.
 */
const SETTLE_ROUNDS = knob('startupSettleRounds', 240, 8);
/** Peers do not count on a node for some seconds after its start, so a quick recovery needs no report. */
const RECOVERY_ROUNDS = 1_000 / ROUND_TICKS;

export class ActiveNode {
  readonly host: Host;
  readonly node: Node;
  readonly clients: ClientService;
  readonly readers: ReaderTable;
  readonly store: ReplicatedStore;
  readonly scan: ClusterScan;
  readonly disk: DiskMonitor;
  readonly saturation: SaturationMonitor;
  readonly ringMonitor: RingMonitor;
  readonly blockedKeys: BlockedKeys;
  readonly drain: Drain;
  readonly ownership: Ownership;
  /** The commands from the host that can still be canceled, by their IDs. */
  readonly cancelable = new InFlightMap<number, Cancel>();
  /** The latest report on a ring change from the node that coordinates it. */
  progress: ProgressMessage | undefined;
  observer: NodeObserver | undefined;
  private readonly departures = new Departures();
  /** The number of client commands in progress. */
  private commands = 0;
  private announcedConditions = '';
  private rounds = 0;
  private hasSettled = false;
  private needsSalvage = false;

  constructor(
    private readonly session: NodeSession,
    readonly identityStore: IdentityStore,
    private readonly announce: () => void,
  ) {
    const { settings, address } = session.options;
    const { identity, peers: table } = identityStore;
    this.disk = new DiskMonitor(session.host, session.slowTicks);
    this.saturation = new SaturationMonitor(table);
    this.blockedKeys = new BlockedKeys(session.host, (key) => this.clients.hasQuorum(key));
    const host = this.hostFor(session);
    const peers = this.peersOf(host.self);
    const others = table.present.map(({ number }) => number);
    this.readers = new ReaderTable(host);
    const isDurable = hasWal(settings.storage) && settings.storage.fsync !== 'never';
    const node = new Node(host, {
      ...settings,
      readers: this.readers,
      peers,
      markUsed:
        identity.isNew === true
          ? identityStore.change.bind(identityStore, { isNew: false })
          : undefined,
      expectsData: identity.history.length > 1 && isDurable,
      // Use the known peers as gossip seeds, and this node itself only if there are none. A node
      // that is not a seed keeps resending its join request until a peer responds.
      membership: {
        ...settings.membership,
        introducers: others.length === 0 ? [host.self] : others,
      },
      ring: {
        settings: settings.ring,
        initial: ringOf(createTokenSpace(settings.ring, identity.founderZones), identity.founders),
        zoneOf: (number) => (number === host.self ? identity : table.get(number))?.zone,
        reportsHealth: true,
      },
    });
    this.host = host;
    this.node = node;
    this.store = node.store!;
    const { context, store, repairs } = this.store;
    this.drain = new Drain(context, {
      announce,
      connectedPeers: () =>
        table.present.map(({ number }) => number).filter((peer) => table.isConnected(peer)),
      isBusy: () => this.isBusy,
    });
    this.scan = new ClusterScan(host, settings.store!, {
      peers,
      ringVersion: () => node.ringVersion(),
      servesRing: (tag) => store.guard.servesRing(tag),
      syncRingWith: context.onRingMismatch.bind(context),
      keysFrom: (point, count) => store.keysFrom(point, count),
      status: () => ({ ...store.status(), isRebuilding: this.mayLackData }),
    });
    this.clients = new ClientService(
      context,
      { cluster: identity.cluster, ring: settings.ring },
      {
        readers: this.readers,
        submit: this.submit.bind(this),
        scan: this.scan,
        contactOf: (number) => (number === host.self ? address : table.get(number)),
      },
    );
    this.ringMonitor = new RingMonitor(session, identityStore, {
      facts: () => this.ringFacts(),
      stalledSources: () => repairs.streaming.stalledSources(),
      isRecovering: () => this.store.replica.recovering,
    });
    this.ownership = new Ownership(host, session, identityStore, node);
  }

  /** Executes a client's command; see `Dispatcher.submit`. A read has nothing to cancel. */
  submit(command: Command, done: Done): Cancel | undefined {
    const { dispatcher, forwarder } = this.store;
    this.commands++;
    this.observer?.onSubmitted(command);
    dispatcher.submit(command, (result) => {
      this.commands--;
      this.observer?.onAnswered(command);
      this.blockedKeys.onResult(command.key, result);
      done(result);
    });
    return command.operation === 'read' ? undefined : forwarder.cancel.bind(forwarder, command);
  }

  get isBusy(): boolean {
    return this.commands > 0 || this.store.isCoordinating;
  }

  get mayLackData(): boolean {
    return this.store.store.recovery.mayLackData;
  }

  status(): NodeStatus {
    const status = this.node.status();
    return { ...status, ring: status.ring && withProgress(status.ring, this.progress) };
  }

  /** The conditions of this node, or those that a peer has reported. */
  conditionsOf(node: Address): readonly NodeCondition[] {
    if (node !== this.host.self) return this.identityStore.peers.conditionsOf(node);
    const conditions: NodeCondition[] = [];
    if (this.disk.isStalled) conditions.push('diskStalled');
    if (this.disk.isSlow) conditions.push('diskSlow');
    if (this.disk.isFull) conditions.push('noSpace');
    if (this.blockedKeys.count > 0) conditions.push('keysBlocked');
    if (this.store.repairs.streaming.stalledSources().length > 0) conditions.push('streamStalled');
    if (this.needsSalvage) conditions.push('needsSalvage');
    if (this.drain.hasBegun) conditions.push('stopping');
    if (this.saturation.isSaturated) conditions.push('saturated');
    if (this.ownership.reachability.isUnreachable) conditions.push('unreachable');
    if (this.store.replica.recovering && this.rounds > RECOVERY_ROUNDS)
      conditions.push('recovering');
    return conditions;
  }

  ringFacts(): RingFacts {
    const facts = this.node.ringFacts()!;
    const { self } = this.host;
    const { peers } = this.identityStore;
    return {
      ...facts,
      members: [self, ...peers.present.map(({ number }) => number)],
      contactOf: (each) => (each === self ? this.session.options.address : peers.get(each)),
      isConnected: (each) => each === self || peers.isConnected(each),
      isUnreachable: (each) =>
        each === self ? this.ownership.reachability.isUnreachable : peers.isUnreachable(each),
      conditionsOf: (each) => [...facts.conditionsOf(each), ...this.conditionsOf(each)],
    };
  }

  stopFacts(): StopFacts {
    const { peers } = this.identityStore;
    return {
      ...this.ringFacts(),
      self: this.host.self,
      isIntactAt: (position) => this.store.store.recovery.isIntactAt(position),
      isSteady: (peer) => peers.isSteady(peer) && peers.answersWithin(peer, this.session.slowTicks),
      unreachedBy: (peer) => peers.unreachedBy(peer),
    };
  }

  /** The `--join` addresses at which a member of another cluster is running. */
  foreignNodes(): string[] {
    return this.session.seeds.foreignNodes;
  }

  /** Returns the current and pending ring owners, or undefined during recovery or a rebuild. */
  trustedOwners(): Address[] | undefined {
    const { store, ring } = this.node.status();
    if (!store!.isRecovered || this.mayLackData) return undefined;
    return ownersOf(ring!).map((name) => parseAddress(name)!);
  }

  onMessage(from: Address, message: Message): void {
    this.observer?.onReceived(message, from);
    this.ownership.reachability.onMessage(from);
    if (dispatch(this, from, message)) return;
    this.node.onMessage(from, message);
    if (message.kind === 'ringStreamed') this.broadcastProgress();
  }

  onDisk(token: DiskToken, result: DiskResult): void {
    this.disk.onResult(token, result);
    this.node.onDisk(token, result);
  }

  /**
   * Zero-delay timer that defers the reaction to a membership or ring change until the current
   * handler has returned.
   */
  private readonly membersChanged = new Timer('membersChanged', () => {
    this.ownership.update();
    this.outrankForceRemoved();
    this.markDepartures();
  });

  /**
   * Raises the restore count after a forced removal, so that outdated peer records are ignored in
   * rollback detection. Otherwise a force-removed node could return, report a surviving node's data
   * directory as rolled back, and make that node discard its data.
   */
  private outrankForceRemoved(): void {
    const restores = this.node.ringFacts()?.state.forced?.epoch ?? 0;
    if (restores > this.identityStore.identity.restores) this.identityStore.change({ restores });
  }

  onRound(lagTicks: number): void {
    // Slow scripts have their own limit, and must not reduce that of other commands.
    const hasSlowScripts = this.store.linearizable?.coordinator.hasScriptBacklog === true;
    this.saturation.onRound(hasSlowScripts ? 0 : lagTicks);
    this.disk.onRound();
    this.ringMonitor.onRound();
    this.blockedKeys.onRound();
    this.checkRebuild();
    this.announceConditions();
    this.ownership.onRound();
    this.readers.onRound();
    this.store.eventual.planned.deduplicator.votes.expire();
    if (++this.rounds < SETTLE_ROUNDS.on(this.host) || this.hasSettled || !this.trustedOwners())
      return;
    this.hasSettled = true;
    const { peers } = this.identityStore;
    this.departures.watch(peers.present.map(({ number }) => nodeName(number)));
    this.markDepartures();
  }

  private checkRebuild(): void {
    const { needsSalvage } = this.store.store.recovery;
    if (needsSalvage && !this.needsSalvage) recordEvent(this.host, { kind: 'rebuildBlocked' });
    this.needsSalvage = needsSalvage;
  }

  private announceConditions(): void {
    // Only `/may-stop` reads `diskSlow`, so it can wait for the next keep-alive.
    const conditions = this.conditionsOf(this.host.self)
      .filter((each) => each !== 'diskSlow')
      .join();
    if (conditions !== this.announcedConditions) this.announce();
    this.announcedConditions = conditions;
  }

  private markDepartures(): void {
    const { peers } = this.identityStore;
    const { departed, involved } = this.departures.collect(this.status());
    for (const peer of departed) peers.setLeft(peer, true);
    // Two nodes that each took the other for gone would otherwise never dial again.
    for (const peer of involved) peers.setLeft(peer, false);
  }

  onConnectionChanged(peer: Address, isConnected: boolean): void {
    this.store.calls.onConnectionChanged(peer, isConnected);
    if (isConnected) return;
    this.store.forwarder.onDisconnected(peer);
    this.scan.onDisconnected(peer);
  }

  private broadcastProgress(): void {
    const progress = progressOf(this.node.status().ring!);
    if (progress === undefined) return;
    for (const { number } of this.identityStore.peers.present) this.host.send(number, progress);
  }

  private peersOf(self: Address): Peers {
    const { identityStore, saturation } = this;
    const table = identityStore.peers;
    return {
      isConnected: (peer) => table.isConnected(peer),
      roundTripTicksTo: (peer) => table.roundTripTicksTo(peer),
      isStopping: (node) =>
        node === self ? this.drain.hasBegun : table.conditionsOf(node).includes('stopping'),
      isCongested: () => saturation.isCongested,
      isAtomicEnabled: () => identityStore.isAtomic,
    };
  }

  private hostFor({ host }: NodeSession): Host {
    const { identity, peers } = this.identityStore;
    const { number: self, boot, storageId } = identity;
    return {
      self,
      boot,
      storageId,
      maxMessageBytes: host.maxMessageBytes,
      knobs: host.knobs,
      disk: this.disk,
      random: host.random,
      monotonicNow: host.monotonicNow.bind(host),
      wallNow: host.wallNow.bind(host),
      setTimer: host.setTimer.bind(host),
      cancel: host.cancel.bind(host),
      runProgram: (input) => host.runProgram!(input),
      abort: host.abort.bind(host),
      reboot: () => host.restart(),
      send: (to, message) => {
        this.observer?.onSent(message, to);
        const endpoint = peers.admitted(to);
        if (endpoint !== undefined) host.sendTo(endpoint, message);
        else if (to === self) host.sendToSelf(message);
        else host.discard(to, message);
      },
      record: (event) => {
        host.record(event);
        this.observer?.onEvent(event);
        if (this.departures.mayCauseDeparture(event)) host.setTimer(0, this.membersChanged);
      },
    };
  }
}

type OwnMessage = ScanMessage | ProgressMessage | { readonly kind: 'addOwner' };

const dispatch = dispatchTable<ActiveNode, OwnMessage>({
  scanRequest: ({ scan }, from, message) => scan.onMessage(from, message),
  scanResponse: ({ scan }, from, message) => scan.onMessage(from, message),
  scanDeclined: ({ scan }, from, message) => scan.onMessage(from, message),
  ringProgress: (active, _, progress) => (active.progress = progress),
  addOwner: ({ ownership }, from) => ownership.onRequest(from),
});
