/**
 * Tracks which values each write may replace, judging only by what clients sent and received. A write
 * with a context replaces the values of the read that returned the context. A write without one
 * replaces the values acknowledged before it began, and may replace any concurrent value. A read must
 * return every acknowledged value that no write has replaced, and no value that an acknowledged
 * write has replaced. A write that only may have replaced a value explains its absence once a read
 * has returned that write instead, or if the write leaves nothing to return. An unacknowledged write
 * may take effect at any time, so its own value is exempt from both rules. Values identify writes,
 * so repeated values can hide a violation.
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
import { ProvisionalReads, type ReadObserver } from './provisional-reads';
import { isForgottenRetry } from './forgotten-requests';
import { versionKey } from '../../history/version-key';
import { compactValue } from '../state/compact-value';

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
  /** The first tick at which the write may have left no value: its expiry, or 0 for a delete. */
  readonly emptyFrom: number;
  /** ID of the event that began the write. */
  readonly start: number;
  /** ID of the event that acknowledged the write. */
  acknowledgment: number | undefined;
  /** The contexts of the reads that returned the value. */
  readonly seenIn: Set<string>;
  /** The writes that may have replaced the value, until one is known to have done so. */
  replacers: Set<Write> | undefined;
  /** The values that this write may replace, and those that it must replace if it succeeds. */
  mayReplace: Write[];
  mustReplace: Write[];
}

interface KeyHistory {
  /** The writes whose values are not known to be replaced, oldest first. */
  readonly values: Set<Write>;
  /** The replaced values that a read in progress may still need, with the replacing acknowledgment. */
  readonly overtaken: Map<Write, number>;
  /** The writes without a context that are in flight. */
  readonly overwrites: Set<Write>;
  /** The writes without a context whose outcome is unknown. They can take effect at any time. */
  readonly unknownOverwrites: Set<Write>;
  /** Maps recently replaced values to the write that replaced them, oldest first. */
  readonly replaced: Map<string, Replacement>;
  /** Of the acknowledged writes and of the acknowledged deletes, the one that began last. */
  newest: { readonly replaced?: Write; readonly deleted?: Write };
}

interface Replacement {
  /** The write of the replaced value. */
  readonly old: Write;
  readonly by: Write;
}

interface Read {
  /** ID of the event that began the read. */
  readonly event: number;
  readonly newest: KeyHistory['newest'];
  onWrong?: (() => void) | undefined;
}

/** Limits on what is remembered per key, and on the stored violations of each kind. */
export const VALUES_MAX = 1000;
const WRONG_READS_MAX = 1000;

export class SiblingTracker implements EventSink {
  readonly kinds = ['invoked', 'completed', 'asked', 'answered', 'changed'] as const;
  onRead: ReadObserver | undefined;
  readonly wrongReads: WrongRead[] = [];
  readonly counts = { lost: 0, replaced: 0, deleted: 0 };
  /** Number of reads that began after an acknowledged write, or delete, of their key. */
  readonly examined = { byWrite: 0, byDelete: 0 };
  /** Number of findings that depend on writes that are no longer remembered. */
  readonly undecidedCounts = { lost: 0, replaced: 0, deleted: 0 };
  /** Number of reads that lacked a value whose absence only a wrong clock can explain. */
  excusedByClockFaults = 0;
  /** Number of gRPC retries that count as separate writes. */
  forgottenRetries = 0;
  private readonly provisional = new ProvisionalReads<Write>();
  private readonly keys = new Map<string, KeyHistory>();
  private readonly reads = new Map<RequestKey, Read>();
  private readonly writes = new Map<RequestKey, Write>();
  private hasClockFaults = false;

  /** @param earlyExpiryTicks the most ticks by which a clock fault can shorten a TTL */
  constructor(private readonly earlyExpiryTicks: number) {}

  on(event: ViewFor<SiblingTracker>): void {
    if (event.kind === 'changed') {
      this.hasClockFaults ||= event.data.fault === 'clock';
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

  private beginWrite({ id, time }: EventView, payload: OperationStart): void {
    const { values, overtaken, overwrites } = this.historyOf(payload.key);
    const { ttlTicks = 0, context } = payload.options ?? {};
    const basis = context && nameOf(context.version);
    const mayReplace = [...values].filter(({ seenIn }) => basis === undefined || seenIn.has(basis));
    const isDelete = payload.operation === 'delete';
    const write: Write = {
      value: compactValue(payload.value),
      isDelete,
      hasContext: basis !== undefined,
      emptyFrom: isDelete ? 0 : time + (ttlTicks || Infinity),
      start: id,
      acknowledgment: undefined,
      seenIn: new Set(),
      replacers: new Set(overwrites),
      mayReplace,
      mustReplace: mayReplace.filter((each) => basis !== undefined || isAcknowledged(each)),
    };
    for (const each of mayReplace) each.replacers?.add(write);
    for (const { seenIn, replacers } of overtaken.keys())
      if (basis === undefined || seenIn.has(basis)) replacers?.add(write);
    if (isForgottenRetry(payload)) this.forgottenRetries++;
    this.provisional.begin(write);
    this.writes.set(requestKey(payload), write);
    if (!write.isDelete) {
      for (const other of overwrites) other.mayReplace.push(write);
      evictOldest(values.add(write));
    }
    if (basis === undefined) overwrites.add(write);
  }

  private endWrite({ id }: EventView, payload: OperationEnd): void {
    const write = this.writes.get(requestKey(payload));
    if (write === undefined) return;
    this.provisional.end(write, payload.outcome === 'fail');
    this.writes.delete(requestKey(payload));
    const history = this.historyOf(payload.key);
    const { values, overtaken, overwrites, replaced } = history;
    const { mayReplace, mustReplace, isDelete } = write;
    // Release the older writes, which would otherwise form a chain back to the start of the run.
    write.mayReplace = write.mustReplace = [];
    const isOverwrite = overwrites.delete(write);
    if (payload.outcome !== 'ok' || isDelete) write.replacers = undefined;
    if (payload.outcome === 'unknown') {
      if (isOverwrite) evictOldest(history.unknownOverwrites.add(write));
    } else if (payload.outcome === 'fail') {
      for (const each of [...mayReplace, ...overtaken.keys()]) each.replacers?.delete(write);
      values.delete(write);
    } else {
      write.acknowledgment = id;
      if (write.start > (history.newest[effectOf(write)]?.start ?? 0))
        history.newest = { ...history.newest, [effectOf(write)]: write };
      for (const old of mustReplace) {
        if (!values.delete(old)) continue;
        evictOldest(replaced.set(old.value, { old, by: write }));
        evictOldest(overtaken.set(old, id));
      }
      const [oldestRead] = this.reads.values();
      for (const [old, replacedAt] of overtaken) {
        if (replacedAt < (oldestRead?.event ?? Infinity)) old.replacers = undefined;
        if (old.replacers === undefined) overtaken.delete(old);
      }
    }
  }

  private beginRead({ id }: EventView, payload: OperationStart): void {
    this.reads.set(requestKey(payload), { event: id, newest: this.historyOf(payload.key).newest });
  }

  private endRead({ id, time }: EventView, payload: OperationEnd): void {
    const read = this.reads.get(requestKey(payload));
    this.reads.delete(requestKey(payload));
    const { key, outcome } = payload;
    const siblings = (payload.siblings ?? (outcome === 'ok' ? [payload.value] : [])).map(
      compactValue,
    );
    if (read === undefined || !isAnswered(payload)) return;
    read.onWrong = this.onRead?.(requestKey(payload), time);
    const { values, overtaken, unknownOverwrites } = this.historyOf(key);
    const returned = [...values].filter(({ value }) => siblings.includes(value));
    const version =
      payload.context?.version ?? ('version' in payload ? payload.version : undefined);
    if (version !== undefined) for (const { seenIn } of returned) seenIn.add(nameOf(version));
    if (read.newest.replaced !== undefined) this.examined.byWrite++;
    if (read.newest.deleted !== undefined) this.examined.byDelete++;
    const where = { event: id, time, key };
    const winner = returned.findLast(({ hasContext }) => hasContext)?.acknowledgment;
    let isExcused = false;
    for (const write of [...values, ...overtaken.keys()]) {
      const { value, replacers, acknowledgment = Infinity } = write;
      if (replacers === undefined || siblings.includes(value)) continue;
      const causes = [write, ...replacers, ...unknownOverwrites];
      if (causes.some((each) => siblings.includes(each.value))) write.replacers = undefined;
      if (write.replacers === undefined || acknowledgment > read.event) continue;
      if ((overtaken.get(write) ?? Infinity) < read.event) continue;
      const empty = causes.filter(({ emptyFrom }) => emptyFrom <= time);
      if (empty.length === 0 && this.mayBeSkewed(causes, time)) isExcused = true;
      else
        this.provisional.ifAllFail(empty, () => {
          if (unknownOverwrites.size === VALUES_MAX) this.undecidedCounts.lost++;
          else this.report(read, { kind: 'lost', ...where, value, write: acknowledgment, winner });
        });
    }
    if (isExcused) this.excusedByClockFaults++;
    for (const value of siblings)
      if (!returned.some((each) => each.value === value))
        this.checkReplaced(read, { ...where, value });
  }

  /**
   * Whether a wrong clock can have removed a value, which is the first of `causes`. A value can expire
   * early, and a retry can replace a later value before it is dropped as a duplicate.
   */
  private mayBeSkewed(causes: readonly Write[], time: number): boolean {
    const mayBeEarly = ({ emptyFrom }: Write) =>
      emptyFrom < Infinity && emptyFrom <= time + this.earlyExpiryTicks;
    return this.hasClockFaults && (causes.some(mayBeEarly) || causes.slice(1).some(wasReturned));
  }

  /** Blames a replaced value on the write that replaced it, and on any later write or delete. */
  private checkReplaced(read: Read, found: Omit<WrongRead, 'kind' | 'write'>): void {
    const { replaced } = this.historyOf(found.key);
    const { old, by } = replaced.get(found.value) ?? {};
    const writtenAt = old?.acknowledgment ?? Infinity;
    for (const kind of ['replaced', 'deleted'] as const) {
      const newest = read.newest[kind];
      if (newest === undefined) continue;
      if (by === undefined && replaced.size === VALUES_MAX) this.undecidedCounts[kind]++;
      if (by === undefined || Math.max(by.acknowledgment!, writtenAt) > read.event) continue;
      const missed = effectOf(by) === kind ? by : newest;
      if (missed === by || missed.start > writtenAt)
        this.report(read, { kind, ...found, write: missed.acknowledgment! });
    }
  }

  private report({ onWrong }: Read, read: WrongRead): void {
    onWrong?.();
    if (++this.counts[read.kind] <= WRONG_READS_MAX) this.wrongReads.push(read);
  }

  private historyOf(key: string): KeyHistory {
    return this.keys.getOrInsertComputed(key, () => ({
      values: new Set(),
      overtaken: new Map(),
      overwrites: new Set(),
      unknownOverwrites: new Set(),
      newest: {},
      replaced: new Map(),
    }));
  }
}

function effectOf({ isDelete }: Write): 'replaced' | 'deleted' {
  return isDelete ? 'deleted' : 'replaced';
}

function wasReturned({ seenIn }: Write): boolean {
  return seenIn.size > 0;
}

function isAcknowledged({ acknowledgment }: Write): boolean {
  return acknowledgment !== undefined;
}

function evictOldest<K>(entries: Set<K> | Map<K, unknown>): void {
  if (entries.size > VALUES_MAX) entries.delete(entries.keys().next().value!);
}

/** Identifies a context by its version. */
function nameOf(version: Version): string {
  const dots = (version.vector ?? []).map((entry) => `${entry.actor}:${entry.counter}`);
  return [versionKey(version), ...dots].join();
}
