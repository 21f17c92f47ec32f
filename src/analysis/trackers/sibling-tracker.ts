/**
 * Tracks which values each write may replace, judging only by what clients sent and received. A write
 * with a context replaces the values of the read that returned the context. A write without one
 * replaces the values acknowledged before it began, and may replace any concurrent value. A read must
 * return every acknowledged value that no write may have replaced, and no value that an acknowledged
 * write has replaced. An unacknowledged write may take effect at any time, so it is exempt from both
 * rules. Values identify writes, so repeated values can hide a violation.
 */

import {
  endEventKind,
  isAnswered,
  startEventKind,
  type OperationStart,
  type OperationEnd,
} from '../../history/operation-span';
import { requestKey, type RequestKey } from '../../history/request-key';
import type { EventSink, EventView, ViewFor } from '../../host/base/events';
import type { Version } from '../../host/stored-record';
import { decodeChange } from '../../history/change';

/** A read that lacked a value (`lost`), or returned one that had been `replaced` or `deleted`. */
export interface WrongRead {
  readonly kind: 'lost' | 'replaced' | 'deleted';
  /** ID of the event that completed the read. */
  readonly event: number;
  readonly time: number;
  readonly key: string;
  readonly value: string;
  /** ID of the event that acknowledged the lost write, or the write that replaced the value. */
  readonly write: number;
  /** For a lost value, the acknowledgment of a write with a context that the read returned instead. */
  readonly winner?: number | undefined;
}

interface Write {
  readonly value: string;
  readonly isDelete: boolean;
  readonly hasContext: boolean;
  readonly expiresFrom: number;
  /** ID of the event that acknowledged the write. */
  acknowledgment: number | undefined;
  /** The contexts of the reads that returned the value. */
  readonly seenIn: Set<string>;
  /** The number of writes that may have replaced the value. */
  replacers: number;
  /** The values that this write may replace, and those that it must replace if it succeeds. */
  mayReplace: Write[];
  mustReplace: Write[];
}

interface KeyHistory {
  /** The writes whose values are not known to be replaced, oldest first. */
  readonly values: Set<Write>;
  /** The writes without a context that are in flight. */
  readonly overwrites: Set<Write>;
  /** Whether a write without a context had an unknown outcome. It can take effect at any time. */
  hasUnknownOverwrite: boolean;
  /** Maps recently replaced values to the write that replaced them, oldest first. */
  readonly replaced: Map<string, Replacement>;
}

interface Replacement {
  /** The write of the replaced value. */
  readonly old: Write;
  readonly event: number;
  readonly isDelete: boolean;
}

interface Read {
  /** ID of the event that began the read. */
  readonly event: number;
  readonly acknowledged: readonly Write[];
}

/** Limits on what is remembered per key, and on the stored violations of each kind. */
const VALUES_MAX = 1000;
const WRONG_READS_MAX = 1000;

export class SiblingTracker implements EventSink {
  readonly kinds = ['invoked', 'completed', 'asked', 'answered', 'changed'] as const;
  readonly wrongReads: WrongRead[] = [];
  readonly counts = { lost: 0, replaced: 0, deleted: 0 };
  /** Whether any read has begun after an acknowledged write, or delete, of a value of its key. */
  readonly hasChecked = { byWrite: false, byDelete: false };
  private readonly keys = new Map<string, KeyHistory>();
  private readonly deletedKeys = new Set<string>();
  private readonly reads = new Map<RequestKey, Read>();
  private readonly writes = new Map<RequestKey, Write>();
  private hasClockFaults = false;

  /** @param earlyExpiryTicks the most ticks by which a clock fault can shorten a TTL */
  constructor(private readonly earlyExpiryTicks: number) {}

  on(event: ViewFor<SiblingTracker>): void {
    if (event.kind === 'changed') {
      this.hasClockFaults ||= decodeChange(event).kind === 'clock';
      return;
    }
    const isRead = event.data.operation === 'read';
    if (event.kind === startEventKind(event.data)) {
      if (isRead) this.beginRead(event, event.data);
      else this.beginWrite(event, event.data);
    } else if (event.kind === endEventKind(event.data)) {
      if (isRead) this.endRead(event, event.data);
      else this.endWrite(event, event.data);
    }
  }

  private beginWrite({ time }: EventView, payload: OperationStart): void {
    const { values, overwrites, hasUnknownOverwrite, replaced } = this.historyOf(payload.key);
    const { ttlTicks = 0, context } = payload.options ?? {};
    const basis = context && nameOf(context.version);
    const mayReplace = [...values].filter(({ seenIn }) => basis === undefined || seenIn.has(basis));
    for (const each of mayReplace) each.replacers++;
    const write: Write = {
      value: payload.value,
      isDelete: payload.operation === 'delete',
      hasContext: basis !== undefined,
      expiresFrom: ttlTicks === 0 ? Infinity : time + ttlTicks,
      acknowledgment: undefined,
      seenIn: new Set(),
      replacers: overwrites.size + Number(hasUnknownOverwrite),
      mayReplace,
      mustReplace: mayReplace.filter((each) => basis !== undefined || isAcknowledged(each)),
    };
    this.writes.set(requestKey(payload), write);
    if (!write.isDelete) {
      for (const other of overwrites) other.mayReplace.push(write);
      replaced.delete(write.value);
      evictOldest(values.add(write));
    }
    if (basis === undefined) overwrites.add(write);
  }

  private endWrite({ id }: EventView, payload: OperationEnd): void {
    const write = this.writes.get(requestKey(payload));
    if (write === undefined) return;
    this.writes.delete(requestKey(payload));
    const history = this.historyOf(payload.key);
    const { values, overwrites, replaced } = history;
    const { mayReplace, mustReplace, isDelete } = write;
    // Release the older writes, which would otherwise form a chain back to the start of the run.
    write.mayReplace = write.mustReplace = [];
    const isOverwrite = overwrites.delete(write);
    if (payload.outcome === 'unknown') history.hasUnknownOverwrite ||= isOverwrite;
    else if (payload.outcome === 'fail') {
      for (const each of mayReplace) each.replacers--;
      values.delete(write);
    } else {
      write.acknowledgment = id;
      if (isDelete) this.deletedKeys.add(payload.key);
      for (const old of mustReplace) {
        if (!values.delete(old) || [...values].some(({ value }) => value === old.value)) continue;
        evictOldest(replaced.set(old.value, { old, event: id, isDelete }));
      }
    }
  }

  private beginRead({ id }: EventView, payload: OperationStart): void {
    const acknowledged = [...this.historyOf(payload.key).values].filter(isAcknowledged);
    this.reads.set(requestKey(payload), { event: id, acknowledged });
  }

  private endRead({ id, time }: EventView, payload: OperationEnd): void {
    const read = this.reads.get(requestKey(payload));
    this.reads.delete(requestKey(payload));
    const { key, outcome, siblings = outcome === 'ok' ? [payload.value] : [] } = payload;
    if (read === undefined || !isAnswered(payload)) return;
    const { values, replaced } = this.historyOf(key);
    const returned = [...values].filter(({ value }) => siblings.includes(value));
    const version =
      payload.context?.version ?? ('version' in payload ? payload.version : undefined);
    if (version !== undefined) for (const { seenIn } of returned) seenIn.add(nameOf(version));
    this.hasChecked.byWrite ||= read.acknowledged.length > 0;
    this.hasChecked.byDelete ||= this.deletedKeys.has(key);
    const latestClock = time + (this.hasClockFaults ? this.earlyExpiryTicks : 0);
    const winner = returned.findLast(({ hasContext }) => hasContext)?.acknowledgment;
    for (const { value, replacers, expiresFrom, acknowledgment } of read.acknowledged) {
      const mayHaveExpired = expiresFrom < Infinity && expiresFrom <= latestClock;
      if (siblings.includes(value) || replacers > 0 || mayHaveExpired) continue;
      this.report({ kind: 'lost', event: id, time, key, value, write: acknowledgment!, winner });
    }
    for (const value of siblings) {
      const by = replaced.get(value);
      if (by?.old.acknowledgment === undefined) continue;
      if (Math.max(by.event, by.old.acknowledgment) > read.event) continue;
      const kind = by.isDelete ? 'deleted' : 'replaced';
      this.report({ kind, event: id, time, key, value, write: by.event });
    }
  }

  private report(read: WrongRead): void {
    if (++this.counts[read.kind] <= WRONG_READS_MAX) this.wrongReads.push(read);
  }

  private historyOf(key: string): KeyHistory {
    const history = this.keys.get(key) ?? {
      values: new Set(),
      overwrites: new Set(),
      hasUnknownOverwrite: false,
      replaced: new Map(),
    };
    this.keys.set(key, history);
    return history;
  }
}

function isAcknowledged({ acknowledgment }: Write): boolean {
  return acknowledgment !== undefined;
}

function evictOldest<K>(entries: Set<K> | Map<K, unknown>): void {
  if (entries.size > VALUES_MAX) entries.delete(entries.keys().next().value!);
}

/** Identifies a context by its version. */
function nameOf({ timestamp, logical, storageId, counter, vector = [] }: Version): string {
  const dots = vector.map((entry) => `${entry.actor}:${entry.counter}`);
  return [timestamp, logical, storageId, counter, ...dots].join();
}
