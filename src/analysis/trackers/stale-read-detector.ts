/**
 * Detects stale reads by modeling each key as a regular register (Lamport, 1986). A read is stale
 * if it returns a superseded value. Write B supersedes write A if B began after A ended and B was
 * acknowledged before the read began. A write ends when it is acknowledged, or earlier when a read
 * returns a value that only this write explains. Until then, a write with an unknown outcome may
 * take effect at any time. A read may find a key missing once its TTL has elapsed on the nodes'
 * clocks.
 *
 * The timing and outcome of a client's operation are taken from the client. For an operation that
 * the scenario submits directly to a node, they are taken from the coordinator.
 */

import type { Address } from '../../host/base/address';
import type { Outcome } from '../../hash-table/messages/store-events';
import type { EventSink, EventView, ViewFor } from '../../host/base/events';
import { requestKey, type RequestKey } from '../../history/request-key';
import { isAnswered, type OperationStart, type OperationEnd } from '../../history/operation-span';
import { decodeChange } from '../../history/change';
import type { Scenario } from '../../scenario/model/scenario';
import { earlyExpiryTicks } from './early-expiry';

/** A read that returned a superseded value, or one that no write stored. */
export interface StaleRead {
  /** ID of the event that completed the read. */
  readonly event: number;
  readonly time: number;
  readonly key: string;
  /** The value returned; undefined if the key was not found. */
  readonly value: string | undefined;
  /** ID of the event that acknowledged the superseding write; 0 if no write stored the value. */
  readonly supersededBy: number;
  /** ID of the event that reported a write of the value as failed, if any. */
  readonly failedWrite?: number | undefined;
  /** True if the superseding write was a delete. */
  readonly byDelete: boolean;
}

/** A write that is in flight or has an unknown outcome. */
interface UnsettledWrite {
  /** How often a coordinator has received the write. Each attempt may take effect separately. */
  attempts: number;
  /** The tick at which a read first returned the value, or Infinity. */
  observedAt: number;
}

/** Summarizes all writes of one value to a key, or all deletes of the key. */
interface Writes {
  /** The writes of this value that are still in flight. */
  readonly open: Set<UnsettledWrite>;
  /** The latest tick at which an acknowledged write of this value ended. */
  endedAt: number;
  /** The first tick at which the value may have expired, assuming correct clocks. */
  expiresFrom: number;
}

/** Among a key's acknowledged writes, the one that started last. */
interface NewestWrite {
  readonly begunAt: number;
  readonly event: number;
  readonly isDelete: boolean;
}

interface KeyHistory {
  /**
   * The key's writes, grouped by the value written. Deletes and the key's initial absence are
   * grouped under `undefined`.
   */
  readonly writes: Map<string | undefined, Writes>;
  /** The writes with an unknown outcome, by value; `undefined` stands for a delete. */
  readonly unknown: Map<string | undefined, UnsettledWrite>;
  /** The first tick at which a value from a write with an unknown outcome may have expired. */
  unknownExpiresFrom: number;
  /** In-flight operations, oldest first. */
  readonly open: Map<RequestKey, TrackedOperation>;
  newest: NewestWrite;
  /**
   * Whether a superseded value has been dropped from `writes` to save memory. If so, a value
   * missing from `writes` may still have been written.
   */
  hasPruned: boolean;
  /**
   * Whether a value has been evicted from `unknown` to save memory. If so, a read that looks stale
   * may be valid.
   */
  hasEvictedUnknown: boolean;
}

/** The value of a write with an unknown outcome. */
interface UnknownValue {
  readonly key: KeyHistory;
  readonly value: string;
}

interface TrackedOperation extends UnsettledWrite {
  readonly payload: OperationStart | OperationEnd;
  /** The node that received the operation. */
  readonly node: Address;
  readonly begunAt: number;
  /** The newest acknowledged write at the time the operation began. */
  readonly newest: NewestWrite;
}

/**
 * Maximum number of stale reads to store. The limit applies separately to reads that missed a write
 * and reads that missed a delete. Further stale reads are only counted.
 */
const STALE_READS_MAX = 1000;
/** Maximum number of writes with an unknown outcome to remember. The oldest is evicted. */
export const UNKNOWN_MAX = 10_000;
/** Maximum number of failed writes to remember. They affect only how a wrong read is described. */
const FAILED_MAX = 5000;
const NOTHING: NewestWrite = { begunAt: -1, event: 0, isDelete: false };

export class StaleReadDetector implements EventSink {
  readonly kinds = [
    'invoked',
    'completed',
    'asked',
    'answered',
    'crashed',
    'stopped',
    'changed',
  ] as const;
  readonly staleReads: StaleRead[] = [];
  /**
   * Number of stale reads that missed a write (`byWrite`) and that missed a delete (`byDelete`).
   */
  readonly staleCounts = { byWrite: 0, byDelete: 0 };
  /**
   * Whether any read has followed an acknowledged write (`byWrite`) or delete (`byDelete`) of its
   * key.
   */
  readonly hasChecked = { byWrite: false, byDelete: false };
  /**
   * Number of reads that could not be checked. Each looks stale, but may have returned the value of
   * a write with an unknown outcome that the detector no longer remembers.
   */
  readonly undecidedCounts = { byWrite: 0, byDelete: 0 };
  /**
   * Number of "key not found" reads that could not be checked, because clock skew may have made the
   * value expire early.
   */
  undecidedByClockFaults = 0;
  /** True once a fault has changed the clock of any node. */
  private hasClockFaults = false;
  private readonly keys = new Map<string, KeyHistory>();
  /** Eviction queue of the values written by operations with an unknown outcome, oldest first. */
  private readonly unknown: UnknownValue[] = [];
  /** The events that reported writes as failed, by key and value, oldest first. */
  private readonly failed = new Map<string, number>();

  static of(scenario: Scenario): StaleReadDetector {
    const { customStore, recorded } = scenario.cluster;
    const builtInClocks = recorded === undefined ? 'simulated' : 'real';
    return new StaleReadDetector(
      earlyExpiryTicks(scenario),
      customStore === undefined ? builtInClocks : undefined,
    );
  }

  /**
   * @param earlyExpiryTicks the maximum number of ticks by which clock skew can shorten a TTL; a
   * value that disappears earlier than that counts as a lost write
   * @param versionClocks the clocks by which the store is known to order its writes, if any
   */
  constructor(
    private readonly earlyExpiryTicks = Infinity,
    private readonly versionClocks?: 'simulated' | 'real',
  ) {}

  on(event: ViewFor<StaleReadDetector>): void {
    if (event.kind === 'crashed' || event.kind === 'stopped') {
      this.abandon(event);
      return;
    }
    if (event.kind === 'changed') {
      this.hasClockFaults ||= decodeChange(event).kind === 'clock';
      return;
    }
    const isClientEvent = event.kind === 'asked' || event.kind === 'answered';
    // Track a client's operation once, from the client's own events, and only count its attempts.
    if (isClientEvent === event.data.client > 0) {
      if (event.kind === 'asked' || event.kind === 'invoked') this.begin(event, event.data);
      else this.end(event, event.data, event.data.outcome);
    }
    if (event.kind === 'invoked' && event.data.operation !== 'read')
      for (const write of unsettledWrites(this.keyOf(event.data.key), writtenBy(event.data)))
        write.attempts++;
  }

  /**
   * Handles a node going down: records an unknown outcome for the operations that the scenario
   * submitted directly to it and that are still in flight.
   */
  private abandon(event: EventView): void {
    for (const { open } of this.keys.values()) {
      for (const { payload, node } of [...open.values()]) {
        if (node === event.node && payload.client === 0) this.end(event, payload, 'unknown');
      }
    }
  }

  private begin({ time, node }: EventView, payload: OperationStart): void {
    const key = this.keyOf(payload.key);
    const { newest } = key;
    const operation = { payload, node, begunAt: time, newest, attempts: 0, observedAt: Infinity };
    key.open.set(requestKey(payload), operation);
    if (payload.operation === 'read') return;
    const written = writtenBy(payload);
    const writes = key.writes.get(written) ?? {
      open: new Set(),
      endedAt: -Infinity,
      expiresFrom: Infinity,
    };
    writes.open.add(operation);
    const ttlTicks = payload.options?.ttlTicks ?? 0;
    if (ttlTicks > 0) writes.expiresFrom = Math.min(writes.expiresFrom, time + ttlTicks);
    key.writes.set(written, writes);
  }

  private end(event: EventView, payload: OperationStart | OperationEnd, outcome: Outcome): void {
    const id = requestKey(payload);
    const key = this.keyOf(payload.key);
    const open = key.open.get(id);
    if (open === undefined) return;
    key.open.delete(id);
    if (payload.operation !== 'read') this.endWrite(event, payload, outcome, open, key);
    else if ('outcome' in payload && isAnswered(payload)) this.checkRead(event, payload, open, key);
  }

  private endWrite(
    event: EventView,
    payload: OperationStart | OperationEnd,
    outcome: Outcome,
    open: TrackedOperation,
    key: KeyHistory,
  ): void {
    const isDelete = payload.operation === 'delete';
    const written = writtenBy(payload);
    const writes = key.writes.get(written);
    // `begin` created this entry for the same value, so it should always exist.
    if (writes === undefined) return;
    writes.open.delete(open);
    if (outcome === 'unknown') {
      this.keepUnknown(key, written, open);
      key.unknownExpiresFrom = Math.min(key.unknownExpiresFrom, writes.expiresFrom);
    }
    if (outcome === 'fail' && !isDelete && writes.endedAt === -Infinity) {
      this.failed.set(nameOf(payload), event.id);
      if (this.failed.size > FAILED_MAX) this.failed.delete(this.failed.keys().next().value!);
    }
    if (outcome !== 'ok') return;
    if (this.failed.size > 0) this.failed.delete(nameOf(payload));
    writes.endedAt = Math.max(writes.endedAt, Math.min(event.time, this.endOf(open)));
    if (open.begunAt < key.newest.begunAt) return;
    key.newest = { begunAt: open.begunAt, event: event.id, isDelete };
    this.prune(key);
  }

  private checkRead(
    event: EventView,
    payload: OperationEnd,
    open: TrackedOperation,
    key: KeyHistory,
  ): void {
    const value = payload.outcome === 'ok' ? payload.value : undefined;
    const { newest } = open;
    if (newest !== NOTHING) this.hasChecked[newest.isDelete ? 'byDelete' : 'byWrite'] = true;
    if ((key.writes.get(value)?.endedAt ?? -Infinity) >= newest.begunAt) return;
    const expiresFrom = value === undefined ? firstExpiry(key, newest.begunAt) : Infinity;
    if (expiresFrom <= event.time) return;
    const isNearExpiry =
      expiresFrom < Infinity && expiresFrom - event.time <= this.earlyExpiryTicks;
    const mayBeExpired = isNearExpiry && this.hasClockFaults;
    const sources = unsettledWrites(key, value).filter(
      (each) => this.endOf(each) >= newest.begunAt,
    );
    if (sources.length === 1 && !mayBeExpired && !key.hasEvictedUnknown)
      sources[0]!.observedAt = Math.min(sources[0]!.observedAt, event.time);
    if (sources.length > 0) return;
    if (mayBeExpired) {
      this.undecidedByClockFaults++;
      return;
    }
    if (value !== undefined && key.hasEvictedUnknown) {
      this.undecidedCounts[newest.isDelete ? 'byDelete' : 'byWrite']++;
      return;
    }
    const isNeverWritten =
      value !== undefined && !key.writes.has(value) && !key.unknown.has(value) && !key.hasPruned;
    const failedWrite =
      value === undefined || key.unknown.has(value) ? undefined : this.failed.get(nameOf(payload));
    const byDelete = newest.isDelete && !isNeverWritten;
    const supersededBy = isNeverWritten || failedWrite !== undefined ? 0 : newest.event;
    const count = ++this.staleCounts[byDelete ? 'byDelete' : 'byWrite'];
    if (count > STALE_READS_MAX) return;
    const { id, time } = event;
    const read = { event: id, time, key: payload.key, value };
    this.staleReads.push({ ...read, supersededBy, failedWrite, byDelete });
  }

  /**
   * Returns the tick after which a write cannot take effect, as far as reads show. They show nothing
   * if clocks order the writes and may be wrong: a write with a timestamp from a fast clock can wait
   * on a minority of the replicas, be read there, and still win over later writes.
   */
  private endOf({ attempts, observedAt }: UnsettledWrite): number {
    const mayBeSkewed =
      this.versionClocks === 'real' || (this.versionClocks === 'simulated' && this.hasClockFaults);
    return attempts > 1 || mayBeSkewed ? Infinity : observedAt;
  }

  /** Forgets superseded values that no in-flight or future read can validly return. */
  private prune(key: KeyHistory): void {
    const { writes, open, newest } = key;
    const [first] = open.values();
    const oldest = first === undefined ? newest.begunAt : first.newest.begunAt;
    for (const [written, all] of writes) {
      if (mayBeCurrent(all, oldest)) continue;
      writes.delete(written);
      // The `undefined` entry stands for an absent key, not for a written value.
      if (written !== undefined) key.hasPruned = true;
    }
  }

  /** Remembers a write with an unknown outcome. Several of one value count as attempts of one. */
  private keepUnknown(
    key: KeyHistory,
    written: string | undefined,
    { attempts, observedAt }: UnsettledWrite,
  ): void {
    const isRepeated = key.unknown.has(written);
    key.unknown.set(written, { attempts: isRepeated ? Infinity : attempts, observedAt });
    if (isRepeated) return;
    // Do not queue deletes for eviction: all deletes of a key share one entry, so they use little
    // memory.
    if (written === undefined) return;
    this.unknown.push({ key, value: written });
    if (this.unknown.length <= UNKNOWN_MAX) return;
    const oldest = this.unknown.shift()!;
    oldest.key.unknown.delete(oldest.value);
    oldest.key.hasEvictedUnknown = true;
  }

  private keyOf(name: string): KeyHistory {
    const known = this.keys.get(name);
    if (known !== undefined) return known;
    const before: Writes = { open: new Set(), endedAt: NOTHING.begunAt, expiresFrom: Infinity };
    const key: KeyHistory = {
      writes: new Map([[undefined, before]]),
      unknown: new Map(),
      unknownExpiresFrom: Infinity,
      open: new Map(),
      newest: NOTHING,
      hasPruned: false,
      hasEvictedUnknown: false,
    };
    this.keys.set(name, key);
    return key;
  }
}

function writtenBy({ operation, value }: OperationStart | OperationEnd): string | undefined {
  return operation === 'delete' ? undefined : value;
}

function nameOf({ key, value }: OperationStart | OperationEnd): string {
  return JSON.stringify([key, value]);
}

function unsettledWrites(key: KeyHistory, value: string | undefined): UnsettledWrite[] {
  const unknown = key.unknown.get(value);
  return [...(key.writes.get(value)?.open ?? []), ...(unknown === undefined ? [] : [unknown])];
}

/**
 * Whether the value of `writes` may still be current, given that the key's latest acknowledged
 * write began at tick `newest`.
 */
function mayBeCurrent(writes: Writes, newest: number): boolean {
  return writes.open.size > 0 || writes.endedAt >= newest;
}

/**
 * Returns the first tick at which the key may have expired, considering every value that it may
 * have held since tick `newest`.
 */
function firstExpiry({ writes, unknownExpiresFrom }: KeyHistory, newest: number): number {
  const standing = [...writes.values()].filter((all) => mayBeCurrent(all, newest));
  return Math.min(unknownExpiresFrom, ...standing.map(({ expiresFrom }) => expiresFrom));
}
