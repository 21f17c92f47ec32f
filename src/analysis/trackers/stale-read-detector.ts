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
 *
 * While B is unfinished, consecutive reads may alternate between A and B, as quorum reads without
 * read repair do. A read does not end a write whose value coordinators received more than once,
 * because each attempt may take effect separately. In a recording of real nodes, as after a clock
 * fault, a read never ends a write of the built-in store.
 */

import type { Address } from '../../host/base/address';
import { SmallMap } from '../../common/small-map';
import type { Outcome } from '../../hash-table/messages/store-events';
import type { EventSink, EventView, ViewFor } from '../../host/base/events';
import { requestKey, type RequestKey } from '../../history/request-key';
import { isAnswered, type OperationStart, type OperationEnd } from '../../history/operation-span';
import type { Scenario } from '../../scenario/model/scenario';
import { earlyExpiryTicks } from '../state/early-expiry';
import { ProvisionalReads, type ReadObserver } from './provisional-reads';
import { isForgottenRetry } from './forgotten-requests';
import { compactValue } from '../state/compact-value';

/**
 * A read that returned a superseded value, or one that no write stored. A read that missed both a
 * write and a delete is listed once for each, with the later of the two first.
 */
export interface StaleRead {
  /** ID of the event that completed the read. */
  readonly event: number;
  readonly time: number;
  readonly key: string;
  /** The value returned, without its padding; undefined if the key was not found. */
  readonly value: string | undefined;
  /** ID of the event that acknowledged the superseding write; 0 if no write stored the value. */
  readonly supersededBy: number;
  /** ID of the event that reported a write of the value as failed, if any. */
  readonly failedWrite?: number | undefined;
  /** True if the superseding write was a delete. */
  readonly byDelete: boolean;
  /** When a later read returned the value that this one missed, which shows that it was not lost. */
  foundAt?: number;
}

/** Whether a value is superseded by another value or by a delete. */
type Kind = 'byWrite' | 'byDelete';

/** In this file, a field whose name ends in `At` is a position in the run; see `positionOf`. */
interface Write {
  /** Undefined for a delete, and for the initial absence of a key. */
  readonly value: string | undefined;
  /** The first tick at which the value may have expired, assuming correct clocks. */
  expiresFrom: number;
  /** How often a coordinator has received the value. Each attempt may take effect separately. */
  attempts: number;
  /** When a read first returned the value, or Infinity. */
  observedAt: number;
  /** Undefined until the write is acknowledged. */
  endedAt: number | undefined;
}

/** Among a key's acknowledged writes of each kind, the one that started last. */
type NewestWrites = Readonly<
  Record<
    Kind,
    { readonly begunAt: number; readonly event: number; readonly value?: string | undefined }
  >
>;

interface KeyHistory {
  /** The writes in flight, and the acknowledged ones that a read may still return. */
  writes: readonly Write[];
  /** The writes with an unknown outcome, by value. */
  readonly unknown: SmallMap<string | undefined, Write>;
  /** The last write of each value that was removed from `writes`. */
  readonly superseded: SmallMap<string | undefined, Write>;
  /** In-flight operations, oldest first. */
  readonly open: SmallMap<RequestKey, TrackedOperation>;
  newest: NewestWrites;
  /** The latest end and the first expiry of the writes that were evicted to save memory. */
  evicted: { readonly endedAt: number; readonly expiresFrom: number };
}

interface TrackedOperation {
  readonly payload: OperationStart;
  /** The node that received the operation. */
  readonly node: Address;
  readonly begunAt: number;
  /** The newest acknowledged writes at the time the operation began. */
  readonly newest: NewestWrites;
  readonly write: Write | undefined;
}

/**
 * Maximum number of stale reads to store. The limit applies separately to reads that missed a write
 * and reads that missed a delete. Further stale reads are only counted.
 */
const STALE_READS_MAX = 1000;
/** Maximum number of writes with an unknown outcome to remember, and of superseded writes. */
export const UNKNOWN_MAX = 10_000;
/** Maximum number of failed writes to remember. They affect only how a wrong read is described. */
const FAILED_MAX = 5000;
const NOTHING = { begunAt: -1, event: 0 };
const NO_WRITES: NewestWrites = { byWrite: NOTHING, byDelete: NOTHING };
const NONE_EVICTED = { endedAt: -Infinity, expiresFrom: Infinity };
const KINDS = ['byWrite', 'byDelete'] as const;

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
  onRead: ReadObserver | undefined;
  readonly staleReads: StaleRead[] = [];
  /**
   * Number of stale reads that missed a write (`byWrite`) and that missed a delete (`byDelete`).
   */
  readonly staleCounts = { byWrite: 0, byDelete: 0 };
  /** Number of reads that followed an acknowledged write, or delete, of their key. */
  readonly examined = { byWrite: 0, byDelete: 0 };
  /** Number of gRPC retries that count as separate writes. */
  forgottenRetries = 0;
  /** Number of reads that could not be checked, because they may have returned an evicted write. */
  readonly undecidedCounts = { byWrite: 0, byDelete: 0 };
  /**
   * Number of "key not found" reads that could not be checked, because clock skew may have made the
   * value expire early.
   */
  undecidedByClockFaults = 0;
  /** True once a fault has changed the clock of any node. */
  private hasClockFaults = false;
  private readonly provisional = new ProvisionalReads<Write>();
  private readonly keys = new Map<string, KeyHistory>();
  /** The stale reads whose missed value no read has returned since, by key and missed value. */
  private readonly missed = new Map<string, StaleRead[]>();
  /** The operations in flight that the scenario has submitted directly to a node. */
  private readonly scripted = new Set<TrackedOperation>();
  /** The eviction queue of each table, oldest first. */
  private readonly queues = {
    unknown: new RecentItems<[KeyHistory, string]>(UNKNOWN_MAX),
    superseded: new RecentItems<[KeyHistory, string]>(UNKNOWN_MAX),
  };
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
      this.hasClockFaults ||= event.data.fault === 'clock';
      return;
    }
    const isClientEvent = event.kind === 'asked' || event.kind === 'answered';
    // Track a client's operation once, from the client's own events, and only count its attempts.
    if (isClientEvent === event.data.client > 0) {
      if (event.kind === 'asked' || event.kind === 'invoked') this.begin(event, event.data);
      else this.end(event, event.data, event.data.outcome);
    }
    if (event.kind === 'invoked' && event.data.operation !== 'read')
      for (const write of writesOf(this.keyOf(event.data.key), writtenBy(event.data)))
        write.attempts++;
  }

  /**
   * Handles a node going down: records an unknown outcome for the operations that the scenario
   * submitted directly to it and that are still in flight.
   */
  private abandon(event: EventView): void {
    for (const { payload, node } of [...this.scripted])
      if (node === event.node) this.end(event, payload, 'unknown');
  }

  /** Events of one tick are ordered, unless they come from different real machines. */
  private positionOf({ id, time }: Pick<EventView, 'id' | 'time'>): number {
    return this.versionClocks === 'real' ? time : id;
  }

  private begin(event: EventView, payload: OperationStart): void {
    const key = this.keyOf(payload.key);
    const { open, newest } = key;
    const expiresFrom = event.time + ((payload.options?.ttlTicks ?? 0) || Infinity);
    const write =
      payload.operation === 'read' ? undefined : newWrite(writtenBy(payload), expiresFrom);
    if (write !== undefined) {
      key.writes = key.writes.concat(write);
      this.provisional.begin(write);
      // A read of a value that was written again says nothing about its earlier write.
      if (this.missed.size > 0)
        this.missed.delete(nameOf({ key: payload.key, value: write.value }));
    }
    if (isForgottenRetry(payload)) this.forgottenRetries++;
    const begunAt = this.positionOf(event);
    const operation = { payload, node: event.node, begunAt, newest, write };
    open.set(requestKey(payload), operation);
    if (payload.client === 0) this.scripted.add(operation);
  }

  private end(event: EventView, payload: OperationStart | OperationEnd, outcome: Outcome): void {
    const id = requestKey(payload);
    const key = this.keyOf(payload.key);
    const open = key.open.get(id);
    if (open === undefined) return;
    key.open.delete(id);
    if (payload.client === 0) this.scripted.delete(open);
    if (payload.operation !== 'read') this.endWrite(event, outcome, open, key);
    else if ('outcome' in payload && isAnswered(payload)) this.checkRead(event, payload, open, key);
  }

  private endWrite(
    event: EventView,
    outcome: Outcome,
    open: TrackedOperation,
    key: KeyHistory,
  ): void {
    const { payload, begunAt } = open;
    const write = open.write!;
    if (outcome === 'ok') {
      write.endedAt = Math.min(this.positionOf(event), this.endOf(write));
      const kind = write.value === undefined ? 'byDelete' : 'byWrite';
      if (begunAt >= key.newest[kind].begunAt)
        key.newest = withNewest(key.newest, kind, { begunAt, event: event.id, value: write.value });
      this.prune(key);
    } else key.writes = key.writes.filter((other) => other !== write);
    if (outcome === 'unknown') this.remember('unknown', key, write);
    else if (outcome === 'fail' && write.value !== undefined) {
      this.failed.set(nameOf({ key: payload.key, value: write.value }), event.id);
      if (this.failed.size > FAILED_MAX) this.failed.delete(this.failed.keys().next().value!);
    }
    this.provisional.end(write, outcome === 'fail');
  }

  private checkRead(
    event: EventView,
    payload: OperationEnd,
    { newest, begunAt }: TrackedOperation,
    key: KeyHistory,
  ): void {
    const onStale = this.onRead?.(requestKey(payload), event.time);
    for (const kind of KINDS) if (newest[kind] !== NOTHING) this.examined[kind]++;
    const value = payload.outcome === 'ok' ? compactValue(payload.value) : undefined;
    if (this.missed.size > 0) this.noteFound(nameOf({ key: payload.key, value }), begunAt, event);
    const isCurrent = (write: Write) => this.endOf(write) >= lastStart(newest);
    const sources = writesOf(key, value).filter(isCurrent);
    if (sources.some(({ endedAt }) => endedAt !== undefined)) return;
    const current =
      value === undefined ? [...key.writes, ...key.unknown.values()].filter(isCurrent) : [];
    const evictedFrom = value === undefined ? key.evicted.expiresFrom : Infinity;
    if (evictedFrom <= event.time) return;
    const expired = current.filter((write) => write.expiresFrom <= event.time);
    const expiresFrom = Math.min(evictedFrom, ...current.map((write) => write.expiresFrom));
    const isNearExpiry =
      expiresFrom < Infinity && expiresFrom - event.time <= this.earlyExpiryTicks;
    const mayBeExpired = isNearExpiry && this.hasClockFaults;
    if (
      sources.length === 1 &&
      expired.length === 0 &&
      !mayBeExpired &&
      key.evicted.endedAt < Infinity
    )
      sources[0]!.observedAt = Math.min(sources[0]!.observedAt, this.positionOf(event));
    const outdated = writesOf(key, value).filter((write) => !isCurrent(write));
    const ends = outdated.concat(key.superseded.get(value) ?? []).map((write) => this.endOf(write));
    const read = { event: event.id, time: event.time, key: payload.key, value };
    this.provisional.ifAllFail([...sources, ...expired], () => {
      if (mayBeExpired) this.undecidedByClockFaults++;
      else this.reportStale(read, Math.max(...ends), newest, onStale);
    });
  }

  /**
   * Finds out whether a read of a value that is not current missed a write, a delete or both.
   * @param endedAt the end of the last remembered write of the value, or -Infinity
   */
  private reportStale(
    found: Pick<StaleRead, 'event' | 'time' | 'key' | 'value'>,
    endedAt: number,
    newest: NewestWrites,
    onStale: (() => void) | undefined,
  ): void {
    const evictedAt = found.value === undefined ? -Infinity : this.keyOf(found.key).evicted.endedAt;
    const failedWrite = endedAt > -Infinity ? undefined : this.failed.get(nameOf(found));
    const isNeverWritten = Math.max(endedAt, evictedAt) === -Infinity;
    for (const kind of [...KINDS].sort((a, b) => newest[b].begunAt - newest[a].begunAt)) {
      const byDelete = kind === 'byDelete';
      const { begunAt, event: acknowledgment } = newest[kind];
      const mayBeDeleted = isNeverWritten
        ? (failedWrite ?? Infinity) < acknowledgment
        : acknowledgment > 0;
      if (endedAt >= begunAt || (byDelete && !mayBeDeleted)) continue;
      const supersededBy = isNeverWritten || failedWrite !== undefined ? 0 : acknowledgment;
      const read = { ...found, supersededBy, failedWrite, byDelete };
      if (evictedAt >= begunAt) this.undecidedCounts[kind]++;
      else {
        onStale?.();
        if (++this.staleCounts[kind] > STALE_READS_MAX) continue;
        this.staleReads.push(read);
        if (byDelete || supersededBy === 0) continue;
        const name = nameOf({ key: found.key, value: newest[kind].value });
        this.missed.getOrInsert(name, []).push(read);
      }
    }
  }

  /** A read that overlaps a stale one may have fetched the value just before it was lost. */
  private noteFound(name: string, begunAt: number, { time }: EventView): void {
    const open = this.missed.get(name)?.filter((read) => {
      if (begunAt <= this.positionOf({ id: read.event, time: read.time })) return true;
      read.foundAt = time;
      return false;
    });
    if (open?.length === 0) this.missed.delete(name);
    else if (open !== undefined) this.missed.set(name, open);
  }

  /**
   * Returns the position after which a write cannot take effect. Reads show nothing about it
   * if clocks order the writes and may be wrong: a write with a timestamp from a fast clock can wait
   * on a minority of the replicas, be read there, and still win over later writes.
   */
  private endOf({ attempts, observedAt, endedAt }: Write): number {
    const mayBeSkewed =
      this.versionClocks === 'real' || (this.versionClocks === 'simulated' && this.hasClockFaults);
    return endedAt ?? (attempts > 1 || mayBeSkewed ? Infinity : observedAt);
  }

  /** Sets aside the writes that no in-flight or future read can validly return. */
  private prune(key: KeyHistory): void {
    const [first] = key.open.values();
    const oldest = lastStart((first ?? key).newest);
    const isOutdated = ({ endedAt = Infinity }: Write) => endedAt < oldest;
    for (const write of key.writes) if (isOutdated(write)) this.remember('superseded', key, write);
    // Unlike the result of `filter`, its copy has no spare capacity.
    key.writes = key.writes.filter((write) => !isOutdated(write)).slice();
  }

  /** Adds a write to a bounded table, in which several of one value count as attempts of one. */
  private remember(table: 'unknown' | 'superseded', key: KeyHistory, write: Write): void {
    const { value, expiresFrom, endedAt } = write;
    const same = key[table].get(value);
    if (same !== undefined) {
      same.attempts = Infinity;
      same.expiresFrom = Math.min(same.expiresFrom, expiresFrom);
      if (endedAt !== undefined) same.endedAt = Math.max(same.endedAt!, endedAt);
      return;
    }
    key[table].set(value, write);
    // All deletes of a key share one entry, so they need no eviction.
    const dropped = value === undefined ? undefined : this.queues[table].add([key, value]);
    if (dropped === undefined) return;
    const [oldestKey, oldestValue] = dropped;
    const { evicted, [table]: entries } = oldestKey;
    const oldest = entries.get(oldestValue)!;
    entries.delete(oldestValue);
    oldestKey.evicted = {
      endedAt: Math.max(evicted.endedAt, oldest.endedAt ?? Infinity),
      expiresFrom: Math.min(
        evicted.expiresFrom,
        table === 'unknown' ? oldest.expiresFrom : Infinity,
      ),
    };
  }

  private keyOf(name: string): KeyHistory {
    const known = this.keys.get(name);
    if (known !== undefined) return known;
    const key: KeyHistory = {
      writes: [newWrite(undefined, Infinity, NOTHING.begunAt)],
      unknown: new SmallMap(),
      superseded: new SmallMap(),
      open: new SmallMap(),
      newest: NO_WRITES,
      evicted: NONE_EVICTED,
    };
    this.keys.set(name, key);
    return key;
  }
}

/** Keeps the latest items in a ring, because `shift` would copy a long array at every call. */
class RecentItems<T> {
  private readonly items: T[] = [];
  private next = 0;

  constructor(private readonly max: number) {}

  /** Returns the oldest item if it has made room for this one. */
  add(item: T): T | undefined {
    const oldest = this.items[this.next];
    this.items[this.next] = item;
    this.next = (this.next + 1) % this.max;
    return oldest;
  }
}

function newWrite(value: string | undefined, expiresFrom: number, endedAt?: number): Write {
  return { value, expiresFrom, attempts: 0, observedAt: Infinity, endedAt };
}

function withNewest(newest: NewestWrites, kind: Kind, write: NewestWrites[Kind]): NewestWrites {
  return kind === 'byWrite'
    ? { byWrite: write, byDelete: newest.byDelete }
    : { byWrite: newest.byWrite, byDelete: write };
}

function writtenBy({ operation, value }: OperationStart | OperationEnd): string | undefined {
  return operation === 'delete' ? undefined : compactValue(value);
}

function nameOf({ key, value }: Pick<StaleRead, 'key' | 'value'>): string {
  return JSON.stringify([key, value]);
}

function writesOf({ writes, unknown }: KeyHistory, value: string | undefined): Write[] {
  return writes.filter((write) => write.value === value).concat(unknown.get(value) ?? []);
}

function lastStart({ byWrite, byDelete }: NewestWrites): number {
  return Math.max(byWrite.begunAt, byDelete.begunAt);
}
