/**
 * A replica stores records and executes coordinators' requests. It replies to a write once storage
 * has acknowledged it, and caches the reply so that duplicates have no effect. It merges each
 * incoming record with the stored one, so the result does not depend on arrival order.
 *
 * A dropped key is hidden immediately, although it remains in storage until the removal completes.
 * The exception is a tombstone that is being purged, which reads still return.
 */

import type { Audit } from '../../host/base/audit';
import { InFlightMap } from '../../host/base/in-flight-map';
import type { Address } from '../../host/base/address';
import type { Host } from '../../host/host';
import { HashTrie } from '../../host/base/hash-trie';
import { invariant } from '../../host/base/invariant';
import type { DiskRecords, Storage, StorageToken } from '../storage/storage';
import type { StorageRuntimeOptions } from '../storage/storage-options';
import { TableExpiry, type TableExpiryListener } from './table-expiry';
import { RequestMap } from '../messages/request-map';
import { type TombstoneGraceOptions, ExpiryScheduler, retentionOf } from './expiry';
import { MemoryBudget, type MemoryLimitOptions } from './memory-budget';
import { recordBytes } from '../data/record-size';
import type { ConflictResolution } from '../conflicts/conflict-resolution';
import { conflictResolutionOf } from '../conflicts/make-resolution';
import { LastArrivalWins } from '../conflicts/last-write-wins';
import { covers, isAlive, NO_VERSION, storedExpiry, tombstone, valuesLength } from '../data/record';
import type { StoredRecord, Version } from '../../host/stored-record';
import { type ClockOptions, isTooFarAhead } from '../clock/hybrid-clock';
import { PurgedVersions } from './purged-versions';
import { ReplyCache } from './reply-cache';
import { type StoreClock, unguardedClock } from '../clock/wall-clock';
import {
  isTransient,
  type OperationName,
  type Reason,
  type ReplicaIdentity,
  type ReplicaReply,
  type ReplicaRequest,
  type RequestId,
} from '../messages/store-messages';
import { RetryMemory } from './retry-memory';
import { recordEvent } from '../../host/base/events';

/** Settings for a replica's conflict resolution, deduplication and tombstone purging. */
export interface ReplicaOptions extends TombstoneGraceOptions, ClockOptions, MemoryLimitOptions {
  /**
   * How to break a tie between writes with the same timestamp. `actor` (the default) compares their
   * writers, so all replicas agree. `arrival` keeps the write that arrives last, which is unsafe
   * because replicas can diverge.
   */
  readonly ties?: 'actor' | 'arrival';
  /**
   * Whether duplicate requests are detected; true by default. False is unsafe, and meant for
   * demonstrations.
   */
  readonly dedupe?: boolean;
  /**
   * Purges a tombstone as soon as its grace period ends, even if a replica has not received it.
   * This can resurrect deleted keys, and is meant for demonstrations.
   */
  readonly forgetUnheard?: boolean;
}

/** Options set by the runtime (simulator or server), not by a scenario. */
export interface ReplicaRuntimeOptions extends StorageRuntimeOptions {
  /**
   * Whether replies to puts include the replaced value; true by default. Only the simulator's
   * consistency checks need it.
   */
  readonly reportsReplaced?: boolean;
}

/** The origin of a write in progress. */
type WriteOrigin =
  | {
      readonly kind: 'request';
      readonly request: ReplicaRequest;
      /** The record that the request writes. */
      readonly made: StoredRecord;
      readonly before: StoredRecord | undefined;
    }
  | { readonly kind: 'copy'; readonly from: Address; readonly done?: (stored: boolean) => void }
  | { readonly kind: 'accept'; readonly from: Address; readonly done: (stored: boolean) => void }
  | { readonly kind: 'expiry' };

/** A cached reply, which is resent if a duplicate of the request arrives. */
interface CachedReply extends RequestId {
  readonly operation: OperationName;
  readonly reason: Reason;
  /** The record that was read or written. */
  readonly record: StoredRecord | undefined;
  /**
   * The record that the write overwrote as a one-element list, or an empty list if there was none.
   * Undefined if the reply omits this field.
   */
  readonly replaced: readonly StoredRecord[] | undefined;
}

interface WriteInProgress {
  readonly key: string;
  readonly record: StoredRecord;
  readonly purpose: WriteOrigin;
  /** Callbacks that wait for this write's result, in arrival order. */
  readonly then: ((stored: boolean) => void)[];
}

/**
 * A key that is being removed from storage. `purged` is set if a tombstone is being purged, and
 * undefined if this node no longer owns the key.
 */
interface Removal {
  readonly key: string;
  readonly purged: Version | undefined;
}

/** Receives notifications of changes to a replica's records. */
export interface ReplicaListener {
  /** A client write was stored. `replicas` are the nodes that the coordinator sent it to. */
  written(key: string, replicas: readonly ReplicaIdentity[]): void;
  /** A record from another replica was stored, or the local record was already at least as new. */
  copyStored(key: string, from: Address): void;
  /** The record of a round of consensus was stored. The ring may have changed meanwhile. */
  accepted(key: string): void;
  /**
   * Called when a write has succeeded or failed. A key cannot be dropped while a write to it is in
   * flight, so the listener may now retry.
   */
  writeEnded(): void;
  /** Recovery from storage has finished. */
  recovered(): void;
  /** The grace period of the key's tombstone has ended. */
  graceEnded(key: string): void;
  /** Whether this replica has promised a round of consensus to reject the key's stored version. */
  isPromised?(key: string): boolean;
  /** Whether a read must not count on the record with this version. */
  isHidden?(version: Version): boolean;
  /** A record is being submitted to storage, in place of one with the version `before`. */
  writing?(key: string, before: Version, version: Version, isAccept: boolean): void;
  /** See `PurgeMark.covers`. */
  isBelowPurgeMark?(version: Version): boolean;
  /** Returns the version of a promise or record that forbids a write, if there is one. */
  conflictOf?(write: ReplicaRequest): Version | undefined;
  /** A key that this node no longer owns is being dropped. */
  dropped?(key: string, record: StoredRecord): void;
  /** Whether tombstone GC can take more keys. Only a replica with a table asks. */
  canCollect?(): boolean;
  /** See `Retention.horizon`. Only a replica with a table asks. */
  purgeHorizon?(): number;
  /** The record that `get` returns for the key has changed; undefined if the key was removed. */
  changed(key: string, record: StoredRecord | undefined): void;
}

export class Replica {
  readonly memory: MemoryBudget;
  readonly retryMemory: RetryMemory;
  readonly conflicts: ConflictResolution;
  readonly purged: PurgedVersions;
  /** Set if the records stay on disk. All work on them must then be limited to a window of keys. */
  readonly table: DiskRecords | undefined;
  /** The records that storage has acknowledged, by key. In memory, only `setRecord` modifies them. */
  private readonly records: HashTrie<StoredRecord> | DiskRecords;
  /** The last submitted write of each key, until storage completes it. Each is also in `writes`. */
  private readonly accepted = new InFlightMap<string, WriteInProgress>();
  private readonly writes = new InFlightMap<StorageToken, WriteInProgress>();
  /** The last copy of a new key for which there was no memory. */
  private rejectedCopy: Readonly<{ key: string; bytes: number; at: number }> | undefined;
  /**
   * Keys whose removal is in flight. They are still in `records`, but `get` and `keys` hide them.
   */
  private readonly removing = new Map<string, Removal>();
  private readonly removals = new Map<StorageToken, Removal>();
  /** For each request in flight, the coordinators that are waiting for its reply (at least one). */
  private readonly waiting = new RequestMap<Address[]>();
  private readonly replies: ReplyCache<CachedReply>;
  private readonly expiryScheduler: ExpiryScheduler;
  private readonly deadlines: ExpiryScheduler | TableExpiry;
  private isRecovering = true;
  /** The number of entries in `records` that have a TTL; never negative. */
  private expiringKeys = 0;
  private expiriesInFlight = 0;
  /** The part of the memory in use that tombstones take. */
  tombstoneBytes = 0;

  /**
   * @param storage the storage engine, which the replica shares with other components such as
   * hinted handoff
   */
  constructor(
    private readonly host: Host,
    private readonly options: ReplicaOptions & ReplicaRuntimeOptions,
    private readonly storage: Storage,
    private readonly listener: ReplicaListener,
    private readonly clock: StoreClock = unguardedClock(host),
  ) {
    this.table = storage.table;
    this.records = storage.table ?? new HashTrie();
    this.memory = new MemoryBudget(host, options);
    this.retryMemory = new RetryMemory(options, host);
    this.purged = new PurgedVersions(host);
    this.conflicts =
      options.ties === 'arrival'
        ? new LastArrivalWins(options.clock === 'hybrid')
        : conflictResolutionOf(options);
    this.replies = new ReplyCache(
      ({ record, replaced }) => (record?.value.length ?? 0) + (replaced?.[0]?.value.length ?? 0),
      this.retryMemory,
      (evicted) => {
        for (const { client, request } of evicted)
          recordEvent(this.host, { kind: 'replyForgotten', client, request });
      },
    );
    const onDeadline: TableExpiryListener = {
      canCollect: () => listener.canCollect?.() ?? true,
      purgeHorizon: () => listener.purgeHorizon?.() ?? -Infinity,
      get: (key) => this.get(key),
      backlog: () => this.expiriesInFlight,
      expire: (key, record) => {
        this.expiriesInFlight++;
        this.write(key, this.conflicts.expire(record), { kind: 'expiry' });
      },
      graceEnded: (key) => {
        if (options.forgetUnheard === true) this.remove({ key, purged: this.get(key)!.version });
        else this.listener.graceEnded(key);
      },
    };
    this.expiryScheduler = new ExpiryScheduler(host, options, clock, onDeadline);
    this.deadlines =
      this.table === undefined
        ? this.expiryScheduler
        : new TableExpiry(host, clock, this.table, onDeadline);
  }

  /** Whether recovery from storage is still in progress. Requests are ignored until it finishes. */
  get recovering(): boolean {
    return this.isRecovering;
  }

  /** The number of stored values that have a TTL. */
  get expiring(): number {
    return this.table?.status().expiring ?? this.expiringKeys;
  }

  get isWriting(): boolean {
    return this.writes.size + this.removals.size > 0;
  }

  /** The number of removals in flight. */
  get removalCount(): number {
    return this.removals.size;
  }

  /** With a table, reports all tombstones past their grace period again. */
  rescanDeadlines(): void {
    if (this.deadlines instanceof TableExpiry) this.deadlines.restart();
  }

  onHorizonMoved(): void {
    if (this.deadlines instanceof TableExpiry && !this.isRecovering)
      this.deadlines.wake('tombstone', 0);
  }

  onClockTrusted(): void {
    this.deadlines.onClockTrusted();
  }

  /**
   * The key's stored record, which may be a tombstone; undefined while the key is being removed.
   */
  get(key: string): StoredRecord | undefined {
    return this.removing.has(key) ? undefined : this.records.get(key);
  }

  /** The record that the key's next write is merged with, which may still be in flight. */
  stateOf(key: string): StoredRecord | undefined {
    const latest = this.latest(key);
    const purged = latest === undefined ? this.purged.get(key) : undefined;
    return purged === undefined ? latest : this.conflicts.afterPurge(purged);
  }

  /** Whether this replica may have purged a tombstone of the key that superseded a version. */
  mayHavePurged(key: string, version: Version): boolean {
    const isPastGrace = this.expiryScheduler.isOlderThanGrace(version);
    const isBelowMark = this.listener.isBelowPurgeMark?.(version) === true;
    if (!isPastGrace && !isBelowMark) return false;
    const latest = this.latest(key);
    // A delayed copy can bring back an older tombstone than the purged one.
    return latest === undefined || (isBelowMark && latest.deleted);
  }

  /** Whether a write's timestamp is too far in the future for a key that has the given record. */
  isTooFarAhead(version: Version, record: StoredRecord | undefined): boolean {
    const now = this.clock.now();
    // If the stored version is in the future, check the write's timestamp against that version
    // instead of the local clock. Otherwise every write new enough to replace it would be rejected.
    const floor = this.options.clockGuard === true ? (record?.version.timestamp ?? now) : now;
    return isTooFarAhead(version, this.options, Math.max(now, floor));
  }

  /** Stores a record that this node has built, and reports whether that succeeded. */
  commit(key: string, record: StoredRecord, done: (stored: boolean) => void): void {
    this.write(key, record, { kind: 'copy', from: this.host.self, done });
  }

  /** Stores the record of a round of consensus, and reports whether that succeeded. */
  accept(from: Address, key: string, record: StoredRecord, done: (stored: boolean) => void): void {
    this.write(key, record, { kind: 'accept', from, done });
  }

  /** Stores a record that no node waits for, and reports whether there was room for it. */
  preload(key: string, record: StoredRecord, done: (stored: boolean) => void): void {
    if (!this.memory.admitsWrite(this.growth(key, record))) done(false);
    else this.accept(this.host.self, key, record, done);
  }

  /** Like `get`, for callers that do not need the record's values. */
  peek(key: string): StoredRecord | undefined {
    return this.table === undefined || this.removing.has(key)
      ? this.get(key)
      : this.table.peek(key);
  }

  /** Returns the size of the key's values if it exceeds a limit. It does not load them from disk. */
  sizeAbove(key: string, bytesMax: number | undefined): number | undefined {
    if (bytesMax === undefined) return undefined;
    const record = this.table === undefined ? this.get(key) : undefined;
    const bytes = record === undefined ? (this.table?.sizeOf(key) ?? 0) : valuesLength(record);
    return bytes > bytesMax ? bytes : undefined;
  }

  onRequest(from: Address, request: ReplicaRequest): void {
    if (this.isRecovering) return;
    if (request.operation === 'read') {
      this.execute([from], request);
      return;
    }
    const reply = this.replies.get(request);
    const waiting = this.waiting.get(request);
    // With vector clocks, another coordinator's attempt has another record, and needs its own reply.
    const isOtherRecord =
      request.options?.record !== undefined && waiting?.includes(from) === false;
    const ahead = isOtherRecord ? this.accepted.get(request.key) : undefined;
    if (ahead !== undefined) ahead.then.push(this.onRequest.bind(this, from, request));
    else if (waiting !== undefined) addOnce(waiting, from);
    else if (reply !== undefined && this.isReplyStillValid(reply, request)) {
      this.host.send(from, replyOf(reply));
    } else if (reply !== undefined) this.storeAgain(from, request, reply);
    else this.execute([from], request);
  }

  /**
   * Stores a record that another replica sent for repair or streaming, unless the local one is at
   * least as new.
   */
  onCopy(from: Address, key: string, record: StoredRecord): void {
    if (this.isRecovering) return;
    // Ignore a record whose timestamp is too far in the future; the sender will retry later. If
    // clock checks are enabled, accept it anyway: the timestamp was issued while most clocks were
    // ahead, and the write may have been acknowledged.
    const isGuarded = this.options.clockGuard === true;
    if (!isGuarded && isTooFarAhead(record.version, this.options, this.clock.now())) return;
    const stored = this.get(key);
    const isSuperseded = stored === undefined && this.purged.supersedes(key, record.version);
    // Ignore a value that is older than a purged tombstone of the key. Still store an incoming
    // tombstone, because its sender waits for an acknowledgment.
    if (isSuperseded && !record.deleted) return;
    if (stored === undefined || this.conflicts.adds(record, stored)) {
      if (!this.hasRoomForCopy(key, this.conflicts.merge(stored, record))) return;
      // If a newer tombstone of this key was already purged, store that version instead of the
      // incoming one. Otherwise a delayed write with a version between the two could resurrect the
      // key.
      const taken = isSuperseded ? tombstone(this.purged.get(key)!) : record;
      this.write(key, taken, { kind: 'copy', from });
    } else this.listener.copyStored(key, from);
  }

  /**
   * Whether the copy of a new key would probably be rejected, as one was within the last `ticks`.
   * Once that key has been stored, its size says nothing about the keys that are still missing.
   */
  wouldRejectCopy(ticks: number): boolean {
    const { rejectedCopy: copy } = this;
    const isRecent = copy !== undefined && this.host.monotonicNow() - copy.at < ticks;
    const isMissing = isRecent && this.get(copy.key) === undefined;
    return this.memory.isExhaustedFor(isMissing ? copy.bytes : 0);
  }

  /**
   * Removes a stored key without leaving a tombstone. Returns false if a write to it is in flight.
   */
  drop(key: string): boolean {
    const record = this.peek(key);
    const isDropped = this.remove({ key, purged: undefined });
    if (isDropped && record !== undefined) this.listener.dropped?.(key, record);
    return isDropped;
  }

  /**
   * Purges a tombstone that all replicas have stored. Returns false if a write to the key is in
   * flight.
   */
  purge(key: string): boolean {
    const { version } = this.get(key)!;
    const isPurged = this.remove({ key, purged: version });
    if (isPurged) this.purged.add(key, version);
    return isPurged;
  }

  /** Calls `then` once all writes currently in flight have succeeded or failed. */
  afterWrites(then: () => void): void {
    let left = this.writes.size + 1;
    const onEnd = () => {
      if (--left === 0) then();
    };
    for (const write of this.writes.values()) this.afterWrite(write, onEnd);
    // `left` includes one extra count for this call, so that `then` also runs when no write is in
    // flight.
    onEnd();
  }

  /** Loads a record that recovery read from storage. */
  loadRecord(key: string, record: StoredRecord): void {
    this.setRecord(key, record);
    this.expiryScheduler.onStored(key, record);
    this.listener.changed(key, record);
  }

  onRecovered(): void {
    this.isRecovering = false;
    this.rescanDeadlines();
    this.listener.recovered();
  }

  /** Handles the result of a storage operation. Returns false if another component submitted it. */
  onDone(token: StorageToken, ok: boolean): boolean {
    const write = this.writes.get(token);
    const removed = this.removals.get(token);
    if (write !== undefined) {
      this.writes.delete(token);
      this.finishWrite(write, ok);
    } else if (removed !== undefined) {
      this.removals.delete(token);
      this.finishRemoval(removed);
    }
    return write !== undefined || removed !== undefined;
  }

  /**
   * Needs the records in memory.
   * @param isCollected whether a later step of garbage collection has taken over a tombstone
   */
  audit(audit: Audit, isCollected: (key: string) => boolean, isClockTrusted: boolean): void {
    const sums = { bytes: 0, tombstoneBytes: 0, expiring: 0 };
    // On a full disk, a key's later write can fail first, so `accepted` may lack a key in flight.
    const written = new Set<string>();
    for (const { key, record } of this.writes.values()) {
      sums.bytes += recordBytes(key, record);
      written.add(key);
    }
    for (const [key, record] of this.records as HashTrie<StoredRecord>) {
      sums.bytes += recordBytes(key, record);
      if (record.deleted) sums.tombstoneBytes += recordBytes(key, record);
      if (record.expiresAt !== undefined) sums.expiring++;
      if (!written.has(key) && !this.removing.has(key) && !isCollected(key))
        this.expiryScheduler.audit(audit, key, record, isClockTrusted);
    }
    audit.require(
      sums.bytes === this.memory.status().usedBytes &&
        sums.tombstoneBytes === this.tombstoneBytes &&
        sums.expiring === this.expiringKeys,
      'memoryUseMatchesRecords',
    );
    const held = this.accepted.size + this.removing.size + this.expiriesInFlight;
    audit.require(
      this.isWriting || held + [...this.waiting.values()].length === 0,
      'idleReplicaHoldsNoWrite',
    );
  }

  inspect(): Record<string, StoredRecord> {
    return Object.fromEntries(
      this.records instanceof HashTrie ? this.records : this.records.entries(),
    );
  }

  /**
   * Executes a read or write request.
   * @param coordinators the nodes to reply to
   */
  private execute(coordinators: Address[], request: ReplicaRequest): void {
    const { operation, key, version } = request;
    const now = this.clock.now();
    if (operation === 'read') {
      const isPurged = this.removing.get(key)?.purged !== undefined;
      const stored = isPurged ? this.records.get(key) : this.get(key);
      const purgedVersion = stored === undefined ? this.purged.get(key) : undefined;
      const found = isAlive(stored, now) ? '' : 'no such key';
      const isHidden = stored !== undefined && this.listener.isHidden?.(stored.version) === true;
      const reason = isHidden || this.listener.isPromised?.(key) === true ? 'contended' : found;
      this.reply(coordinators, request, reason, stored, purgedVersion && tombstone(purgedVersion));
      return;
    }
    const latest = this.latest(key);
    const isLate = this.isLate(key, version);
    const decision = this.conflicts.decide(request, { latest, now, isLate });
    const conflict = this.listener.conflictOf?.(request);
    if (this.isTooFarAhead(version, latest)) this.reply(coordinators, request, 'clock ahead');
    else if (conflict !== undefined)
      this.reply(coordinators, request, 'stale', tombstone(conflict));
    else if (decision === 'exists' || decision === 'no such key') {
      this.rejectPrecondition(coordinators, request, decision);
    } else if (decision === 'stale') {
      this.reply(coordinators, request, 'stale', latest);
    } else if (decision === 'store' && !this.hasRoomFor(request)) {
      this.reply(coordinators, request, 'out of memory');
    } else {
      this.waiting.set(request, coordinators);
      const made = recordOf(request);
      this.write(key, made, { kind: 'request', request, made, before: latest });
    }
  }

  /**
   * Whether a write could bring back a purged key. One with an external timestamp cannot be repeated
   * with a newer version, so an atomic store rejects it only on the evidence of a purge. A mark above
   * a recent timestamp is no evidence, because it stems from clocks that were fast.
   */
  private isLate(key: string, version: Version): boolean {
    if (!this.mayHavePurged(key, version)) return false;
    if (version.storageId !== NO_VERSION.storageId || this.options.atomic !== true) return true;
    const age = this.clock.now() - version.timestamp;
    const isMarked =
      2 * age >= this.options.graceTicks! && this.listener.isBelowPurgeMark?.(version) === true;
    return isMarked || age >= retentionOf(this.options) || this.purged.supersedes(key, version);
  }

  private hasRoomFor(request: ReplicaRequest): boolean {
    const { operation, key, options } = request;
    return (
      operation === 'delete' ||
      this.memory.admitsWrite(this.growth(key, options?.record ?? request))
    );
  }

  private hasRoomForCopy(key: string, record: StoredRecord): boolean {
    // Accept a tombstone past its grace period even when memory is full, because no replica can
    // purge it and free memory until all have stored it.
    const isBeingPurged = record.deleted && this.expiryScheduler.isOlderThanGrace(record.version);
    const bytes = this.growth(key, record);
    if (isBeingPurged || this.memory.admitsCopy(bytes)) return true;
    if (this.get(key) === undefined)
      this.rejectedCopy = { key, bytes, at: this.host.monotonicNow() };
    return false;
  }

  private growth(key: string, record: Pick<StoredRecord, 'value'>): number {
    // With a table, a record takes memory only while it is being written.
    if (this.table !== undefined) return recordBytes(key, record);
    return recordBytes(key, record) - recordBytes(key, this.latest(key));
  }

  /**
   * Whether a cached reply can be resent. A cached acknowledgment is valid only if this replica
   * still has the write, which it may have dropped if it left the ring and rejoined.
   */
  private isReplyStillValid({ reason, record }: CachedReply, { key }: ReplicaRequest): boolean {
    if (reason !== '') return true;
    const { version } = record!;
    const here = this.get(key);
    const isHere = here !== undefined && covers(here.version, version);
    return isHere || this.purged.supersedes(key, version);
  }

  private storeAgain(
    from: Address,
    request: ReplicaRequest,
    { record, replaced }: CachedReply,
  ): void {
    // Ignore the request if the write is older than the tombstone grace period. The key may have
    // been deleted and its tombstone purged, so storing the write again could resurrect it.
    if (this.expiryScheduler.isOlderThanGrace(record!.version)) return;
    if (this.mayHavePurged(request.key, record!.version)) return;
    if (this.listener.conflictOf?.(request) !== undefined) return;
    this.waiting.set(request, [from]);
    const purpose = { kind: 'request', request, made: record!, before: replaced?.[0] } as const;
    this.write(request.key, record!, purpose);
  }

  /**
   * Rejects a request whose precondition fails, such as a create of an existing key. If a write to
   * the key is in flight, waits for that write first, and executes the request again if the write
   * fails.
   */
  private rejectPrecondition(
    coordinators: Address[],
    request: ReplicaRequest,
    reason: Reason,
  ): void {
    const coming = this.accepted.get(request.key);
    if (coming === undefined) this.reply(coordinators, request, reason);
    else {
      this.waiting.set(request, coordinators);
      coming.then.push((stored) => {
        if (stored) this.reply(this.takeWaiting(request), request, reason);
        else this.execute(this.takeWaiting(request), request);
      });
    }
  }

  /**
   * Merges `record` with the current record and writes the result to storage. If a write in flight
   * already covers `record`, waits for it instead, and tries again only if that write fails.
   */
  private write(key: string, record: StoredRecord, purpose: WriteOrigin): void {
    const coming = this.accepted.get(key);
    if (coming !== undefined && !this.conflicts.adds(record, coming.record)) {
      coming.then.push((stored) => {
        // An accept is not tried again, because a higher ballot may have been promised meanwhile.
        if (stored || purpose.kind === 'accept') this.endWrite(key, purpose, stored);
        else if (purpose.kind !== 'request') this.write(key, record, purpose);
        else this.execute(this.takeWaiting(purpose.request), purpose.request);
      });
      return;
    }
    const present = this.stateOf(key);
    const merged = this.conflicts.merge(present, record);
    // The records are too large to be merged.
    if (merged === present && merged !== record && this.conflicts.adds(record, present)) {
      this.endWrite(key, purpose, false);
      return;
    }
    this.listener.writing?.(
      key,
      present?.version ?? NO_VERSION,
      merged.version,
      purpose.kind === 'accept',
    );
    const write = { key, record: merged, purpose, then: [] };
    this.memory.add(recordBytes(key, merged));
    this.accepted.set(key, write);
    this.writes.set(this.storage.put(key, merged), write);
  }

  private afterWrite({ key, then }: WriteInProgress, onEnd: () => void): void {
    then.push((stored) => {
      // If the write failed, an older write to the same key may have been submitted in its place.
      // Wait for that one too.
      const next = stored ? undefined : this.accepted.get(key);
      if (next === undefined) onEnd();
      else this.afterWrite(next, onEnd);
    });
  }

  /** Removes and returns the coordinators that are waiting for a request. */
  private takeWaiting(request: ReplicaRequest): Address[] {
    const coordinators = this.waiting.get(request);
    invariant(coordinators !== undefined, 'a write in flight has a waiting coordinator');
    this.waiting.delete(request);
    return coordinators;
  }

  /** Returns the record of the key's latest write in flight, or else its stored record. */
  latest(key: string): StoredRecord | undefined {
    return this.accepted.get(key)?.record ?? this.get(key);
  }

  private finishWrite(write: WriteInProgress, stored: boolean): void {
    const { key, record, purpose, then } = write;
    this.memory.add(-recordBytes(key, record));
    if (this.accepted.get(key) === write) this.accepted.delete(key);
    if (stored) this.store(key, this.conflicts.merge(this.records.get(key), record));
    this.endWrite(key, purpose, stored);
    for (const continuation of then) continuation(stored);
    this.listener.writeEnded();
  }

  private endWrite(key: string, purpose: WriteOrigin, stored: boolean): void {
    if (purpose.kind === 'request') {
      const { request, made, before } = purpose;
      const waiting = this.takeWaiting(request);
      if (stored) this.reply(waiting, request, '', made, before);
      else this.reply(waiting, request, 'full');
      if (stored) this.listener.written(key, request.replicas);
    } else if (purpose.kind === 'expiry') {
      this.expiriesInFlight--;
      // A table keeps listing the deadline until the tombstone is stored.
      if (!stored && this.table === undefined) this.expiryScheduler.onExpiryFailed(key);
    } else {
      if (stored) {
        const { version } = this.records.get(key)!;
        recordEvent(this.host, { kind: 'copied', key, from: purpose.from, version });
        if (purpose.kind === 'copy') this.listener.copyStored(key, purpose.from);
        else this.listener.accepted(key);
      }
      purpose.done?.(stored);
    }
  }

  private store(key: string, record: StoredRecord): void {
    this.setRecord(key, record);
    if (record.deleted && this.options.graceTicks !== undefined)
      recordEvent(this.host, { kind: 'tombstoned', key, version: record.version });
    if (this.removing.has(key)) return;
    this.deadlines.onStored(key, record);
    this.listener.changed(key, record);
  }

  /**
   * Sets or removes a key's record. All changes to `records` go through this method, which keeps
   * the key and memory counters exact. Storage updates a table by itself.
   */
  private setRecord(key: string, record: StoredRecord | undefined): void {
    if (!(this.records instanceof HashTrie)) return;
    const before = this.records.get(key);
    this.memory.add(recordBytes(key, record) - recordBytes(key, before));
    if (before?.deleted === true) this.tombstoneBytes -= recordBytes(key, before);
    if (record?.deleted === true) this.tombstoneBytes += recordBytes(key, record);
    if (before?.expiresAt !== undefined) this.expiringKeys--;
    if (record?.expiresAt !== undefined) this.expiringKeys++;
    invariant(this.expiringKeys >= 0, 'the count of keys with a TTL is not negative');
    if (record === undefined) this.records.delete(key);
    else this.records.set(key, record);
  }

  private remove(removal: Removal): boolean {
    const { key } = removal;
    if (this.accepted.has(key)) return false;
    this.removing.set(key, removal);
    this.removals.set(this.storage.remove(key), removal);
    this.deadlines.onRemoved(key);
    this.listener.changed(key, undefined);
    return true;
  }

  private finishRemoval({ key, purged }: Removal): void {
    this.removing.delete(key);
    this.setRecord(key, undefined);
    if (purged === undefined) recordEvent(this.host, { kind: 'handedOff', key });
    else recordEvent(this.host, { kind: 'purged', key, version: purged });
  }

  /**
   * Sends the result of a request to its coordinators.
   * @param waiting the coordinators to reply to
   */
  private reply(
    waiting: readonly Address[],
    request: ReplicaRequest,
    reason: Reason,
    record?: StoredRecord,
    before?: StoredRecord,
  ): void {
    const { client, request: number, operation, key, value } = request;
    const ok = reason === '';
    recordEvent(this.host, {
      kind: 'served',
      client,
      request: number,
      operation,
      key,
      value: operation !== 'read' ? value : ok ? record!.value : '',
      outcome: ok ? 'ok' : 'fail',
      reason,
      version: this.get(key)?.version ?? NO_VERSION,
    });
    // A request that carries a whole record is idempotent, and its retry may carry another record.
    const isMerge = request.options?.record !== undefined;
    const reportsReplaced =
      operation === 'read'
        ? before !== undefined
        : ok && operation === 'put' && !isMerge && this.options.reportsReplaced !== false;
    const replaced = !reportsReplaced ? undefined : before === undefined ? [] : [before];
    const carried = { client, request: number, operation, reason, record, replaced };
    // Do not cache read replies. A retried read may be part of a different quorum after a ring
    // change, and needs current data.
    if (operation !== 'read' && !isMerge) this.cacheReply(carried);
    const reply = replyOf(carried);
    for (const coordinator of waiting) this.host.send(coordinator, reply);
  }

  private cacheReply(reply: CachedReply): void {
    // Transient rejections are not cached, because the write may be retried with a new version.
    if (this.options.dedupe === false || isTransient(reply.reason)) return;
    this.replies.add(reply);
  }
}

function replyOf({
  client,
  request,
  operation,
  reason,
  record,
  replaced,
}: CachedReply): ReplicaReply {
  const ok = reason === '';
  const reported = operation === 'read' ? record : record && withoutValue(record);
  return {
    kind: 'replicaReply',
    client,
    request,
    ok,
    reason,
    found: reported === undefined ? [] : [reported],
    replaced,
  };
}

/**
 * Returns a record without its value. Replies to writes omit the value, because the coordinator
 * already has it.
 */
export function withoutValue({ version, deleted, expiresAt }: StoredRecord): StoredRecord {
  return { version, deleted, value: '', expiresAt };
}

function addOnce(addresses: Address[], address: Address): void {
  if (!addresses.includes(address)) addresses.push(address);
}

/** The record that a write request stores. */
export function recordOf({ operation, version, value, options }: ReplicaRequest): StoredRecord {
  if (options?.record !== undefined) return options.record;
  if (operation === 'delete') return tombstone(version);
  return { version, deleted: false, value, expiresAt: storedExpiry(options?.expiresAt) };
}
