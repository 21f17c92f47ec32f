/**
 * Tombstone garbage collection. A tombstone of any age is needed until every replica has stored it,
 * or repair would resurrect the deleted value. After the grace period, the key's primary replica
 * runs two phases. It sends the tombstone until all replicas acknowledge it, and waits one retry
 * interval for older copies in flight to arrive. It then tells the other replicas to purge the
 * tombstone. The primary purges its own last, so it can restart GC after a crash.
 */

import type { Address } from '../base/address';
import type { Host, TimerId } from '../host/host';
import { Timer } from '../host/timer';
import { bytesOfEntry, type RecordExchange } from './record-exchange';
import { coversTombstone, isSameVersion, type StoredRecord, tombstone } from '../data/record';
import type { Replica } from '../replica/replica';
import type { KeyVersion, TombstoneMessage } from '../messages/store-messages';

export interface TombstoneGcView {
  /** The key's current and pending replicas, with the primary first. */
  replicasOf(key: string): readonly Address[];
  /** Whether a tombstone must outlast its grace period, because an upgrade is in progress. */
  mustKeep(key: string): boolean;
  /** Whether the failure detector considers the node up. */
  isUp(node: Address): boolean;
}

/** A tombstone's current GC phase, and the replicas that have not acknowledged it. */
interface GcPhase {
  readonly kind: 'tombstones' | 'forget';
  readonly left: Set<Address>;
}

/** The maximum number of keys sent to a replica in one batch. */
const KEYS_PER_BATCH = 1000;
/**
 * The delay between batches when many tombstones are being purged. It limits the load on replicas.
 */
const BATCH_TICKS = 100;

/**
 * With a table, the number of tombstones in GC above which further ones wait on disk. It includes
 * those whose removal is in flight, which pile up if the disk is slow or full.
 */
const WINDOW_KEYS = 10_000;

export class TombstoneGc {
  /** The keys of all local tombstones, unless a table counts them. */
  private readonly all = new Set<string>();
  /** The keys of the tombstones whose grace period has ended. */
  private readonly eligible = new Set<string>();
  /**
   * The keys of tombstones whose grace period has just ended. They are collected here and sent to
   * the other replicas in one batch.
   */
  private readonly unsent = new Set<string>();
  /**
   * The current GC phase of each tombstone that this node is collecting as the key's primary
   * replica.
   */
  private readonly steps = new Map<string, GcPhase>();
  /**
   * Tombstones that all replicas have stored and that are waiting to be purged. Maps each key to
   * the monotonic time at which the wait began, oldest first.
   */
  private readonly replicatedAt = new Map<string, number>();
  /** For each replica, the keys that await its acknowledgment. Each key has an entry in `steps`. */
  private readonly outstanding = new Map<Address, Set<string>>();
  private timer: TimerId | undefined;
  /**
   * The number of acknowledgments received and purges started since the last batch was scheduled. A
   * high count makes the next batch run sooner.
   */
  private progress = 0;

  /**
   * @param retryTicks the delay before unacknowledged messages are resent; should exceed the time
   * that a replica needs to respond
   */
  constructor(
    private readonly host: Host,
    private readonly retryTicks: number,
    private readonly replica: Replica,
    private readonly exchange: RecordExchange,
    private readonly view: TombstoneGcView,
  ) {}

  /** Starts GC for a tombstone whose grace period has ended. */
  onGraceEnded(key: string): void {
    if (this.eligible.has(key) || this.canWaitOnDisk(key)) return;
    this.eligible.add(key);
    this.startPhase(key, 'tombstones');
    if (this.unsent.size === 0) this.host.setTimer(0, this.sendDue);
    this.unsent.add(key);
  }

  /** The number of local tombstones. */
  get count(): number {
    return this.replica.table?.status().tombstones ?? this.all.size;
  }

  get hasRoom(): boolean {
    return this.eligible.size + this.replica.removalCount < WINDOW_KEYS;
  }

  /**
   * Updates the set of tombstones after a key's record has changed, and cancels any garbage
   * collection in progress for that key.
   */
  onChanged(key: string, record: StoredRecord | undefined): void {
    if (record?.deleted === true && this.replica.table === undefined) this.all.add(key);
    else this.all.delete(key);
    if (this.eligible.delete(key)) this.cancelPhase(key);
  }

  /**
   * Restarts garbage collection of all tombstones past their grace period, because a ring change
   * may have given them different replicas.
   */
  onRing(): void {
    this.replica.rescanDeadlines();
    if (this.eligible.size === 0) return;
    for (const key of this.eligible) {
      this.cancelPhase(key);
      if (this.canWaitOnDisk(key)) this.eligible.delete(key);
      else this.startPhase(key, 'tombstones');
    }
    this.sendBatches();
  }

  /** Phase 1: stores and acknowledges the tombstones that a primary has sent. */
  onTombstones(from: Address, entries: readonly KeyVersion[]): void {
    const held: KeyVersion[] = [];
    for (const { key, version } of entries) {
      const stored = this.replica.get(key);
      // Acknowledge at once if the tombstone or a newer record is already stored. Otherwise store
      // the tombstone; it is acknowledged when the write completes.
      if (stored !== undefined && coversTombstone(stored, version)) {
        held.push({ key, version: stored.version });
      } else this.replica.onCopy(from, key, tombstone(version));
    }
    this.exchange.sendHeld(from, held);
  }

  /** Phase 2: purges tombstones that all replicas have stored. */
  onForget(from: Address, entries: readonly KeyVersion[]): void {
    // The primary repeats a request that is not acknowledged.
    if (this.replica.table !== undefined && this.replica.removalCount >= WINDOW_KEYS) return;
    for (const { key, version } of entries) {
      const stored = this.replica.get(key);
      const isSameTombstone = stored?.deleted === true && isSameVersion(stored.version, version);
      if (isSameTombstone) this.replica.purge(key);
    }
    this.send(from, 'forgotten', entries);
  }

  /** Handles a replica's acknowledgment that it has stored tombstones (phase 1). */
  onHeld(from: Address, entries: readonly KeyVersion[]): void {
    for (const { key, version } of entries) {
      if (!this.steps.has(key)) continue;
      const { version: localVersion } = this.replica.get(key)!;
      if (this.replica.conflicts.allowsPurge(version, localVersion))
        this.onAcknowledged(from, key, 'tombstones');
    }
  }

  onForgotten(from: Address, entries: readonly KeyVersion[]): void {
    for (const { key } of entries) this.onAcknowledged(from, key, 'forget');
  }

  /** Timer that sends the other replicas the tombstones whose grace period has just ended. */
  private readonly sendDue = new Timer('tellOfTombstones', () => {
    this.sendBatches((keys) => [...this.unsent].filter((key) => keys.has(key)));
    this.unsent.clear();
  });

  private readonly batchDue = new Timer('forget', () => {
    this.timer = undefined;
    const due = this.host.monotonicNow() - this.retryTicks;
    let left = KEYS_PER_BATCH;
    for (const [key, at] of this.replicatedAt) {
      if (at > due || left-- === 0 || this.view.mustKeep(key)) break;
      this.progress++;
      this.replicatedAt.delete(key);
      this.startPhase(key, 'forget');
    }
    this.sendBatches();
  });

  /** Whether another node collects this tombstone, and a table lists it again if that changes. */
  private canWaitOnDisk(key: string): boolean {
    return this.replica.table !== undefined && this.view.replicasOf(key)[0] !== this.host.self;
  }

  /** Starts a phase of tombstone GC for a key, if this node is its primary replica. */
  private startPhase(key: string, kind: GcPhase['kind']): void {
    const [first, ...others] = this.view.replicasOf(key);
    if (first !== this.host.self) return;
    this.steps.set(key, { kind, left: new Set(others) });
    for (const node of others) this.outstanding.set(node, this.keysOf(node).add(key));
    if (others.length === 0) this.finishPhase(key, kind);
  }

  private cancelPhase(key: string): void {
    for (const node of this.steps.get(key)?.left ?? []) this.keysOf(node).delete(key);
    this.steps.delete(key);
    this.replicatedAt.delete(key);
  }

  private onAcknowledged(node: Address, key: string, kind: GcPhase['kind']): void {
    const step = this.steps.get(key);
    if (step?.kind !== kind || !step.left.delete(node)) return;
    this.progress++;
    this.keysOf(node).delete(key);
    if (step.left.size === 0) this.finishPhase(key, kind);
  }

  private finishPhase(key: string, kind: GcPhase['kind']): void {
    this.steps.delete(key);
    // If a write in flight prevents the local purge, the purge phase is repeated later.
    if (kind === 'forget' && this.replica.purge(key)) return;
    this.replicatedAt.set(key, this.host.monotonicNow());
  }

  private keysOf(node: Address): Set<string> {
    return this.outstanding.get(node) ?? new Set();
  }

  /**
   * Sends a batch to each replica that is up, and schedules a retry.
   * @param chosen selects which of a replica's outstanding keys to send; all by default
   */
  private sendBatches(chosen = (keys: ReadonlySet<string>): Iterable<string> => keys): void {
    for (const [node, keys] of this.outstanding) {
      if (keys.size === 0) this.outstanding.delete(node);
      else if (this.view.isUp(node)) this.sendBatch(node, chosen(keys));
    }
    if (this.timer !== undefined || (this.outstanding.size === 0 && this.replicatedAt.size === 0))
      return;
    const pause = this.progress >= KEYS_PER_BATCH ? BATCH_TICKS : Infinity;
    this.timer = this.host.setTimer(Math.min(pause, this.retryTicks), this.batchDue);
    this.progress = 0;
  }

  private sendBatch(node: Address, keys: Iterable<string>): void {
    const entries: Record<GcPhase['kind'], KeyVersion[]> = { tombstones: [], forget: [] };
    let left = KEYS_PER_BATCH;
    for (const key of keys) {
      if (left-- === 0) break;
      entries[this.steps.get(key)!.kind].push({ key, version: this.replica.get(key)!.version });
    }
    this.send(node, 'tombstones', entries.tombstones);
    this.send(node, 'forget', entries.forget);
  }

  private send(to: Address, kind: TombstoneMessage['kind'], entries: readonly KeyVersion[]): void {
    for (const part of this.exchange.splitIntoMessages(entries, bytesOfEntry)) {
      const message: TombstoneMessage = { kind, entries: part };
      this.host.send(to, message);
    }
  }
}
