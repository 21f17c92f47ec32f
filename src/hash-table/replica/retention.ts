/**
 * Keeps tombstones beyond their grace period, until `retentionTicks`, while they take less memory
 * than is still free. A node that is short of memory releases the oldest for purging. It asks all
 * owners to do the same, because only a key's primary replica can start the purge.
 */

import type { Audit } from '../../host/base/audit';
import type { Address } from '../../host/base/address';
import { recordEvent } from '../../host/base/events';
import { HashTrie } from '../../host/base/hash-trie';
import type { StoreClock } from '../clock/wall-clock';
import { recordBytes } from '../data/record-size';
import type { Host, TimerId } from '../../host/host';
import { Timer } from '../../host/timer';
import { knob } from '../../host/knob';
import { retentionOf, type TombstoneGraceOptions } from './expiry';
import type { Replica } from './replica';

export interface RetentionListener {
  release(key: string): void;
  /** Asks the other owners to purge the tombstones up to a timestamp. */
  request(until: number): void;
}

/** Tombstones of about the same age, including those that are released but not yet purged. */
interface Bucket {
  /** The highest timestamp. */
  readonly end: number;
  readonly retained: Set<string>;
  bytes: number;
}

const BUCKETS_PER_GRACE = 30;
const KEYS_PER_BATCH = knob('retentionKeysPerBatch', 1_000, 1);
const BATCH_TICKS = 20;
/** A request is repeated in each retry interval, and lapses after this many. */
const REQUEST_INTERVALS = 3;
const REPORT_TICKS = 600_000;

export class Retention {
  private readonly buckets = new Map<number, Bucket>();
  private readonly bucketOfKey = new HashTrie<Bucket>();
  private requested = { until: -Infinity, lapsesAt: 0 };
  private reportedAt = -Infinity;
  private timer: TimerId | undefined;

  constructor(
    private readonly host: Host,
    private readonly options: TombstoneGraceOptions & { readonly offerRetryTicks: number },
    private readonly replica: Replica,
    private readonly clock: StoreClock,
    private readonly listener: RetentionListener,
  ) {}

  /** The timestamp up to which tombstones may be purged. */
  get horizon(): number {
    const { options, requested } = this;
    const now = this.clock.now();
    const until = this.host.monotonicNow() < requested.lapsesAt ? requested.until : -Infinity;
    return Math.min(
      now - (options.graceTicks ?? Infinity),
      Math.max(now - retentionOf(options), until),
    );
  }

  onGraceEnded(key: string): void {
    const { options, replica } = this;
    // A table reports only the tombstones up to the horizon.
    if (replica.table !== undefined || retentionOf(options) === options.graceTicks) {
      this.listener.release(key);
      return;
    }
    const { timestamp } = replica.get(key)!.version;
    const width = Math.ceil(options.graceTicks! / BUCKETS_PER_GRACE);
    const end = width * Math.ceil(timestamp / width);
    const bucket = this.buckets.getOrInsertComputed(end, () => ({
      end,
      retained: new Set(),
      bytes: 0,
    }));
    bucket.bytes += bytesOf(key);
    this.bucketOfKey.set(key, bucket);
    if (timestamp <= this.horizon) this.listener.release(key);
    else bucket.retained.add(key);
    this.timer ??= this.host.setTimer(0, this.reviewDue);
  }

  onChanged(key: string): void {
    const bucket = this.buckets.size === 0 ? undefined : this.bucketOfKey.get(key);
    if (bucket === undefined) return;
    this.bucketOfKey.delete(key);
    bucket.retained.delete(key);
    bucket.bytes -= bytesOf(key);
    if (bucket.bytes === 0) this.buckets.delete(bucket.end);
  }

  onRequest(from: Address, until: number): void {
    const { host, options, requested } = this;
    const now = host.monotonicNow();
    if (now < requested.lapsesAt && until < requested.until) return;
    this.requested = { until, lapsesAt: now + REQUEST_INTERVALS * options.offerRetryTicks };
    this.replica.onHorizonMoved();
    const ticks = this.clock.now() - this.horizon;
    if (ticks >= retentionOf(options) || now - this.reportedAt < REPORT_TICKS) return;
    this.reportedAt = now;
    recordEvent(host, { kind: 'retentionShortened', member: from, ticks });
  }

  isRetained(key: string): boolean {
    return this.bucketOfKey.get(key)?.retained.has(key) === true;
  }

  audit(audit: Audit): void {
    if (this.buckets.size > 0) audit.requireTimer(this.timer, 'deadlinesAreScheduled');
  }

  private readonly reviewDue = new Timer('retention', () => {
    const buckets = this.clock.isTrusted()
      ? [...this.buckets.values()].sort((a, b) => a.end - b.end)
      : [];
    let excess = buckets.reduce((sum, { bytes }) => sum + bytes, -this.replica.memory.spareBytes);
    if (buckets.length > 0 && excess > 0) {
      const { end } = buckets.find(({ bytes }) => (excess -= bytes) <= 0)!;
      this.onRequest(this.host.self, end);
      this.listener.request(end);
    }
    const pause = this.releaseBatch(buckets) ? BATCH_TICKS : this.options.offerRetryTicks;
    this.timer = this.buckets.size > 0 ? this.host.setTimer(pause, this.reviewDue) : undefined;
  });

  /** Returns whether more tombstones are due. */
  private releaseBatch(buckets: readonly Bucket[]): boolean {
    const { horizon } = this;
    let left = KEYS_PER_BATCH.on(this.host);
    for (const { retained } of buckets.filter(({ end }) => end <= horizon))
      for (const key of retained) {
        if (left-- === 0) return true;
        retained.delete(key);
        this.listener.release(key);
      }
    return false;
  }
}

function bytesOf(key: string): number {
  return recordBytes(key, { value: '' });
}
