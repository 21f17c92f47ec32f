/**
 * What ends by itself: values that expire, and the grace for which tombstones are kept in any case (Cassandra's
 * gc_grace_seconds). It counts from the write, not from when that came here, so that it is over everywhere at about
 * the same time. That holds for a value that expires, too: it is there to be heard of from its write on.
 */

import type { Host, TimerId, TimerKind } from '../host';
import { isExpired, type StoredRecord, type Version } from './record';

export interface LifetimeOptions {
  /** Ticks for which tombstones are kept, 1 or more; for good unless given. */
  readonly graceTicks?: number;
}

/** Told when the time of what is stored under a key may be over. */
export interface LifetimeListener {
  get(key: string): StoredRecord | undefined;
  /** The value under a key has expired. */
  expire(key: string, record: StoredRecord): void;
  /** The grace of what is no value any more is over. */
  over(key: string): void;
}

const LIFETIME: TimerKind = { name: 'lifetime', layer: 'store' };

interface Waiting {
  readonly number: number;
  readonly timer: TimerId;
}

export class Lifetimes {
  /** What is waited for, by key. */
  private readonly waiting = new Map<string, Waiting>();
  /** The keys that timers are set for, by the number that a timer carries. */
  private readonly keys = new Map<number, string>();
  private count = 0;

  constructor(
    private readonly host: Host,
    private readonly options: LifetimeOptions,
    private readonly listener: LifetimeListener,
  ) {}

  /** A record is stored under a key now. */
  onStored(key: string, record: StoredRecord): void {
    this.onRemoved(key);
    const end = this.endOf(record);
    if (end === undefined) return;
    const number = ++this.count;
    const timer = this.host.setTimer(Math.max(0, end - this.host.wallNow()), LIFETIME, number);
    this.keys.set(number, key);
    this.waiting.set(key, { number, timer });
  }

  /** Nothing is stored under a key any more. */
  onRemoved(key: string): void {
    const waiting = this.waiting.get(key);
    if (waiting === undefined) return;
    this.host.cancel(waiting.timer);
    this.waiting.delete(key);
    this.keys.delete(waiting.number);
  }

  /** True for what is deleted, or has expired, and whose grace is over. */
  isOver(record: StoredRecord): boolean {
    const isGone = record.deleted || isExpired(record, this.host.wallNow());
    return isGone && this.isLate(record.version);
  }

  /** True for a version of so long ago that a tombstone which outdates it may be forgotten. */
  isLate(version: Version): boolean {
    return isPastGrace(version, this.options, this.host.wallNow());
  }

  /** Returns false for a timer that is not of a lifetime. */
  onTimer(kind: TimerKind, number: number): boolean {
    if (kind !== LIFETIME) return false;
    const key = this.keys.get(number);
    if (key === undefined) return true;
    this.onRemoved(key);
    const record = this.listener.get(key);
    if (record === undefined) return true;
    if (this.isOver(record)) this.listener.over(key);
    else if (!record.deleted && isExpired(record, this.host.wallNow())) {
      this.listener.expire(key, record);
    } else this.onStored(key, record);
    return true;
  }

  /** When its time is over, on the wall clock; undefined for one that stays. */
  private endOf(record: StoredRecord): number | undefined {
    const { graceTicks } = this.options;
    if (!record.deleted) return record.expiresAt;
    return graceTicks === undefined ? undefined : record.version.timestamp + graceTicks;
  }
}

/** True for a version whose tombstone, if it has one, may be forgotten. */
export function isPastGrace(
  { timestamp }: Version,
  { graceTicks = Infinity }: LifetimeOptions,
  now: number,
): boolean {
  return timestamp + graceTicks <= now;
}
