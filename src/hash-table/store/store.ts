/** The data on one node: connects its replica to storage, to the key index and to repair. */

import { type Address, nodeName } from '../../host/base/address';
import { VersionClock } from '../clock/hybrid-clock';
import { isAlive, NO_VERSION } from '../data/record';
import type { StoredRecord, Version } from '../../host/stored-record';
import type { Host } from '../../host/host';
import { KeyIndex } from '../index/key-index';
import { TOKEN_COUNT } from '../index/merkle-tree';
import type { TokenIndex } from '../index/token-index';
import type {
  DotRequest,
  ReplicaReply,
  ReplicaRequest,
  SiblingsRequest,
} from '../messages/store-messages';
import type { Copy } from '../repair/send-window';
import { DotIssuer } from '../replica/dot-issuer';
import { retentionOf } from '../replica/expiry';
import type { MemoryStatus } from '../replica/memory-budget';
import { promisedKeyOf, Promises } from '../replica/promises';
import { Replica } from '../replica/replica';
import type { ReplicaListener } from '../replica/replica-listener';
import type { ReplicaRuntimeOptions } from '../replica/replica-options';
import { encodeVersionName, type PersistedRing } from '../ring/consensus/persisted-ring';
import type { RingState } from '../ring/consensus/ring-state';
import type { RingVersion } from '../ring/ring-version';
import type { Storage, StorageListener, TableStatus } from '../storage/storage';
import { MEMORY } from '../storage/storage-options';
import { SystemRecords } from '../storage/system-records';
import { makeStorage } from './make-storage';
import { Recovery } from './recovery';
import { Repairs } from './repairs';
import { RingGuard } from './ring-guard';
import type { StoreDependencies } from './store-dependencies';
import type { StoreOptions } from './store-options';
import { PurgeMark } from '../replica/purge-mark';

/** The state of a node's store, for monitoring. */
export interface StoreStatus {
  /** Whether recovery from disk has finished. The replica ignores requests until then. */
  readonly isRecovered: boolean;
  /** The number of keys on this node, excluding tombstones. */
  readonly keys: number;
  /** The number of keys that have a TTL. */
  readonly expiring: number;
  /** The number of deleted or expired keys that have not been purged yet. */
  readonly tombstones: number;
  /** The part of `memory.usedBytes` that they take. */
  readonly tombstoneBytes: number;
  /** The age up to which this node has purged no tombstone; undefined if it never purges. */
  readonly retentionTicks?: number | undefined;
  /** The replicas that have not acknowledged a purge for some time. */
  readonly purgeBlockedBy?: readonly string[];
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
  /** Set if the rebuild cannot finish until the operator has salvaged the damaged files. */
  readonly needsSalvage?: true;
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

/** Follows the writes of a replica on behalf of per-key consensus. */
export interface WriteObserver {
  /**
   * Called when a record is submitted to storage.
   * @param before the version of the key's previous record
   */
  onWrite(key: string, before: Version, version: Version, isAccept: boolean): void;
  /** Called when the node discards the record of a key that it no longer owns. */
  onDropped(key: string, version: Version): void;
  /** Whether a read must not count on the record with this version. */
  isHidden(version: Version): boolean;
}

export class Store {
  observer: WriteObserver | undefined;
  readonly purgeMark: PurgeMark;
  readonly clock: VersionClock;
  readonly storage: Storage;
  readonly systemRecords: SystemRecords;
  readonly replica: Replica;
  /** Indexes the replica's keys by token. Keys that are being removed are excluded. */
  readonly index: TokenIndex;
  /** Undefined unless `StoreOptions.atomic` is set. */
  readonly promises: Promises | undefined;
  readonly guard: RingGuard;
  readonly repairs: Repairs;
  readonly recovery: Recovery;
  private readonly dots: DotIssuer | undefined;
  private ringName = '';

  constructor(
    private readonly host: Host,
    private readonly options: StoreOptions & ReplicaRuntimeOptions,
    private readonly dependencies: StoreDependencies,
  ) {
    const { space } = dependencies.ring().current;
    this.clock = new VersionClock(host, options, dependencies.clock);
    this.storage = makeStorage(
      host,
      dependencies.storage ?? MEMORY,
      this.storageListener(),
      space,
      options,
    );
    const systemRecords = new SystemRecords(this.storage, host);
    const replica = new Replica(
      host,
      options,
      this.storage,
      this.replicaListener(),
      this.clock.wall,
    );
    const index = this.storage.table?.index ?? new KeyIndex(space, host);
    this.systemRecords = systemRecords;
    this.replica = replica;
    this.index = index;
    this.purgeMark = new PurgeMark(systemRecords, options.graceTicks);
    if (options.atomic === true) this.promises = new Promises(host, replica, systemRecords);
    if (options.clock === 'vector')
      this.dots = new DotIssuer(host, options, replica, this.clock.wall);
    this.guard = new RingGuard(host.self, options.replicas, dependencies);
    this.repairs = new Repairs(host, options, dependencies, this);
    const { streams } = this.repairs;
    this.recovery = new Recovery(host, options, dependencies, {
      replica,
      index,
      storage: this.storage,
      systemRecords,
      streams,
    });
  }

  /** Whether every node is known to honor promises. Until then, this node makes none. */
  get isAtomic(): boolean {
    return this.options.atomic === true && this.dependencies.peers.isAtomicEnabled();
  }

  start(): void {
    this.storage.recover();
    this.repairs.antiEntropy?.start();
  }

  onRing(version: RingVersion): void {
    const { repairs, recovery } = this;
    if (version.name !== this.ringName) {
      if (version.next !== undefined) this.replica.purged.onMovement();
      repairs.exchange.onNewRing();
    }
    this.ringName = version.name;
    repairs.stabilizer.onRing(version);
    repairs.streaming.onRing(version);
    recovery.rebuild.onRing(version);
    repairs.streams.onRing();
    repairs.tombstones.onRing();
    repairs.hints?.onRing();
    recovery.recordRebuiltIfDone();
  }

  /**
   * Writes the ring state to storage, then calls `then` with true on success or false on failure.
   */
  persistRing(ring: PersistedRing, then: (isKept: boolean) => void): void {
    this.dropLeftoversFor(ring.state);
    this.repairs.stabilizer.leftovers.afterRemovals(() => {
      this.recovery.ringRecord.persist(ring, then);
    });
  }

  onRequest(from: Address, request: ReplicaRequest): void {
    this.clock.observe(request.version);
    const { home = 0, ring = 0 } = request.options ?? {};
    const { operation, key, value } = request;
    const limit = operation === 'read' && value !== '' ? Number(value) : undefined;
    const storedBytes = this.replica.sizeAbove(key, limit);
    if (!this.guard.servesRing(ring)) this.reject(from, request, { reason: 'wrong epoch' });
    else if (storedBytes !== undefined)
      this.reject(from, request, { reason: 'overloaded', replaced: [], storedBytes });
    else if (home === 0) {
      if (this.recovery.isIntact(request.key)) this.replica.onRequest(from, request);
    } else if (!this.replica.recovering) this.repairs.hints?.onRequest(from, request);
  }

  onPreparationRequest(from: Address, request: SiblingsRequest | DotRequest): void {
    if (!this.guard.servesRing(request.ring)) this.dots?.reply(from, request, 'wrong epoch');
    else if (this.recovery.isIntact(request.key)) this.dots?.onRequest(from, request);
  }

  onCopy(from: Address, copy: Copy): void {
    const { key, record } = copy;
    const offer = [{ key, version: record.version }];
    this.clock.observe(record.version);
    if (!this.recovery.acceptsCopies) return;
    if (!this.repairs.exchange.mayResurrect(copy)) this.replica.onCopy(from, key, record);
    // Let the sender discard a hint for a former replica. A pending one streams the key.
    else if (!this.guard.isCurrentReplica(this.host.self, key))
      this.repairs.exchange.sendHeld(from, offer);
    // The same goes for a sender that is not a replica, because it has no record to ask for.
    else if (this.repairs.isSettled(key) && !this.guard.isCurrentReplica(from, key))
      this.repairs.exchange.sendHeld(from, offer);
    // Ask for the sender's current record.
    else this.repairs.onOffer(from, offer);
  }

  status(): Omit<StoreStatus, 'operations'> {
    const { index, replica, repairs } = this;
    return {
      isRecovered: !replica.recovering,
      keys: index.size - repairs.tombstones.count,
      expiring: replica.expiring,
      tombstones: repairs.tombstones.count,
      tombstoneBytes: replica.tombstoneBytes,
      retentionTicks: this.retentionTicks(),
      purgeBlockedBy: repairs.tombstones.blockedBy.map(nodeName),
      memory: replica.memory.status(),
      ...(replica.table && { table: replica.table.status() }),
      droppedHints: repairs.hints?.dropped ?? 0,
      isRebuilding: this.recovery.isRebuilding,
      ...(this.recovery.needsSalvage && { needsSalvage: true }),
    };
  }

  /** Uses the purge mark, which survives a restart. It leads the purges by less than `graceTicks`. */
  private retentionTicks(): number | undefined {
    const { graceTicks } = this.options;
    if (graceTicks === undefined) return undefined;
    const { version } = this.purgeMark;
    const age = version === NO_VERSION ? Infinity : this.host.wallNow() - version.timestamp;
    const full = retentionOf(this.options);
    return age >= full - graceTicks ? full : Math.max(age, graceTicks);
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

  /**
   * Deletes old local keys in the token ranges that this node is about to gain. It must run before
   * the ring change is persisted, because after a restart the old keys would be indistinguishable
   * from newly streamed ones.
   */
  private dropLeftoversFor(state: RingState): void {
    const isNewMovement = state.moving.length > 0 && state.since > this.dependencies.ring().epoch;
    if (!isNewMovement || !this.guard.isStreamed || this.options.rebalance === false) return;
    const coming = this.dependencies.ringNamed?.(encodeVersionName(state));
    if (coming !== undefined && this.repairs.stabilizer.leftovers.begin(coming))
      this.guard.oldestEpoch = state.since;
  }

  /**
   * Rejects a request whose ring version differs from this node's, since ownership may differ too.
   */
  private reject(
    to: Address,
    { client, request }: ReplicaRequest,
    why: Pick<ReplicaReply, 'reason' | 'replaced' | 'storedBytes'>,
  ): void {
    const reply: ReplicaReply = {
      kind: 'replicaReply',
      client,
      request,
      ok: false,
      found: [],
      ...why,
    };
    this.host.send(to, reply);
  }

  private storageListener(): StorageListener {
    return {
      loaded: (records) => {
        for (const [name, record] of records) this.load(name, record);
      },
      recovered: () => {
        this.clock.observe(this.storage.table?.newest ?? NO_VERSION);
        this.recovery.onRecovered();
      },
      done: (token, ok) => {
        if (!this.replica.onDone(token, ok)) this.systemRecords.onDone(token, ok);
      },
    };
  }

  private load(name: string, record: StoredRecord): void {
    const { identity, ringRecord } = this.recovery;
    this.clock.observe(record.version);
    if (identity.onRecovered(name, record) || ringRecord.onRecovered(name, record)) return;
    if (this.purgeMark.onRecovered(name, record)) return;
    const promised = promisedKeyOf(name);
    if (promised !== undefined) this.promises?.onRecovered(promised, record.version);
    else if (this.repairs.hints?.onRecovered(name, record) !== true)
      this.replica.loadRecord(name, record);
  }

  private replicaListener(): ReplicaListener {
    return {
      written: (key, replicas) => {
        this.repairs.stabilizer.onWritten(key, replicas);
      },
      copyStored: (key, from) => {
        this.repairs.stabilizer.onCopyStored(key, from);
        this.repairs.streams.onCopyStored(key);
      },
      accepted: (key) => {
        this.repairs.stabilizer.handOffIfUnowned(key);
      },
      writeEnded: () => {
        this.repairs.stabilizer.onWriteEnded();
      },
      recovered: () => {
        this.repairs.onRecovered();
      },
      graceEnded: (key) => {
        this.repairs.retention.onGraceEnded(key);
      },
      isPromised: (key) => this.promises?.openOf(key) !== undefined,
      isHidden: (version) => this.observer?.isHidden(version) === true,
      writing: (key, before, version, isAccept) =>
        this.observer?.onWrite(key, before, version, isAccept),
      isBelowPurgeMark: (version) => this.purgeMark.covers(version),
      conflictOf: (write) => this.promises?.conflictOf(write, this.isAtomic),
      dropped: (key, record) => {
        this.dots?.onDropped(record);
        this.observer?.onDropped(key, record.version);
      },
      canCollect: () => this.repairs.tombstones.hasRoom,
      purgeHorizon: () => this.repairs.retention.horizon,
      changed: this.onChanged.bind(this),
    };
  }

  private onChanged(key: string, record: StoredRecord | undefined): void {
    const { repairs, index } = this;
    repairs.tombstones.onChanged(key, record);
    repairs.retention.onChanged(key);
    this.dependencies.changed?.(key, record?.version);
    if (record !== undefined) {
      index.add?.(key);
      repairs.digests?.set(key, record.version);
    } else {
      index.remove?.(key);
      repairs.stabilizer.untrack(key);
    }
  }
}
