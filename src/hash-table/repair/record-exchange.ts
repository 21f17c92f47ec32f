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
import { keyField, versionField } from '../data/record';
import type { Replica } from '../replica/replica';
import {
  type KeyVersion,
  LIST_HEADER_BYTES,
  LIST_MAX,
  type StabilizationMessage,
} from '../messages/store-messages';
import { Backlog, SLOW_PERIODS_MAX } from './backlog';
import { CopySender, type Withholder } from './copy-sender';
import { type Copy, SendWindow } from './send-window';
import { Throttle } from './throttle';

export interface ExchangeOptions {
  /** Ticks after which a requested record that has not arrived may be requested again. */
  readonly offerRetryTicks: number;
  /**
   * The most bytes of records that a node sends per 1,000 ticks for streams, rebuilds, repair and
   * hints, to all peers together. By default, there is no limit.
   */
  readonly streamThroughput?: number;
}

const LIST_ENTRIES = knob('repairEntriesPerMessage', LIST_MAX, 1);

/** With a table, the maximum number of requested records that have not arrived yet. */
const REQUESTED_MAX = knob('repairRequestedRecords', 10_000, 2);

/**
 * A copy that did not fit stops the requests for new keys for this many times `offerRetry`. The pause
 * must end, because the record may since have shrunk, been purged or moved to another node.
 */
const FULL_PERIODS = 100;

/** Up to this many outstanding requests can be repeated to another peer without a probe. */
const FEW_REQUESTS = knob('repairFewRequests', 128, 0);
/** The number of retry periods for which a busy node remembers a request. */
const BUSY_PERIODS = 30;

interface Request {
  readonly from: Address;
  /** On the monotonic clock. */
  readonly at: number;
}

export class RecordExchange {
  readonly backlog: Backlog;
  readonly throttle: Throttle;
  /** Set by per-key consensus, before any peer has requested a record. */
  withholds: Withholder = () => false;
  private readonly senders = new Map<Address, CopySender>();
  /**
   * The records that have been requested and not yet stored, by key. `mayRepeat` says when a key
   * can be requested again.
   */
  private readonly requests = new Map<string, Request>();
  /** When each peer last delivered a record that was requested from it. */
  private readonly deliveredAt = new Map<Address, number>();

  constructor(
    private readonly host: Host,
    private readonly options: ExchangeOptions,
    private readonly replica: Replica,
    private readonly isAtomic: () => boolean = () => false,
    /** See `Repairs.isSettled`. */
    private readonly isSettled: (key: string) => boolean = () => true,
  ) {
    this.backlog = new Backlog(host, options.offerRetryTicks, replica);
    this.throttle = new Throttle(host, options.streamThroughput);
    this.backlog.onDrained((peer) => this.senders.get(peer)?.onDrained());
  }

  /** Whether the records that this node has requested may be overdue only because it is slow. */
  get isBusy(): boolean {
    return this.backlog.isBehind || this.requests.size > FEW_REQUESTS.on(this.host);
  }

  /** Whether memory is too full to request the records of new keys. */
  get isMemoryExhausted(): boolean {
    return this.replica.wouldRejectCopy(FULL_PERIODS * this.options.offerRetryTicks);
  }

  /** Whether there is room for enough requests to be worth a pass over the keys that were left out. */
  get hasSpareRequests(): boolean {
    return this.requests.size <= REQUESTED_MAX.on(this.host) / 2;
  }

  senderTo(peer: Address): CopySender {
    return this.senders.getOrInsertComputed(peer, () => this.makeSender(peer));
  }

  /**
   * Drops the requests that peers made under an earlier ring. This node may no longer be a replica
   * of their keys, and so may miss a purge.
   */
  onNewRing(): void {
    for (const sender of this.senders.values()) sender.dropRequests();
  }

  sendOffer(to: Address, entries: readonly KeyVersion[]): void {
    for (const part of this.splitIntoMessages(entries, bytesOfEntry)) {
      this.send(to, { kind: 'offer', entries: part });
    }
  }

  sendHeld(to: Address, entries: readonly KeyVersion[], mayDrop?: true): void {
    // An optional field can be left out only if the later ones are too.
    const mayHavePromised = mayDrop ? this.isAtomic() : this.isAtomic() || undefined;
    const flags = [mayHavePromised, mayDrop].filter((flag) => flag !== undefined);
    const headerBytes = LIST_HEADER_BYTES + flags.length;
    for (const part of this.splitIntoMessages(entries, bytesOfEntry, headerBytes)) {
      this.send(to, { kind: 'held', entries: part, mayHavePromised, mayDrop });
    }
  }

  /**
   * Requests the records of these keys from a peer, skipping those that already have a request in
   * flight. Returns false if the limit on requests may have left some keys out.
   */
  sendWant(to: Address, keys: readonly string[]): boolean {
    // When memory is full, request only keys that are already stored here. New keys would be
    // rejected, but a newer version of a stored key may be a tombstone that frees memory.
    const isExhausted = this.isMemoryExhausted;
    const mayFit = (key: string) => !isExhausted || this.replica.get(key) !== undefined;
    if (keys.length > 0 && !this.canRequest()) this.pruneTimedOut();
    const wanted = keys.filter(
      (key) => this.canRequest() && mayFit(key) && this.markRequested(key, to),
    );
    const isGuarded = this.isAtomic();
    const generation = isGuarded ? this.replica.purged.generation : undefined;
    const headerBytes = LIST_HEADER_BYTES + (isGuarded ? counter.size(0) : 0);
    for (const part of this.splitIntoMessages(wanted, bytesOfKey, headerBytes))
      this.send(to, { kind: 'want', keys: part, generation });
    return this.canRequest();
  }

  /**
   * Whether a copy could bring back a purged key, like a hint or a delayed message. An old value is
   * safe only if this node asked for it and remembers all purges since: before any earlier purge,
   * the sender had replaced the value with the tombstone.
   */
  mayResurrect({ key, record, generation }: Copy): boolean {
    const { replica } = this;
    if (!this.isAtomic() || record.deleted) return false;
    const mayBeBelowMark = replica.peek(key)?.deleted !== false && !this.isSettled(key);
    if (!mayBeBelowMark && !replica.mayHavePurged(key, record.version)) return false;
    return generation === undefined || !replica.purged.reachesBackTo(generation);
  }

  /** Ends the request for a record that has arrived. Returns whether there was one. */
  onCopy(key: string, from: Address): boolean {
    const asked = this.requests.get(key);
    if (asked !== undefined) this.backlog.onDelivered(asked.at);
    if (asked?.from === from) this.deliveredAt.set(from, this.host.monotonicNow());
    return this.requests.delete(key);
  }

  /** Removes timed-out requests, so that records that never arrive do not leak memory. */
  pruneTimedOut(): void {
    const mayKeep = this.isBusy && this.canRequest();
    const oldest = this.host.monotonicNow() - BUSY_PERIODS * this.options.offerRetryTicks;
    for (const [key, request] of this.requests) {
      const isKept = (mayKeep && request.at > oldest) || this.isUnderway(request);
      if (this.hasTimedOut(request.at) && !isKept) this.requests.delete(key);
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
      if (
        parts.length === 0 ||
        bytes > room ||
        parts.at(-1)!.length === LIST_ENTRIES.on(this.host)
      ) {
        parts.push([]);
        room = this.host.maxMessageBytes - headerBytes;
      }
      parts.at(-1)!.push(item);
      room -= bytes;
    }
    return parts;
  }

  private makeSender(peer: Address): CopySender {
    // Records then arrive well before they would be requested again.
    const targetTicks = this.options.offerRetryTicks / 2;
    const window = new SendWindow(this.host, peer, targetTicks, this.backlog, this.throttle);
    return new CopySender(window, this.replica, this.withholds, this.throttle);
  }

  private canRequest(): boolean {
    return this.replica.table === undefined || this.requests.size < REQUESTED_MAX.on(this.host);
  }

  /** Marks the key as requested. Returns false if a request for it is already in flight. */
  private markRequested(key: string, from: Address): boolean {
    const asked = this.requests.get(key);
    if (asked !== undefined && !this.mayRepeat(asked, from)) return false;
    this.requests.set(key, { from, at: this.host.monotonicNow() });
    return true;
  }

  /** Whether a record is probably waiting for a throttle or a slow link, at a peer that is delivering. */
  private isUnderway({ from, at }: Request): boolean {
    const { backlog, options } = this;
    if (options.streamThroughput === undefined && !backlog.isSlow) return false;
    const silence = this.host.monotonicNow() - Math.max(at, this.deliveredAt.get(from) ?? at);
    return silence < SLOW_PERIODS_MAX * options.offerRetryTicks;
  }

  private mayRepeat(request: Request, peer: Address): boolean {
    const { from, at } = request;
    const hasDrained = this.backlog.hasDrained(peer, at);
    // A peer ignores a request for a record that it has in flight, but another peer cannot know.
    if (peer === from) return hasDrained || this.hasTimedOut(at);
    if (!this.hasTimedOut(at) || this.isUnderway(request)) return false;
    if (hasDrained || this.requests.size <= FEW_REQUESTS.on(this.host)) return true;
    // The record may be in this node's own queue, which a probe of any peer passes through.
    this.backlog.probe(peer, at);
    return false;
  }

  private hasTimedOut(asked: number): boolean {
    const isOverdue = this.host.monotonicNow() - asked >= this.options.offerRetryTicks;
    return isOverdue && !this.backlog.isBehind;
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
