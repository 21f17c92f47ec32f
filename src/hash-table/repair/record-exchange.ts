/**
 * Sends the messages that all repair mechanisms share: `offer` advertises versions, `want` requests
 * records, `copy` transfers a record, and `held` acknowledges it. Splits lists to fit the message
 * size, and requests each key from only one peer at a time.
 */

import type { Address } from '../../host/base/address';
import { counter } from '../../host/base/fields';
import type { Host } from '../../host/host';
import { utf8Length } from '../../host/base/utf8';
import { knob } from '../../host/knob';
import { keyField, valuesLength, versionField } from '../data/record';
import type { Replica } from '../replica/replica';
import {
  type KeyVersion,
  LIST_HEADER_BYTES,
  LIST_MAX,
  type StabilizationMessage,
} from '../messages/store-messages';

export type Copy = Extract<StabilizationMessage, { kind: 'copy' }>;

export interface ExchangeOptions {
  /** Ticks after which a requested record that has not arrived may be requested again. */
  readonly offerRetryTicks: number;
}

/**
 * The maximum number of bytes of records to send to a peer at once. It bounds the memory used by
 * the send buffer.
 */
export const BURST_BYTES = knob('repair.burstBytes', 48 * 1024 * 1024, 64);

/** With a table, the maximum number of requested records that have not arrived yet. */
const REQUESTED_MAX = knob('repair.requestedRecords', 10_000, 2);

export class RecordExchange {
  /**
   * The monotonic time at which each key's record was requested from a peer. The key is not
   * requested again until `offerRetryTicks` have passed.
   */
  private readonly requestedAt = new Map<string, number>();

  constructor(
    private readonly host: Host,
    private readonly options: ExchangeOptions,
    private readonly replica: Replica,
    private readonly isAtomic: () => boolean = () => false,
    private readonly lacksPurgeGuard: (node: Address) => boolean = () => false,
    /** See `Repairs.isSettled`. */
    private readonly isSettled: (key: string) => boolean = () => true,
  ) {}

  sendOffer(to: Address, entries: readonly KeyVersion[]): void {
    for (const part of this.splitIntoMessages(entries, bytesOfEntry)) {
      this.send(to, { kind: 'offer', entries: part });
    }
  }

  sendHeld(to: Address, entries: readonly KeyVersion[]): void {
    const mayHavePromised = this.isAtomic() || undefined;
    const headerBytes = LIST_HEADER_BYTES + (mayHavePromised ? 1 : 0);
    for (const part of this.splitIntoMessages(entries, bytesOfEntry, headerBytes)) {
      this.send(to, { kind: 'held', entries: part, mayHavePromised });
    }
  }

  /**
   * Requests the records of these keys from a peer, skipping those that already have a request in
   * flight.
   */
  sendWant(to: Address, keys: readonly string[]): void {
    // When memory is full, request only keys that are already stored here. New keys would be
    // rejected, but a newer version of a stored key may be a tombstone that frees memory.
    const { isExhausted } = this.replica.memory;
    const mayFit = (key: string) => !isExhausted || this.replica.get(key) !== undefined;
    if (keys.length > 0 && !this.canRequest()) this.pruneTimedOut();
    const wanted = keys.filter(
      (key) => this.canRequest() && mayFit(key) && this.markRequested(key),
    );
    const isGuarded = this.isAtomic() && !this.lacksPurgeGuard(to);
    const generation = isGuarded ? this.replica.purged.generation : undefined;
    const headerBytes = LIST_HEADER_BYTES + (isGuarded ? counter.size(0) : 0);
    for (const part of this.splitIntoMessages(wanted, bytesOfKey, headerBytes))
      this.send(to, { kind: 'want', keys: part, generation });
  }

  /**
   * Sends the records that a peer has requested, up to `BURST_BYTES`. The peer requests the rest
   * again later.
   */
  sendCopies(to: Address, keys: readonly string[], generation?: number): void {
    let bytes = 0;
    for (const key of keys) {
      const record = this.replica.get(key);
      if (record === undefined) continue;
      this.send(to, { kind: 'copy', key, record, generation });
      bytes += valuesLength(record);
      if (bytes >= BURST_BYTES.on(this.host)) return;
    }
  }

  /**
   * Whether a copy could bring back a purged key, like a hint or a delayed message. An old value is
   * safe only if this node asked for it and remembers all purges since: before any earlier purge,
   * the sender had replaced the value with the tombstone.
   */
  mayResurrect(from: Address, { key, record, generation }: Copy): boolean {
    const { replica } = this;
    if (!this.isAtomic() || record.deleted) return false;
    const mayBeBelowMark = replica.peek(key)?.deleted !== false && !this.isSettled(key);
    if (!mayBeBelowMark && !replica.mayHavePurged(key, record.version)) return false;
    if (generation !== undefined) return !replica.purged.reachesBackTo(generation);
    return !(this.lacksPurgeGuard(from) && this.requestedAt.has(key));
  }

  onCopy(key: string): void {
    this.requestedAt.delete(key);
  }

  /** Removes timed-out requests, so that records that never arrive do not leak memory. */
  pruneTimedOut(): void {
    for (const [key, asked] of this.requestedAt) {
      if (this.hasTimedOut(asked)) this.requestedAt.delete(key);
    }
  }

  /**
   * Splits a list into consecutive batches that each fit in a message.
   * @param headerBytes the size of a message before its first item
   */
  splitIntoMessages<T>(
    items: readonly T[],
    bytesOf: (item: T) => number,
    headerBytes = LIST_HEADER_BYTES,
  ): T[][] {
    const parts: T[][] = [];
    let room = 0;
    for (const item of items) {
      const bytes = bytesOf(item);
      if (parts.length === 0 || bytes > room || parts.at(-1)!.length === LIST_MAX) {
        parts.push([]);
        room = this.host.maxMessageBytes - headerBytes;
      }
      parts.at(-1)!.push(item);
      room -= bytes;
    }
    return parts;
  }

  private canRequest(): boolean {
    return this.replica.table === undefined || this.requestedAt.size < REQUESTED_MAX.on(this.host);
  }

  /** Marks the key as requested. Returns false if a request for it is already in flight. */
  private markRequested(key: string): boolean {
    const asked = this.requestedAt.get(key);
    if (asked !== undefined && !this.hasTimedOut(asked)) return false;
    this.requestedAt.set(key, this.host.monotonicNow());
    return true;
  }

  private hasTimedOut(asked: number): boolean {
    return this.host.monotonicNow() - asked >= this.options.offerRetryTicks;
  }

  private send(to: Address, message: StabilizationMessage): void {
    this.host.send(to, message);
  }
}

/** The encoded size of a key and its version. */
export function bytesOfEntry({ key, version }: KeyVersion): number {
  return keyField.size(key) + versionField.size(version);
}

function bytesOfKey(key: string): number {
  return 2 + utf8Length(key);
}
