/**
 * One node's part of the replicated key-value store. Connects the replica, coordinator and storage
 * to the repair mechanisms (hinted handoff, stabilization, anti-entropy, streaming and rebuild),
 * and dispatches messages and timers to them.
 */

import { type Address, isClient } from '../base/address';
import type { DiskResult, DiskToken, Host, TimerKind } from '../host/host';
import type { Message } from '../base/message';
import {
  type TokenRange,
  rangesContain,
  intersectRanges,
  mergeRanges,
} from '../ring/placement/token-range';
import type { RingSettings } from '../ring/placement/ring-settings';
import type { RingState } from '../ring/consensus/ring-state';
import { type PersistedRing, encodeVersionName } from '../ring/consensus/persisted-ring';
import type { RingVersion } from '../ring/ring-version';
import { makeStorage } from './make-storage';
import type { Storage, StorageListener, TableStatus } from '../storage/storage';
import { MEMORY, type StorageOptions } from '../storage/storage-options';
import { AtomicStore } from '../requests/linearizable/atomic-store';
import { promisedKeyOf } from '../replica/promises';
import { AntiEntropy, type AntiEntropyOptions } from '../repair/anti-entropy';
import { Coordinator, type CoordinatorOptions } from '../requests/eventual/coordinator';
import { RecordExchange } from '../repair/record-exchange';
import { type HintOptions, HintedHandoff } from '../repair/hinted-handoff';
import { IdentityRecord } from './identity-record';
import { TOKEN_COUNT } from '../index/merkle-tree';
import { KeyIndex } from '../index/key-index';
import type { TokenIndex } from '../index/token-index';
import type { MemoryStatus } from '../replica/memory-budget';
import { Offers } from '../repair/offers';
import { operationOptions } from '../messages/operation-options';
import { RangeDigests } from '../index/range-digests';
import {
  compareVersions,
  isAlive,
  NO_VERSION,
  type StoredRecord,
  type Version,
} from '../data/record';
import { Rebuild } from '../streaming/rebuild';
import {
  Replica,
  type ReplicaListener,
  type ReplicaOptions,
  type ReplicaRuntimeOptions,
} from '../replica/replica';
import { DotIssuer } from '../replica/dot-issuer';
import type { SiblingOptions } from '../conflicts/dotted-write';
import { RingRecord } from './ring-record';
import { SystemRecords } from '../storage/system-records';
import { Stabilizer, type StabilizerOptions } from '../repair/stabilizer';
import type { StoreClock } from '../clock/wall-clock';
import type {
  DotRequest,
  KeyList,
  KeyVersion,
  Operation,
  OperationOptions,
  ReplicaReply,
  ReplicaRequest,
  SiblingsRequest,
  StoreMessage,
} from '../messages/store-messages';
import { RangeStreamer } from '../streaming/range-streamer';
import { StreamSessions } from '../streaming/sessions';
import { TombstoneGc } from '../repair/tombstone-gc';
import { isTooFarAhead, VersionClock } from '../clock/hybrid-clock';

/** Settings of the replicated key-value store. */
export interface StoreOptions
  extends CoordinatorOptions, ReplicaOptions, StabilizerOptions, SiblingOptions {
  /** Hinted handoff settings; disabled by default. */
  readonly hints?: HintOptions;
  /** Anti-entropy settings; disabled by default. */
  readonly antiEntropy?: AntiEntropyOptions;
}

/** Starts the rebuild after a loss of storage. */
const REBUILD: TimerKind = { name: 'rebuild', layer: 'store' };

/** The state of a node's store, for monitoring. */
export interface StoreStatus {
  /** Whether recovery from disk has finished. The replica ignores requests until then. */
  readonly isRecovered: boolean;
  /** The number of keys on this node, excluding tombstones. */
  readonly keys: number;
  /** The number of keys that have a TTL. */
  readonly expiring: number;
  readonly memory: MemoryStatus;
  /** Present only with `lsm` storage. */
  readonly table?: TableStatus;
  /** The number of hints discarded for lack of memory since the node started. */
  readonly droppedHints: number;
  /** The number of client operations that this node is currently coordinating. */
  readonly operations: number;
  /**
   * Whether the node is streaming lost data from other replicas. It ignores requests for the
   * affected token ranges until it has finished.
   */
  readonly isRebuilding: boolean;
}

/** A locally stored key, as listed by a scan. */
export interface ScannedKey {
  readonly key: string;
  /** The key's token, from 0 to 2^32 - 1. */
  readonly point: number;
  readonly version: Version;
  /** Whether the key has a live `value`, or `nothing` because it was deleted or has expired. */
  readonly holds: 'value' | 'nothing';
}

export interface LocalKeyPage {
  readonly keys: readonly ScannedKey[];
  /** The token at which the next page starts; 0 after the last page. */
  readonly next: number;
}

/**
 * The store's dependencies on the rest of the node. If the optional ones are omitted, the store
 * uses in-memory storage, assumes that all nodes are up, and does not check ring versions.
 */
export interface StoreDependencies {
  /** The ring version that this node currently uses. */
  ring(): RingVersion;
  /** Reconstructs a past or upcoming ring version from its name, if possible. */
  ringNamed?(name: string): RingVersion | undefined;
  /** Whether the failure detector considers the node up. */
  isUp?(node: Address): boolean;
  /** Whether there is a connection to the node, whose loss reveals a crash early. */
  readonly isConnected?: ((node: Address) => boolean) | undefined;
  /** Whether all nodes are known to support atomic operations; true by default. */
  readonly isAtomicEnabled?: (() => boolean) | undefined;
  /** The clock for timestamps and expiry. Default: the host's wall clock. */
  readonly clock?: StoreClock | undefined;
  readonly storage?: StorageOptions | undefined;
  readonly rules?: Pick<RingSettings, 'policy' | 'pending' | 'epochCheck' | 'streamFrom'>;
  /**
   * Called when a peer may use a different ring version, so that the two nodes compare versions.
   */
  onRingMismatch?(node: Address): void;
  /**
   * Called with the persisted ring state, if any, before the store serves requests.
   * @param hasForgotten whether some ring state may have been lost with the node's storage
   */
  recovered?(ring: PersistedRing | undefined, hasForgotten: boolean): void;
  /**
   * Set only if the node has never served requests or voted, so that empty storage is not a loss.
   * Must durably record that this no longer holds, and then call its argument.
   */
  readonly markUsed?: ((then: () => void) => void) | undefined;
  /** Called once recovery has finished. */
  serving?(): void;
  /**
   * Whether this node may vote on ring changes. A ring owner that has lost its storage is
   * temporarily barred from voting.
   */
  hasVotes?(): boolean;
  /**
   * Called when this node has finished streaming all token ranges that it gains in a ring change.
   * The argument is the name of the ring version.
   */
  streamed?(version: string): void;
  /** Called when a key's record changes on this node. `version` is undefined if it was removed. */
  readonly changed?: ((key: string, version: Version | undefined) => void) | undefined;
}

export class Store {
  /** Undefined unless `StoreOptions.atomic` is set. */
  readonly atomic: AtomicStore | undefined;
  private readonly storage: Storage;
  private readonly systemRecords: SystemRecords;
  private readonly ringRecord: RingRecord;
  private readonly identity: IdentityRecord;
  private readonly clock: VersionClock;
  private readonly replica: Replica;
  private readonly dots: DotIssuer | undefined;
  private readonly coordinator: Coordinator;
  /** Indexes the replica's keys by token. Keys that are being removed are excluded. */
  private readonly index: TokenIndex;
  private readonly digests: RangeDigests | undefined;
  private readonly offers: Offers;
  private readonly stabilizer: Stabilizer;
  private readonly tombstones: TombstoneGc;
  private readonly antiEntropy: AntiEntropy | undefined;
  /**
   * Whether a restarted node catches up through anti-entropy, so that peers need not re-replicate
   * all of its keys to it. This requires an operator-managed ring, where a node that has lost its
   * storage rebuilds it on its own.
   */
  private readonly syncsOnReturn: boolean;
  private readonly streams: StreamSessions;
  private readonly streaming: RangeStreamer;
  private readonly rebuild: Rebuild;
  private readonly hints: HintedHandoff | undefined;
  /** Token ranges that are being rebuilt, sorted and disjoint. Requests for them are ignored. */
  private missingRanges: readonly TokenRange[] = [];
  /** Whether this node has lost its storage and has not yet recorded the `rebuilt` event. */
  private isLost = false;
  /** Whether the rebuild has finished streaming data. */
  private isRebuilt = false;
  /**
   * Requests are rejected while this node's ring epoch is below this value, because the node has
   * already deleted keys in preparation for that epoch.
   */
  private oldestEpoch = 0;

  constructor(
    private readonly host: Host,
    private readonly options: StoreOptions & ReplicaRuntimeOptions,
    private readonly dependencies: StoreDependencies,
  ) {
    const isUp = (node: Address) => dependencies.isUp?.(node) ?? true;
    this.clock = new VersionClock(host, options, dependencies.clock);
    this.storage = this.makeStorage(dependencies.storage ?? MEMORY);
    this.systemRecords = new SystemRecords(this.storage);
    this.ringRecord = new RingRecord(this.systemRecords);
    this.identity = new IdentityRecord(host, options.offerRetryTicks, this.systemRecords);
    this.replica = this.makeReplica(options);
    if (options.clock === 'vector')
      this.dots = new DotIssuer(host, options, this.replica, this.clock.wall);
    this.index = this.storage.table?.index ?? new KeyIndex(dependencies.ring().current.space);
    const exchange = new RecordExchange(host, options, this.replica, () => this.isAtomic);
    const listed = { replica: this.replica, index: this.index, exchange };
    this.offers = new Offers(host, options.offerRetryTicks, this.replica, exchange, isUp);
    const stabilized = { ...listed, offers: this.offers };
    const isMerkle = options.antiEntropy?.kind === 'merkle';
    this.syncsOnReturn = isMerkle && dependencies.rules?.policy === 'operator';
    this.stabilizer = new Stabilizer(host, options, stabilized, {
      syncsOnReturn: this.syncsOnReturn,
      isStreamed: this.isStreamed,
    });
    this.tombstones = new TombstoneGc(host, options.offerRetryTicks, this.replica, exchange, {
      replicasOf: (key) => this.replicasOf(key, options.replicas),
      isUp,
    });
    this.digests = isMerkle ? new RangeDigests(this.index) : undefined;
    this.antiEntropy = this.makeAntiEntropy(options, exchange, isUp);
    this.hints =
      options.hints === undefined ? undefined : this.makeHints(options, options.hints, isUp);
    const { pending = 'none', epochCheck = false, streamFrom = 'any' } = dependencies.rules ?? {};
    this.streams = new StreamSessions(host, options.offerRetryTicks, listed, {
      epoch: () => dependencies.ring().epoch,
      compareWith: (node) => dependencies.onRingMismatch?.(node),
      promises: () => this.atomic?.acceptor.promises,
      marksTombstones: () => this.isAtomic,
      isIntact: (ranges) => intersectRanges(mergeRanges(ranges), this.missingRanges).length === 0,
    });
    this.streaming = new RangeStreamer({ ...options, streamFrom }, this.streams, {
      self: host.self,
      isUp,
      streamed: (version) => dependencies.streamed?.(version),
    });
    this.rebuild = new Rebuild(host.self, options, this.streams, {
      onRangesMissing: (ranges) => {
        this.onRangesMissing(ranges);
      },
      onRebuilt: (version) => {
        this.onRebuilt(version);
      },
    });
    const rules = { pending, epochCheck, countHints: options.hints?.countTowardW ?? false };
    const hint = this.hints?.onMissed.bind(this.hints);
    this.coordinator = new Coordinator(host, options, rules, this.clock, {
      ring: () => dependencies.ring(),
      isUp,
      hint,
      onRingMismatch: (node) => dependencies.onRingMismatch?.(node),
      respond: (to, answer) => {
        host.send(to, answer);
      },
    });
    if (options.atomic === true) this.atomic = this.makeAtomicStore(isUp);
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
    this.atomic?.onRing();
    this.recordRebuiltIfDone();
  }

  /**
   * Writes the ring state to storage, then calls `then` with true on success or false on failure.
   */
  persistRing(ring: PersistedRing, then: (isKept: boolean) => void): void {
    this.dropLeftoversFor(ring.state);
    this.stabilizer.leftovers.afterRemovals(() => {
      this.ringRecord.persist(ring, then);
    });
  }

  /** Called when the failure detector marks a node up. */
  onUp(node: Address): void {
    this.offers.onUp();
    if (this.syncsOnReturn) this.antiEntropy?.onUp(node);
    this.hints?.onUp(node);
  }

  /** Called when the failure detector marks a node down. */
  onDown(node: Address): void {
    this.streaming.onDown(node);
    this.hints?.onDown(node);
  }

  onClockTrusted(): void {
    this.replica.onClockTrusted();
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

  /** Handles a store message. Returns false if the message belongs to another component. */
  onMessage(from: Address, received: Message): boolean {
    const message = received as StoreMessage;
    switch (message.kind) {
      case 'replicaRequest':
        this.onRequest(from, message);
        return true;
      case 'operation':
        this.onOperation(message, from);
        return true;
      case 'replicaReply':
        this.coordinator.onReply(from, message);
        return true;
      case 'siblingsRequest':
      case 'dotRequest':
        this.onPreparationRequest(from, message);
        return true;
      case 'siblingsReply':
      case 'dotReply':
        this.coordinator.onPreparationReply(from, message);
        return true;
      case 'offer':
        this.stabilizer.onOffer(from, this.filterOwnedBy(message.entries, from));
        return true;
      case 'want':
        this.stabilizer.onWant(from, message.keys);
        return true;
      case 'copy':
        this.onCopy(from, message.key, message.record);
        return true;
      case 'held':
        this.stabilizer.onHeld(from, message.entries);
        this.coordinator.onHeld(from, message.entries, message.mayHavePromised);
        this.hints?.onHeld(from, message.entries);
        this.tombstones.onHeld(from, message.entries);
        return true;
      case 'tombstones':
        if (this.acceptsCopies) this.tombstones.onTombstones(from, message.entries);
        return true;
      case 'forget':
        if (this.acceptsCopies) this.tombstones.onForget(from, message.entries);
        return true;
      case 'forgotten':
        this.tombstones.onForgotten(from, message.entries);
        return true;
      case 'syncDigests':
        if (this.acceptsSyncFrom(from)) this.antiEntropy?.onDigests(from, message.ranges);
        return true;
      case 'streamRequest':
        this.streams.onRequest(from, message);
        return true;
      case 'streamKeys':
        this.streams.onKeys(from, message);
        return true;
      case 'syncKeys':
        if (this.acceptsSyncFrom(from))
          this.antiEntropy?.onKeys(from, this.filterListsOwnedBy(message.lists, from));
        return true;
      default:
        return this.atomic?.onMessage(from, received) ?? false;
    }
  }

  onTimer(kind: TimerKind, data: number): void {
    if (kind === REBUILD) {
      this.rebuild.begin(this.dependencies.ring());
      return;
    }
    const isTaken =
      this.coordinator.onTimer(kind, data) ||
      this.replica.onTimer(kind, data) ||
      this.atomic?.onTimer(kind, data) === true ||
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
    const { index, coordinator, missingRanges, replica } = this;
    return {
      isRecovered: !replica.recovering,
      keys: index.size - this.tombstones.count,
      expiring: replica.expiring,
      memory: replica.memory.status(),
      ...(replica.table && { table: replica.table.status() }),
      droppedHints: this.hints?.dropped ?? 0,
      operations: coordinator.inFlightCount,
      isRebuilding: missingRanges.length > 0,
    };
  }

  /**
   * Whether this node may serve a request that was made under a ring version.
   * @param tag the version's `requestTag`, or 0 if the sender does not check ring versions
   */
  servesRing(tag: number): boolean {
    const own = this.dependencies.ring();
    const isOtherRing = tag !== 0 && (tag !== own.requestTag || own.epoch < this.oldestEpoch);
    return !isOtherRing && !own.isForceRemoved(this.host.self);
  }

  /** Lists local keys from a token onward. A page may contain somewhat more than `count` keys. */
  keysFrom(point: number, count: number): LocalKeyPage {
    const { first, rest } = this.index.splitRanges(
      [{ first: point, last: TOKEN_COUNT - 1 }],
      count,
    );
    const { wall } = this.clock;
    // An unchecked clock may be ahead, so it must not hide keys that have a TTL.
    const now = wall.isKnown() ? wall.now() : -Infinity;
    const keys = this.index.keysIn(first).map((key) => {
      const record = this.replica.peek(key);
      const version = record?.version ?? NO_VERSION;
      const holds: ScannedKey['holds'] = isAlive(record, now) ? 'value' : 'nothing';
      return { key, point: this.index.tokenOf(key), version, holds };
    });
    return { keys, next: rest[0]?.first ?? 0 };
  }

  /** The key's record on this node, which may be a tombstone or an expired value. */
  recordOf(key: string): StoredRecord | undefined {
    return this.replica.get(key);
  }

  /**
   * The preferred coordinator for writes to a key: its first replica that is up. With a single
   * coordinator, all replicas receive concurrent writes in the same order, so a write is not
   * accepted by some and rejected as stale by others.
   */
  writerOf(key: string): Address {
    const { self } = this.host;
    const replicas = this.dependencies.ring().preferenceList(key, this.options.replicas);
    const isUp = (node: Address) => node === self || this.dependencies.isUp?.(node) !== false;
    return replicas.find(({ address }) => isUp(address))?.address ?? self;
  }

  /**
   * Assigns the version and TTL of a client's write. If clock checks are enabled, the version
   * exceeds the key's locally stored version, even if that one has a timestamp in the future.
   * @param expiresAt when the value expires, on the wall clock
   * @param above if an earlier attempt was rejected as stale, the conflicting version
   */
  writeOptions(key: string, expiresAt: number | undefined, above = NO_VERSION): OperationOptions {
    const stored = this.options.clockGuard === true ? this.replica.get(key)?.version : undefined;
    const isNewer = stored !== undefined && compareVersions(stored, above) > 0;
    const version = this.clock.stamp(isNewer ? stored : above);
    if (expiresAt === undefined) return operationOptions({ version })!;
    const ttlTicks = Math.max(1, expiresAt - version.timestamp);
    const options = operationOptions({ version, ttlTicks })!;
    // Older releases cannot decode an absolute expiry time, so send one only when necessary: when
    // the timestamp is too far in the future to compute the expiry from a TTL.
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
    if (!this.servesRing(ring)) this.rejectWrongEpoch(from, request);
    else if (home === 0) {
      if (!this.isRebuildingKey(request.key)) this.replica.onRequest(from, request);
    } else if (!this.replica.recovering) this.hints?.onRequest(from, request);
  }

  private onPreparationRequest(from: Address, request: SiblingsRequest | DotRequest): void {
    if (!this.servesRing(request.ring)) this.dots?.reply(from, request, 'wrong epoch');
    else if (!this.replica.recovering && !this.isRebuildingKey(request.key))
      this.dots?.onRequest(from, request);
  }

  /**
   * Deletes old local keys in the token ranges that this node is about to gain. It must run before
   * the ring change is persisted, because after a restart the old keys would be indistinguishable
   * from newly streamed ones.
   */
  private dropLeftoversFor(state: RingState): void {
    const isNewMovement = state.moving.length > 0 && state.since > this.dependencies.ring().epoch;
    if (!isNewMovement || !this.isStreamed || this.options.rebalance === false) return;
    const coming = this.dependencies.ringNamed?.(encodeVersionName(state));
    if (coming !== undefined && this.stabilizer.leftovers.begin(coming))
      this.oldestEpoch = state.since;
  }

  /**
   * Whether ring changes use streaming, so that new replicas copy a token range before the old
   * replicas give it up.
   */
  private get isStreamed(): boolean {
    const { policy, pending = 'none', epochCheck = false } = this.dependencies.rules ?? {};
    return policy === 'operator' && pending !== 'none' && epochCheck;
  }

  /**
   * Whether to accept anti-entropy messages from a node. Messages from a node that is no longer on
   * the ring are refused, because its data may be stale.
   */
  private acceptsSyncFrom(from: Address): boolean {
    if (!this.isStreamed || this.dependencies.ring().current.ownerOf(from) !== undefined)
      return true;
    this.dependencies.onRingMismatch?.(from);
    return false;
  }

  /**
   * Returns only the entries whose keys the sender replicates. A node that sends other keys has an
   * outdated ring, and its records could resurrect keys whose tombstones were purged.
   */
  private filterOwnedBy(entries: readonly KeyVersion[], from: Address): readonly KeyVersion[] {
    if (!this.isStreamed) return entries;
    const ring = this.dependencies.ring();
    const { replicas } = this.options;
    const isReplicaOf = (key: string) =>
      ring.preferenceList(key, replicas).some(({ address }) => address === from);
    const owned = entries.filter(({ key }) => isReplicaOf(key));
    if (owned.length < entries.length) this.dependencies.onRingMismatch?.(from);
    return owned;
  }

  private filterListsOwnedBy(lists: readonly KeyList[], from: Address): readonly KeyList[] {
    return lists.map((list) => ({ ...list, entries: this.filterOwnedBy(list.entries, from) }));
  }

  private onCopy(from: Address, key: string, record: StoredRecord): void {
    this.clock.observe(record.version);
    if (this.acceptsCopies) this.replica.onCopy(from, key, record);
  }

  /**
   * Whether the replica accepts records from repair and streaming. It does not during recovery, or
   * after a loss of storage until that loss is recorded on disk. Senders retry ignored records.
   */
  private get acceptsCopies(): boolean {
    return (
      !this.replica.recovering && (this.missingRanges.length === 0 || this.identity.isLossRecorded)
    );
  }

  /** The current and pending replicas of a key. */
  private replicasOf(key: string, count: number): Address[] {
    const ring = this.dependencies.ring();
    const owners = [...ring.preferenceList(key, count), ...ring.pendingList(key, count)];
    return owners.map(({ address }) => address);
  }

  /**
   * Rejects a request whose ring version differs from this node's, since ownership may differ too.
   */
  private rejectWrongEpoch(to: Address, { client, request }: ReplicaRequest): void {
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
    const listener: StorageListener = {
      loaded: (records) => {
        this.loadRecords(records);
      },
      recovered: () => {
        this.onRecovered();
      },
      done: (token, ok) => {
        if (!this.replica.onDone(token, ok)) this.systemRecords.onDone(token, ok);
      },
    };
    const { space } = this.dependencies.ring().current;
    return makeStorage(this.host, options, listener, space, this.options);
  }

  private loadRecords(records: readonly (readonly [string, StoredRecord])[]): void {
    for (const [name, record] of records) {
      this.clock.observe(record.version);
      if (this.identity.onRecovered(name, record)) continue;
      if (this.ringRecord.onRecovered(name, record)) continue;
      const promised = promisedKeyOf(name);
      if (promised !== undefined)
        this.atomic?.acceptor.promises.onRecovered(promised, record.version);
      else if (this.hints?.onRecovered(name, record) !== true)
        this.replica.loadRecord(name, record);
    }
  }

  private onRecovered(): void {
    const { markUsed } = this.dependencies;
    if (markUsed === undefined) this.beginServing();
    else this.identity.initialize(markUsed.bind(undefined, this.beginServing.bind(this)));
  }

  private beginServing(): void {
    this.clock.observe(this.storage.table?.newest ?? NO_VERSION);
    const isFirst = !this.identity.isFound && this.host.boot === 1;
    this.dependencies.recovered?.(this.ringRecord.recovered, !isFirst && !this.identity.isIntact);
    const serve = () => {
      this.replica.onRecovered();
      this.dependencies.serving?.();
    };
    // Under the `auto` ring policy no rebuild is needed, because peers re-replicate keys to a
    // restarted node.
    if (this.dependencies.rules?.policy !== 'operator') serve();
    else if (isFirst) this.identity.initialize(serve);
    else {
      serve();
      this.resumeRebuild();
    }
  }

  private resumeRebuild(): void {
    const { isFound, isLossRecorded, rebuiltVersion } = this.identity;
    const whole =
      rebuiltVersion === undefined ? undefined : this.dependencies.ringNamed?.(rebuiltVersion);
    if (!isFound || isLossRecorded) this.beginRebuild();
    else if (whole !== undefined) this.rebuild.resume(whole, this.dependencies.ring());
  }

  /**
   * Starts the rebuild after a loss of storage. Streaming begins after twice the operation timeout,
   * so that writes which this node acknowledged before the loss have time to reach the other
   * replicas. The factor of two allows for clock drift.
   */
  private beginRebuild(): void {
    const version = this.dependencies.ring();
    this.isLost = true;
    this.onRangesMissing([{ first: 0, last: version.current.space.size - 1 }]);
    this.host.setTimer(2 * this.options.operationTimeoutTicks, REBUILD);
    // This node may know only the initial ring, so ask the other owners for a newer version.
    for (const { address } of version.owners) {
      if (address !== this.host.self) this.dependencies.onRingMismatch?.(address);
    }
  }

  private onRangesMissing(ranges: readonly TokenRange[]): void {
    this.identity.markDataMissing();
    this.missingRanges = ranges.map((range) => this.index.toTokenRange(range));
  }

  private onRebuilt(version: string): void {
    this.identity.markRebuilt(version);
    this.missingRanges = [];
    this.isRebuilt = true;
    this.recordRebuiltIfDone();
  }

  /**
   * Records the `rebuilt` event once this node has restored its data and may vote on ring changes
   * again. The cluster can then tolerate the loss of another replica.
   */
  private recordRebuiltIfDone(): void {
    // Record the event once per loss of storage, and not again when a later ring change gives this
    // node more ranges to stream.
    if (!this.isLost || !this.isRebuilt || this.dependencies.hasVotes?.() === false) return;
    this.host.record({ kind: 'rebuilt' });
    this.isLost = false;
  }

  /** Whether acknowledged writes to the key may be missing because its range is being rebuilt. */
  private isRebuildingKey(key: string): boolean {
    return (
      this.missingRanges.length > 0 && rangesContain(this.missingRanges, this.index.tokenOf(key))
    );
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
      accepted: (key) => {
        this.stabilizer.handOffIfUnowned(key);
      },
      writeEnded: () => {
        this.stabilizer.onWriteEnded();
      },
      recovered: () => {
        this.stabilizer.onRecovered();
        if (this.syncsOnReturn) this.antiEntropy?.onRecovered();
      },
      graceEnded: (key) => {
        this.tombstones.onGraceEnded(key);
      },
      isPromised: (key) => this.atomic?.acceptor.promises.openOf(key) !== undefined,
      conflictOf: (write) => this.atomic?.acceptor.conflictOf(write),
      dropped: (record) => this.dots?.onDropped(record),
      canCollect: () => this.tombstones.hasRoom,
      changed: (key, record) => {
        this.onChanged(key, record);
      },
    };
    return new Replica(this.host, options, this.storage, listener, this.clock.wall);
  }

  private onChanged(key: string, record: StoredRecord | undefined): void {
    this.tombstones.onChanged(key, record);
    this.dependencies.changed?.(key, record?.version);
    if (record !== undefined) {
      this.index.add?.(key);
      this.digests?.set(key, record.version);
    } else {
      this.index.remove?.(key);
      this.stabilizer.untrack(key);
    }
  }

  private get isAtomic(): boolean {
    return this.options.atomic === true && (this.dependencies.isAtomicEnabled?.() ?? true);
  }

  private makeAtomicStore(isUp: (node: Address) => boolean): AtomicStore {
    const { host, options, clock, replica, coordinator, systemRecords, dependencies } = this;
    return new AtomicStore({
      host,
      options,
      clock,
      replica,
      coordinator,
      systemRecords,
      ring: () => dependencies.ring(),
      isEnabled: () => this.isAtomic,
      servesRing: (tag) => this.servesRing(tag),
      isIntact: (key) => !replica.recovering && !this.isRebuildingKey(key),
      replicasOf: (key) => this.replicasOf(key, options.replicas),
      isReachable: (node) => isUp(node) && (dependencies.isConnected?.(node) ?? true),
      onRingMismatch: (node) => dependencies.onRingMismatch?.(node),
    });
  }

  private makeHints(
    store: StoreOptions,
    options: HintOptions,
    isUp: (node: Address) => boolean,
  ): HintedHandoff {
    const { host, dependencies, systemRecords } = this;
    // Keep the hints for a removed node unless the ring is operator-managed. On a ring that follows
    // the membership list, the node may return at any time.
    const isOperatorManaged = dependencies.rules?.policy === 'operator';
    const isOwner = (node: Address) => !isOperatorManaged || dependencies.ring().hasOwner(node);
    return new HintedHandoff(
      host,
      { ...store, ...options },
      store.offerRetryTicks,
      systemRecords,
      { isUp, isOwner },
      this.clock.wall,
    );
  }

  private makeAntiEntropy(
    options: StoreOptions,
    exchange: RecordExchange,
    isUp: (node: Address) => boolean,
  ): AntiEntropy | undefined {
    const { antiEntropy, replicas, offerRetryTicks } = options;
    if (antiEntropy === undefined) return undefined;
    const { replica, index, digests, dependencies } = this;
    const state = {
      replica,
      index,
      digests,
      exchange,
      ring: () => dependencies.ring(),
      isUp,
      isWhole: () => !replica.recovering && this.missingRanges.length === 0,
    };
    return new AntiEntropy(this.host, { ...antiEntropy, replicas, offerRetryTicks }, state);
  }
}
