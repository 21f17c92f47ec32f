/**
 * The replicated hash table of one node, on one storage: its replica, its coordinator, the hints that it keeps
 * for others, and what brings replicas what they lack: the stabilizer, anti-entropy, streams, rebuilding.
 */

import type { Address } from '../address';
import type { DiskResult, DiskToken, Host, TimerKind } from '../host';
import type { Message } from '../message';
import { type Arc, arcsHold, commonArcs, mergeArcs } from '../ring/arcs';
import type { RingSettings } from '../ring/ring-settings';
import type { RingState } from '../ring/ring-state';
import { type KeptRing, nameOf } from '../ring/ring-text';
import type { RingVersion } from '../ring/ring-version';
import { makeStorage } from '../storage/make-storage';
import type { Storage } from '../storage/storage';
import { MEMORY, type StorageOptions } from '../storage/storage-options';
import { AntiEntropy, type AntiEntropyOptions } from './anti-entropy';
import { Coordinator, type CoordinatorOptions } from './coordinator';
import { Exchange } from './exchange';
import { type HintOptions, Hints } from './hints';
import { IdentityRecord } from './identity-record';
import { POINTS } from './point-tree';
import { KeyIndex } from './key-index';
import type { MemoryStatus } from './memory-budget';
import { Offers } from './offers';
import { operationOptions } from './operation-options';
import { RangeDigests } from './range-digests';
import { compareVersions, isAlive, NO_VERSION, type StoredRecord, type Version } from './record';
import { Rebuild } from './rebuild';
import { Replica, type ReplicaListener, type ReplicaOptions, type WorldOptions } from './replica';
import { RingRecord } from './ring-record';
import { SideRecords } from './side-records';
import { Stabilizer, type StabilizerOptions } from './stabilizer';
import type { StoreClock } from './store-clock';
import type {
  KeyList,
  KeyVersion,
  Operation,
  OperationOptions,
  ReplicaReply,
  ReplicaRequest,
  StoreMessage,
} from './store-messages';
import { Streaming } from './streaming';
import { Streams } from './streams';
import { Tombstones } from './tombstones';
import { isTooFarAhead, VersionClock } from './version-clock';

/** The parameters of the store. */
export interface StoreOptions extends CoordinatorOptions, ReplicaOptions, StabilizerOptions {
  /** How writes are kept for replicas that did not take them; they are not, unless given. */
  readonly hints?: HintOptions;
  /** How replicas are compared; they are not, unless given. */
  readonly antiEntropy?: AntiEntropyOptions;
}

/** What was lost can be asked for. */
const REBUILD: TimerKind = { name: 'rebuild', layer: 'store' };

/** What an operator wants to know of a node's store. */
export interface StoreStatus {
  /** Whether all that was stored before this boot is here: until then nobody is answered. */
  readonly isRecovered: boolean;
  /** Those that have a value. */
  readonly keys: number;
  /** Keys that have a TTL. */
  readonly expiring: number;
  readonly memory: MemoryStatus;
  /** Hints that were not stored for lack of memory, since boot. */
  readonly droppedHints: number;
  /** Clients' operations that this node coordinates now. */
  readonly operations: number;
  /** Whether it lacks what it has lost, and is silent about it until others have brought it. */
  readonly isRebuilding: boolean;
}

/** A key that a node stores something under. */
export interface KeyHere {
  readonly key: string;
  /** Where it is on the ring, cut into 2^32 points. */
  readonly point: number;
  readonly version: Version;
  /** Nothing where that is a tombstone, or has expired. */
  readonly holds: 'value' | 'nothing';
}

export interface KeysFrom {
  readonly keys: readonly KeyHere[];
  /** The point from which on others follow; 0 where there are none. */
  readonly next: number;
}

/** What a store stands on. What is not given is as in the course: memory, everyone there, one ring. */
export interface StoreGround {
  /** The version of the ring that this node goes by now. */
  ring(): RingVersion;
  /** The version of that name, which this node went by or is about to, as far as that can be told. */
  ringNamed?(name: string): RingVersion | undefined;
  /** Whether this node believes that another is there. */
  isUp?(node: Address): boolean;
  /** The host's wall clock by default. */
  readonly clock?: StoreClock | undefined;
  readonly storage?: StorageOptions | undefined;
  readonly rules?: Pick<RingSettings, 'policy' | 'pending' | 'epochCheck' | 'streamFrom'>;
  /** Is told of a replica that goes by another ring than this node did when it asked. */
  refusedBy?(node: Address): void;
  /**
   * Is told, before anything is served, what was stored of the ring before this boot, if anything was.
   * @param hasForgotten whether there may have been more, which is lost
   */
  recovered?(ring: KeptRing | undefined, hasForgotten: boolean): void;
  /** Called once recovery has finished. */
  serving?(): void;
  /** False while an owner that has lost its storage may not vote on the ring; looked at with each version. */
  hasVotes?(): boolean;
  /** Is told the name of the version whose movement has brought this node all that it brings. */
  streamed?(version: string): void;
}

export class Store {
  private readonly storage: Storage;
  private readonly side: SideRecords;
  private readonly ringRecord: RingRecord;
  private readonly identity: IdentityRecord;
  private readonly clock: VersionClock;
  private readonly replica: Replica;
  private readonly coordinator: Coordinator;
  /** The keys that the replica has and did not give up. */
  private readonly index: KeyIndex;
  private readonly digests: RangeDigests | undefined;
  private readonly offers: Offers;
  private readonly stabilizer: Stabilizer;
  private readonly tombstones: Tombstones;
  private readonly antiEntropy: AntiEntropy | undefined;
  /**
   * Whether nodes that return are compared with, and not offered all that they are to have. On the operator's ring
   * whoever restarts lacks no more than it missed: what it lost it rebuilds by itself.
   */
  private readonly comparesReturned: boolean;
  private readonly streams: Streams;
  private readonly streaming: Streaming;
  private readonly rebuild: Rebuild;
  private readonly hints: Hints | undefined;
  /** The points of which something may be missing, since it was lost: who asks for them has no answer. */
  private lacking: readonly Arc[] = [];
  /** True from the start of a boot without what was stored until that is there again. */
  private isLost = false;
  /** Whether the other replicas have brought all of it. */
  private isWhole = false;
  /** Nothing is answered by a ring of an earlier epoch: keys of that are given up. */
  private oldestEpoch = 0;

  constructor(
    private readonly host: Host,
    private readonly options: StoreOptions & WorldOptions,
    private readonly ground: StoreGround,
  ) {
    const isUp = (node: Address) => ground.isUp?.(node) ?? true;
    this.clock = new VersionClock(host, options, ground.clock);
    this.storage = this.makeStorage(ground.storage ?? MEMORY);
    this.side = new SideRecords(this.storage);
    this.ringRecord = new RingRecord(this.side);
    this.identity = new IdentityRecord(host, options.offerRetryTicks, this.side);
    this.replica = this.makeReplica(options);
    this.index = new KeyIndex(ground.ring().current.space);
    const exchange = new Exchange(host, options, this.replica);
    const listed = { replica: this.replica, index: this.index, exchange };
    this.offers = new Offers(host, options.offerRetryTicks, this.replica, exchange, isUp);
    const stabilized = { ...listed, offers: this.offers };
    const isMerkle = options.antiEntropy?.kind === 'merkle';
    this.comparesReturned = isMerkle && ground.rules?.policy === 'operator';
    this.stabilizer = new Stabilizer(host, options, stabilized, {
      comparesReturned: this.comparesReturned,
      isStreamed: this.isStreamed,
    });
    this.tombstones = new Tombstones(host, options.offerRetryTicks, this.replica, exchange, {
      replicasOf: (key) => this.replicasOf(key, options.replicas),
      isUp,
    });
    this.digests = isMerkle ? new RangeDigests(this.index) : undefined;
    this.antiEntropy = this.makeAntiEntropy(options, exchange, isUp);
    this.hints =
      options.hints === undefined ? undefined : this.makeHints(options, options.hints, isUp);
    const { pending = 'none', epochCheck = false, streamFrom = 'any' } = ground.rules ?? {};
    this.streams = new Streams(host, options.offerRetryTicks, listed, {
      epoch: () => ground.ring().epoch,
      compareWith: (node) => ground.refusedBy?.(node),
      isWhole: (arcs) => commonArcs(mergeArcs(arcs), this.lacking).length === 0,
    });
    this.streaming = new Streaming({ ...options, streamFrom }, this.streams, {
      self: host.self,
      isUp,
      streamed: (version) => ground.streamed?.(version),
    });
    this.rebuild = new Rebuild(host.self, options, this.streams, {
      lacking: (arcs) => {
        this.onLacking(arcs);
      },
      whole: (version) => {
        this.onWhole(version);
      },
    });
    const rules = { pending, epochCheck, countHints: options.hints?.countTowardW ?? false };
    const hint = this.hints?.onMissed.bind(this.hints);
    this.coordinator = new Coordinator(host, options, rules, this.clock, {
      ring: () => ground.ring(),
      isUp,
      hint,
      refusedBy: (node) => ground.refusedBy?.(node),
      answer: (to, answer) => {
        host.send(to, answer);
      },
    });
  }

  start(): void {
    this.storage.recover();
    this.antiEntropy?.start();
  }

  onRing(version: RingVersion): void {
    this.stabilizer.onRing(version);
    this.streaming.onRing(version);
    this.rebuild.onRing(version);
    this.streams.onRing();
    this.tombstones.onRing();
    this.hints?.onRing();
    this.endLoss();
  }

  /** Stores what must outlive a restart of the ring; `then` is told whether it is there. */
  keepRing(ring: KeptRing, then: (isKept: boolean) => void): void {
    this.dropLeftoversFor(ring.state);
    this.ringRecord.keep(ring, then);
  }

  /** A node is there, that was not, or was not believed to be. */
  onUp(node: Address): void {
    this.offers.onUp();
    if (this.comparesReturned) this.antiEntropy?.onUp(node);
    this.hints?.onUp(node);
  }

  /** A node that was there is believed to be so no more. */
  onDown(node: Address): void {
    this.streaming.onDown(node);
    this.hints?.onDown(node);
  }

  onClockTrusted(): void {
    this.replica.onClockTrusted();
  }

  onOperation(operation: Operation): void {
    this.coordinator.onOperation(operation);
  }

  /** Returns false for a message of a kind that is not the store's. */
  onMessage(from: Address, received: Message): boolean {
    const message = received as StoreMessage;
    switch (message.kind) {
      case 'replicaRequest':
        this.onRequest(from, message);
        return true;
      case 'operation':
        this.coordinator.onOperation(message, from);
        return true;
      case 'replicaReply':
        this.coordinator.onReply(from, message);
        return true;
      case 'offer':
        this.stabilizer.onOffer(from, this.newsIn(message.entries, from));
        return true;
      case 'want':
        this.stabilizer.onWant(from, message.keys);
        return true;
      case 'copy':
        this.onCopy(from, message.key, message.record);
        return true;
      case 'held':
        this.stabilizer.onHeld(from, message.entries);
        this.coordinator.onHeld(from, message.entries);
        this.hints?.onHeld(from, message.entries);
        this.tombstones.onHeld(from, message.entries);
        return true;
      case 'tombstones':
        if (this.takesCopies) this.tombstones.onTombstones(from, message.entries);
        return true;
      case 'forget':
        if (this.takesCopies) this.tombstones.onForget(from, message.entries);
        return true;
      case 'forgotten':
        this.tombstones.onForgotten(from, message.entries);
        return true;
      case 'syncDigests':
        if (this.hears(from)) this.antiEntropy?.onDigests(from, message.ranges);
        return true;
      case 'streamRequest':
        this.streams.onRequest(from, message);
        return true;
      case 'streamKeys':
        this.streams.onKeys(from, message);
        return true;
      case 'syncKeys':
        if (this.hears(from)) this.antiEntropy?.onKeys(from, this.newsInLists(message.lists, from));
        return true;
      default:
        return false;
    }
  }

  onTimer(kind: TimerKind, data: number): void {
    if (kind === REBUILD) {
      this.rebuild.begin(this.ground.ring());
      return;
    }
    const isTaken =
      this.coordinator.onTimer(kind, data) ||
      this.replica.onTimer(kind, data) ||
      this.storage.onTimer(kind) ||
      this.identity.onTimer(kind) ||
      this.hints?.onTimer(kind) === true ||
      this.streams.onTimer(kind) ||
      this.tombstones.onTimer(kind) ||
      this.antiEntropy?.onTimer(kind) === true ||
      this.offers.onTimer(kind);
    if (!isTaken) this.stabilizer.onTimer(kind);
  }

  onDisk(token: DiskToken, result: DiskResult): void {
    this.storage.onDisk(token, result);
  }

  status(): StoreStatus {
    const { index, coordinator, lacking, replica } = this;
    return {
      isRecovered: !replica.recovering,
      keys: index.size - this.tombstones.count,
      expiring: replica.expiring,
      memory: replica.memory.status(),
      droppedHints: this.hints?.dropped ?? 0,
      operations: coordinator.underWay,
      isRebuilding: lacking.length > 0,
    };
  }

  /** So many of the keys that are here, or some more, from a point of the ring on. */
  keysFrom(point: number, count: number): KeysFrom {
    const { first, rest } = this.index.cut([{ first: point, last: POINTS - 1 }], count);
    const now = this.clock.wall.now();
    const keys = this.index.keysIn(first).map((key) => {
      const record = this.replica.get(key);
      const version = record?.version ?? NO_VERSION;
      const holds: KeyHere['holds'] = isAlive(record, now) ? 'value' : 'nothing';
      return { key, point: this.index.pointOf(key), version, holds };
    });
    return { keys, next: rest[0]?.first ?? 0 };
  }

  /**
   * Who is to coordinate the writes of a key: the first of its replicas that is there. All of them then come to each
   * replica in one order, and none of several at the same time finds a newer one here and none there.
   */
  writerOf(key: string): Address {
    const { self } = this.host;
    const replicas = this.ground.ring().preferenceList(key, this.options.replicas);
    const isUp = (node: Address) => node === self || this.ground.isUp?.(node) !== false;
    return replicas.find(({ address }) => isUp(address))?.address ?? self;
  }

  /**
   * Stamps a client's write, above the local version of its key even if that is in the future.
   * @param expiresAt on the wall clock
   * @param above the version that made an earlier attempt stale
   */
  writeOptions(key: string, expiresAt: number | undefined, above = NO_VERSION): OperationOptions {
    const stored = this.options.clockGuard === true ? this.replica.get(key)?.version : undefined;
    const isNewer = stored !== undefined && compareVersions(stored, above) > 0;
    const version = this.clock.stamp(isNewer ? stored : above);
    if (expiresAt === undefined) return operationOptions({ version })!;
    const ttlTicks = Math.max(1, expiresAt - version.timestamp);
    const options = operationOptions({ version, ttlTicks })!;
    // Older nodes cannot decode an absolute expiry, so it is sent only when it is needed.
    const isAhead = isTooFarAhead(version, this.options, this.clock.wall.now());
    return isAhead ? { ...options, seenLogical: 0, expiresAt: Math.max(1, expiresAt) } : options;
  }

  inspect(): unknown {
    return {
      records: this.replica.inspect(),
      operations: this.coordinator.inspect(),
      unacknowledged: this.offers.inspect(),
      hints: this.hints?.inspect(),
    };
  }

  private onRequest(from: Address, request: ReplicaRequest): void {
    this.clock.observe(request.version);
    const { home = 0, ring = 0 } = request.options ?? {};
    const own = this.ground.ring();
    const isOtherRing = ring !== 0 && (ring !== own.agreed || own.epoch < this.oldestEpoch);
    if (isOtherRing || own.isForceRemoved(this.host.self)) this.refuseEpoch(from, request);
    else if (home === 0) {
      if (!this.lacks(request.key)) this.replica.onRequest(from, request);
    } else if (!this.replica.recovering) this.hints?.onRequest(from, request);
  }

  /** Leftovers go before a movement is stored: a boot that finds both cannot tell them from what that has brought. */
  private dropLeftoversFor(state: RingState): void {
    const isNewMovement = state.moving.length > 0 && state.since > this.ground.ring().epoch;
    if (!isNewMovement || !this.isStreamed || this.options.rebalance === false) return;
    const coming = this.ground.ringNamed?.(nameOf(state));
    if (coming !== undefined && this.stabilizer.dropLeftovers(coming))
      this.oldestEpoch = state.since;
  }

  /** Whether a replica leaves a key only when those that come have all that it had. */
  private get isStreamed(): boolean {
    const { policy, pending = 'none', epochCheck = false } = this.ground.rules ?? {};
    return policy === 'operator' && pending !== 'none' && epochCheck;
  }

  /** Whether what another node has is news: that of one that left the ring, and does not know it yet, is old. */
  private hears(from: Address): boolean {
    if (!this.isStreamed || this.ground.ring().current.ownerOf(from) !== undefined) return true;
    this.ground.refusedBy?.(from);
    return false;
  }

  /**
   * Without the keys that another node is no replica of. What it still has of those may have been deleted, and that
   * forgotten: it has not heard of the present ring, or cannot store it.
   */
  private newsIn(entries: readonly KeyVersion[], from: Address): readonly KeyVersion[] {
    if (!this.isStreamed) return entries;
    const ring = this.ground.ring();
    const { replicas } = this.options;
    const isReplicaOf = (key: string) =>
      ring.preferenceList(key, replicas).some(({ address }) => address === from);
    const news = entries.filter(({ key }) => isReplicaOf(key));
    if (news.length < entries.length) this.ground.refusedBy?.(from);
    return news;
  }

  private newsInLists(lists: readonly KeyList[], from: Address): readonly KeyList[] {
    return lists.map((list) => ({ ...list, entries: this.newsIn(list.entries, from) }));
  }

  private onCopy(from: Address, key: string, record: StoredRecord): void {
    this.clock.observe(record.version);
    if (this.takesCopies) this.replica.onCopy(from, key, record);
  }

  /** Whether copies are stored; what is not taken will come again. */
  private get takesCopies(): boolean {
    return !this.replica.recovering && (this.lacking.length === 0 || this.identity.isLacking);
  }

  /** The replicas of a key, and those that are to be. */
  private replicasOf(key: string, count: number): Address[] {
    const ring = this.ground.ring();
    const owners = [...ring.preferenceList(key, count), ...ring.pendingList(key, count)];
    return owners.map(({ address }) => address);
  }

  /** The coordinator's ring is not this node's: whose keys these are is not agreed. */
  private refuseEpoch(to: Address, { client, request }: ReplicaRequest): void {
    const reply: ReplicaReply = {
      kind: 'replicaReply',
      client,
      request,
      ok: false,
      reason: 'wrong epoch',
      found: [],
    };
    this.host.send(to, reply);
  }

  private makeStorage(options: StorageOptions): Storage {
    return makeStorage(this.host, options, {
      recalled: (records) => {
        this.onRecalled(records);
      },
      recovered: () => {
        this.onRecovered();
      },
      done: (token, ok) => {
        if (!this.replica.onDone(token, ok)) this.side.onDone(token, ok);
      },
    });
  }

  private onRecalled(records: readonly (readonly [string, StoredRecord])[]): void {
    for (const [name, record] of records) {
      this.clock.observe(record.version);
      if (this.identity.onRecovered(name, record)) continue;
      if (this.ringRecord.onRecovered(name, record)) continue;
      if (this.hints?.onRecovered(name, record) !== true) this.replica.onRecalled(name, record);
    }
  }

  private onRecovered(): void {
    const isFirst = !this.identity.isFound && this.host.boot === 1;
    this.ground.recovered?.(this.ringRecord.recovered, !isFirst && !this.identity.isUnbroken);
    const serve = () => {
      this.replica.onRecovered();
      this.ground.serving?.();
    };
    // On a ring that follows views whoever comes back is offered what it is to have.
    if (this.ground.rules?.policy !== 'operator') serve();
    else if (isFirst) this.identity.begin(serve);
    else {
      serve();
      this.rebuildWhatIsLost();
    }
  }

  private rebuildWhatIsLost(): void {
    const { isFound, isLacking, wholeBy } = this.identity;
    const whole = wholeBy === undefined ? undefined : this.ground.ringNamed?.(wholeBy);
    if (!isFound || isLacking) this.beginRebuild();
    else if (whole !== undefined) this.rebuild.resume(whole, this.ground.ring());
  }

  /**
   * Of a write that is under way this node's word may still count, from before the loss, while others have yet to store
   * it: what they have is asked for once each such write has ended. Clocks may run at different speeds.
   */
  private beginRebuild(): void {
    const version = this.ground.ring();
    this.isLost = true;
    this.onLacking([{ first: 0, last: version.current.space.size - 1 }]);
    this.host.setTimer(2 * this.options.operationTimeoutTicks, REBUILD);
    // The ring may have moved since it was set up, which is all that this node may know.
    for (const { address } of version.owners) {
      if (address !== this.host.self) this.ground.refusedBy?.(address);
    }
  }

  private onLacking(arcs: readonly Arc[]): void {
    this.identity.lack();
    this.lacking = arcs.map((arc) => this.index.pointsOf(arc));
  }

  private onWhole(version: string): void {
    this.identity.done(version);
    this.lacking = [];
    this.isWhole = true;
    this.endLoss();
  }

  /** Another replica may be lost once this one has all back, its votes on the ring included. */
  private endLoss(): void {
    // What a movement brings later was never lost.
    if (!this.isLost || !this.isWhole || this.ground.hasVotes?.() === false) return;
    this.host.record({ kind: 'rebuilt' });
    this.isLost = false;
  }

  /** Whether something of a key may be missing here that this node has acknowledged. */
  private lacks(key: string): boolean {
    return this.lacking.length > 0 && arcsHold(this.lacking, this.index.pointOf(key));
  }

  private makeReplica(options: ReplicaOptions): Replica {
    const listener: ReplicaListener = {
      written: (key, replicas) => {
        this.stabilizer.onWritten(key, replicas);
      },
      copyStored: (key, from) => {
        this.stabilizer.onCopyStored(key, from);
        this.streams.onCopyStored(key);
      },
      writeEnded: () => {
        this.stabilizer.onWriteEnded();
      },
      recovered: () => {
        this.stabilizer.onRecovered();
        if (this.comparesReturned) this.antiEntropy?.onRecovered();
      },
      over: (key) => {
        this.tombstones.onOver(key);
      },
      changed: (key, record) => {
        this.onChanged(key, record);
      },
    };
    return new Replica(this.host, options, this.storage, listener, this.clock.wall);
  }

  private onChanged(key: string, record: StoredRecord | undefined): void {
    this.tombstones.onChanged(key, record);
    if (record !== undefined) {
      this.index.add(key);
      this.digests?.set(key, record.version);
    } else {
      this.index.remove(key);
      this.stabilizer.forget(key);
    }
  }

  private makeHints(
    store: StoreOptions,
    options: HintOptions,
    isUp: (node: Address) => boolean,
  ): Hints {
    const { host, ground, side } = this;
    // Where the ring follows views, whoever is off it may be back at any time.
    const isOperators = ground.rules?.policy === 'operator';
    const isOwner = (node: Address) => !isOperators || ground.ring().hasOwner(node);
    return new Hints(
      host,
      { ...store, ...options },
      store.offerRetryTicks,
      side,
      { isUp, isOwner },
      this.clock.wall,
    );
  }

  private makeAntiEntropy(
    options: StoreOptions,
    exchange: Exchange,
    isUp: (node: Address) => boolean,
  ): AntiEntropy | undefined {
    const { antiEntropy, replicas, offerRetryTicks } = options;
    if (antiEntropy === undefined) return undefined;
    const { replica, index, digests, ground } = this;
    const state = {
      replica,
      index,
      digests,
      exchange,
      ring: () => ground.ring(),
      isUp,
      isWhole: () => !replica.recovering && this.lacking.length === 0,
    };
    return new AntiEntropy(this.host, { ...antiEntropy, replicas, offerRetryTicks }, state);
  }
}
