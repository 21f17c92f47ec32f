/**
 * A replica stores records. It merges each incoming record with the stored one, so the result does
 * not depend on arrival order. `replica-requests.ts` executes the coordinators' requests on it.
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
import { TableExpiry, type TableExpiryListener } from './table-expiry';
import { ExpiryScheduler } from './expiry';
import { MemoryBudget } from './memory-budget';
import { recordBytes } from '../data/record-size';
import type { ConflictResolution } from '../conflicts/conflict-resolution';
import { conflictResolutionOf } from '../conflicts/make-resolution';
import { LastArrivalWins } from '../conflicts/last-write-wins';
import { NO_VERSION, tombstone, valuesLength } from '../data/record';
import type { StoredRecord, Version } from '../../host/stored-record';
import { isTooFarAhead } from '../clock/hybrid-clock';
import { PurgedVersions } from './purged-versions';
import { type StoreClock, unguardedClock } from '../clock/wall-clock';
import type { ReplicaRequest } from '../messages/store-messages';
import type { ReplicaListener } from './replica-listener';
import type { ReplicaOptions, ReplicaRuntimeOptions } from './replica-options';
import { ReplicaRequests, type RequestedWrite } from './replica-requests';
import { RetryMemory } from './retry-memory';
import { recordEvent } from '../../host/base/events';

/** The origin of a write in progress. */
type WriteOrigin =
  | RequestedWrite
  | { readonly kind: 'copy'; readonly from: Address; readonly done?: (stored: boolean) => void }
  | { readonly kind: 'accept'; readonly from: Address; readonly done: (stored: boolean) => void }
  | { readonly kind: 'expiry' };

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
  private readonly requests: ReplicaRequests;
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
    this.requests = new ReplicaRequests(host, options, listener, clock, this, {
      write: this.write.bind(this),
      waitersFor: (key) => this.accepted.get(key)?.then,
      readable: (key) =>
        this.removing.get(key)?.purged === undefined ? this.get(key) : this.records.get(key),
      growth: this.growth.bind(this),
      isOlderThanGrace: (version) => this.expiryScheduler.isOlderThanGrace(version),
    });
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
    if (!this.isRecovering) this.requests.onRequest(from, request);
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
      this.isWriting || (held === 0 && this.requests.isIdle),
      'idleReplicaHoldsNoWrite',
    );
  }

  inspect(): Record<string, StoredRecord> {
    return Object.fromEntries(
      this.records instanceof HashTrie ? this.records : this.records.entries(),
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
        else this.requests.retry(purpose.request);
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
    if (purpose.kind === 'request') this.requests.onWriteEnded(purpose, stored);
    else if (purpose.kind === 'expiry') {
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
}
