/**
 * Tracks which replicas may lack which local keys, and advertises those keys and their versions in
 * `offer` messages until they are acknowledged. There may be millions of keys, so they are sent in
 * batches, with a limit on the number outstanding. Nodes that are down, or have yet to
 * work through earlier offers, are skipped.
 */

import type { Audit } from '../../host/base/audit';
import type { Address } from '../../host/base/address';
import { HashTrie } from '../../host/base/hash-trie';
import type { Host, TimerId } from '../../host/host';
import { Timer } from '../../host/timer';
import { knob } from '../../host/knob';
import { SMALL_RETRY_BYTES } from './backlog';
import { bytesOfEntries } from './key-lists';
import type { RecordExchange } from './record-exchange';
import type { Replica } from '../replica/replica';
import type { KeyVersion } from '../messages/store-messages';

/** The number of keys advertised per batch: a few milliseconds of work. */
const KEYS_PER_BATCH = knob('offersKeysPerBatch', 1_000, 1);
/**
 * If more advertised keys than this are unacknowledged, the next batch waits for acknowledgments or
 * the retry timer.
 */
const UNANSWERED_MAX = knob('offersUnansweredKeys', 4_000, 1);

/** Once small retries add up to this many times `SMALL_RETRY_BYTES`, all further ones need a probe. */
const UNPROBED_RETRIES = 2;
/** On a slow link, offers that took a time to drain are followed by a rest this many times as long. */
const REST_FACTOR = 3;

export class Offers {
  /**
   * For each key being re-replicated, the replicas that have not yet confirmed that they store this
   * node's version.
   */
  private readonly unacknowledged = new HashTrie<readonly Address[]>();
  /**
   * Iterates over the keys that have yet to be advertised to other replicas; undefined when no
   * iteration is in progress.
   */
  private offering: Iterator<string, void> | undefined;
  private unanswered = 0;
  /** The size of the offers to each peer since the last retry, and the time of the latest. */
  private readonly offered = new Map<Address, { bytes: number; at: number }>();
  /** The peers that get no offers until a probe has passed those sent up to the given time. */
  private readonly paused = new Map<Address, number>();
  /** The size of the small offers that have needed a retry since all keys were last confirmed. */
  private unprobedBytes = 0;
  /** The peers that get no offers until the given time, or until the link is no longer slow. */
  private readonly resting = new Map<Address, number>();
  private retry: TimerId | undefined;
  private next: TimerId | undefined;

  /**
   * @param retryTicks the delay before unacknowledged keys are advertised again
   * @param isUp whether the failure detector considers a node up
   */
  constructor(
    private readonly host: Host,
    private readonly retryTicks: number,
    private readonly replica: Replica,
    private readonly exchange: RecordExchange,
    private readonly isUp: (node: Address) => boolean,
  ) {
    exchange.backlog.onDrained(this.onDrained.bind(this));
  }

  /**
   * Returns the replicas that have not yet confirmed that they store a key, or undefined if the key
   * is not being re-replicated.
   */
  awaitedOwners(key: string): readonly Address[] | undefined {
    return this.unacknowledged.get(key);
  }

  get size(): number {
    return this.unacknowledged.size;
  }

  /** Whether a replica that is up has yet to confirm a key. */
  get isAwaitingLiveOwner(): boolean {
    for (const [, owners] of this.unacknowledged) if (owners.some(this.isUp)) return true;
    return false;
  }

  keys(): string[] {
    return [...this.unacknowledged.keys()];
  }

  /** Replaces the list of owners that may lack a key. */
  set(key: string, owners: readonly Address[]): void {
    if (this.size === 0) {
      this.unprobedBytes = 0;
      this.resting.clear();
    }
    this.unacknowledged.set(key, owners);
  }

  untrack(key: string): void {
    this.unacknowledged.delete(key);
  }

  /** Starts advertising all tracked keys, in batches, to the replicas that may lack them. */
  offerAll(): void {
    this.offering = this.unacknowledged.keys();
    this.offerNextBatch();
  }

  /**
   * Advertises keys and their versions to the replicas that may lack them, and schedules a retry.
   */
  offer(keys: readonly string[]): void {
    const offers = new Map<Address, KeyVersion[]>();
    for (const key of keys) {
      const stored = this.replica.peek(key);
      if (stored === undefined) continue;
      for (const owner of this.unacknowledged.get(key) ?? []) {
        if (!this.isUp(owner)) continue;
        offers.getOrInsertComputed(owner, () => []).push({ key, version: stored.version });
      }
    }
    for (const [owner, entries] of offers) {
      this.unanswered += entries.length;
      if (this.paused.has(owner) || this.resting.has(owner)) continue;
      this.exchange.sendOffer(owner, entries);
      const bytes = (this.offered.get(owner)?.bytes ?? 0) + bytesOfEntries(entries);
      this.offered.set(owner, { bytes, at: this.host.monotonicNow() });
    }
    if (offers.size > 0) this.retryLater();
  }

  /** Called when a peer acknowledges `count` keys, which may allow the next batch to be sent. */
  onAnswered(count: number): void {
    this.unanswered = Math.max(0, this.unanswered - count);
    this.scheduleNextBatch();
  }

  /**
   * Advertises the tracked keys with the next retry, such as those that a node was not offered
   * while it was down.
   */
  offerLater(): void {
    if (this.unacknowledged.size > 0) this.retryLater();
  }

  private readonly retryDue = new Timer('offer', () => {
    this.retry = undefined;
    this.pauseBusyPeers();
    this.resume();
  });

  /** Timer that advertises the next batch of keys to the replicas that may lack them. */
  private readonly batchDue = new Timer('offerOn', () => {
    this.next = undefined;
    this.offerNextBatch();
  });

  audit(audit: Audit): void {
    if (this.isAwaitingLiveOwner) audit.requireTimer(this.retry ?? this.next, 'offersAreResent');
  }

  inspect(): unknown {
    return Array.from(this.unacknowledged, ([key, owners]) => ({ key, owners }));
  }

  private pauseBusyPeers(): void {
    const { backlog } = this.exchange;
    const smallBytes = SMALL_RETRY_BYTES.on(this.host);
    const mustProbe = backlog.isSlow || this.unprobedBytes > UNPROBED_RETRIES * smallBytes;
    for (const [peer, { bytes, at }] of this.offered) {
      if (mustProbe || bytes > smallBytes || this.exchange.senderTo(peer).isThrottled)
        this.paused.set(peer, at);
      else this.unprobedBytes += bytes;
    }
    for (const [peer, until] of this.resting)
      if (!backlog.isSlow || until <= this.host.monotonicNow()) this.resting.delete(peer);
    this.offered.clear();
    for (const [peer, at] of this.paused) {
      if (this.size === 0 || !this.isUp(peer)) this.paused.delete(peer);
      else backlog.probe(peer, at);
    }
  }

  private onDrained(peer: Address): void {
    const at = this.paused.get(peer);
    if (at === undefined || !this.exchange.backlog.hasDrained(peer, at)) return;
    // The peer acknowledges the keys whose records have yet to be sent when it has stored them.
    if (this.exchange.senderTo(peer).hasQueue) return;
    this.paused.delete(peer);
    const now = this.host.monotonicNow();
    if (this.exchange.backlog.isSlow) this.resting.set(peer, now + REST_FACTOR * (now - at));
    else this.resume();
  }

  private resume(): void {
    this.unanswered = 0;
    // The rest of a pass may offer nothing, although its earlier keys need a retry.
    if (this.offering !== undefined) this.retryLater();
    this.offering ??= this.unacknowledged.keys();
    this.offerNextBatch();
  }

  private offerNextBatch(): void {
    const keys: string[] = [];
    while (this.offering !== undefined && keys.length < KEYS_PER_BATCH.on(this.host)) {
      const next = this.offering.next();
      if (next.done === true) this.offering = undefined;
      else keys.push(next.value);
    }
    this.offer(keys);
    this.scheduleNextBatch();
  }

  private scheduleNextBatch(): void {
    if (this.offering === undefined || this.unanswered > UNANSWERED_MAX.on(this.host)) return;
    this.next ??= this.host.setTimer(0, this.batchDue);
  }

  private retryLater(): void {
    this.retry ??= this.host.setTimer(this.retryTicks, this.retryDue);
  }
}
