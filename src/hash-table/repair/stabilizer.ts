/**
 * Stabilization re-replicates keys after a ring change. Each node that stores a key advertises its
 * version to the replicas not known to have it, sends the record to those that request it, and
 * retries until all have acknowledged. Only then does a node that no longer owns the key drop it.
 * Retries resend only the versions, and duplicates are harmless because records are merged.
 *
 * A node that rejoins is offered every key that it owns. With `ring.policy: operator` and Merkle
 * anti-entropy, those offers are skipped, because anti-entropy repairs the node more cheaply.
 */

import type { Audit } from '../../host/base/audit';
import type { Address } from '../../host/base/address';
import type { Host, TimerId } from '../../host/host';
import { Timer } from '../../host/timer';
import { knob } from '../../host/knob';
import { type TokenRange, subtractRange, mergeRanges } from '../ring/placement/token-range';
import { NO_RING, type Owner, type RingVersion } from '../ring/ring-version';
import type { ExchangeOptions } from './record-exchange';
import type { KeyListDependencies } from './key-lists';
import { Leftovers } from './leftovers';
import type { Offers } from './offers';
import { covers } from '../data/record';
import type { ReplicaIdentity, KeyVersion } from '../messages/store-messages';

/** Settings for re-replicating keys after a ring change. */
export interface StabilizerOptions extends ExchangeOptions {
  /** The replication factor, N. */
  readonly replicas: number;
  /**
   * Ticks after which a key is advertised again to a replica that has not acknowledged it. Should
   * exceed the time needed to request, transfer and acknowledge a record.
   */
  readonly offerRetryTicks: number;
  /**
   * Whether keys move when the ring changes; true by default. False is unsafe, and meant for
   * demonstrations.
   */
  readonly rebalance?: boolean;
}

export interface StabilizerDependencies extends KeyListDependencies {
  readonly offers: Offers;
}

/** Properties of the cluster's configuration that make some re-replication unnecessary. */
export interface StabilizerRules {
  /**
   * Whether a restarted owner keeps its data and catches up through anti-entropy, so that its keys
   * need not be re-replicated to it.
   */
  readonly syncsOnReturn: boolean;
  /**
   * Whether new replicas stream a token range before its old replicas give it up. If so, the old
   * replicas can drop their keys without re-replicating them.
   */
  readonly isStreamed: boolean;
}

/** The number of keys checked for re-replication per batch: a few milliseconds of work. */
const KEYS_PER_BATCH = knob('stabilizerKeysPerBatch', 1_000, 1);
/**
 * With a table, no further keys are checked while this many are being re-replicated or removed.
 */
const WINDOW_KEYS = knob('stabilizerWindowKeys', 4_000, 1);
/** The interval at which a full window is checked for free capacity. */
const WINDOW_TICKS = 20;

export class Stabilizer {
  readonly leftovers: Leftovers;
  private ring = NO_RING;
  /**
   * Token ranges whose owners changed and whose keys have not yet been checked for re-replication;
   * sorted and disjoint.
   */
  private changed: readonly TokenRange[] = [];
  /**
   * The earlier ring versions that keys are compared against to find their new replicas. There are
   * several if the ring changed again before all keys were checked.
   */
  private before: readonly RingVersion[] = [];
  private next: TimerId | undefined;
  /**
   * Keys that all of their replicas have confirmed. `dropAcknowledged` removes them from this node
   * unless it is a replica too.
   */
  private readonly acknowledged = new Set<string>();

  constructor(
    private readonly host: Host,
    private readonly options: StabilizerOptions,
    private readonly state: StabilizerDependencies,
    private readonly rules: StabilizerRules,
  ) {
    this.leftovers = new Leftovers(host, options.replicas, state);
  }

  /** Whether keys remain to be checked after a ring change. */
  get isReviewing(): boolean {
    return this.changed.length > 0;
  }

  /**
   * Handles a ring change. Re-replicates the keys whose replicas changed, and the keys whose
   * earlier re-replication has not been acknowledged.
   */
  onRing(ring: RingVersion): void {
    const before = this.ring;
    this.ring = ring;
    this.state.exchange.pruneTimedOut();
    // Do nothing during recovery, because `onRecovered` checks all keys afterward.
    if (this.options.rebalance === false || this.state.replica.recovering) return;
    if (this.rules.isStreamed && before !== NO_RING && before.name !== ring.name) {
      this.leftovers.dropAll(ring);
    }
    this.review(before);
  }

  /** Checks all recovered keys for re-replication, since any owner may lack them. */
  onRecovered(): void {
    // If there is no ring yet, the first call of `onRing` checks the keys instead.
    if (this.ring !== NO_RING) this.review(NO_RING);
  }

  /**
   * Forwards a newly written key to the replicas that the coordinator did not contact, which
   * happens if the coordinator's ring is outdated. If this node is not a replica of the key,
   * forwards it to all replicas.
   */
  onWritten(key: string, asked: readonly ReplicaIdentity[]): void {
    const owners = this.owners(key);
    const isOwned = this.isOwnedHere(key, owners);
    // Fast path: the coordinator used the identical preference list, so it contacted every replica.
    if (isOwned && asked === owners) return;
    const isAsked = (owner: Owner) => asked.some((one) => sameOwner(one, owner));
    const known = isOwned ? owners.filter(isAsked) : [];
    if (known.length === owners.length) return;
    this.reviewKey(key, known);
    this.dropAcknowledged();
    this.state.offers.offer([key]);
  }

  /**
   * Retries dropping keys that this node no longer owns. Called whenever a write completes, because
   * a key cannot be dropped while a write to it is in flight.
   */
  onWriteEnded(): void {
    this.dropAcknowledged();
  }

  onOffer(from: Address, entries: readonly KeyVersion[]): void {
    const { replica, exchange } = this.state;
    if (replica.recovering) return;
    const held: KeyVersion[] = [];
    const wanted: string[] = [];
    for (const { key, version } of entries) {
      const stored = replica.get(key);
      if (stored === undefined || !covers(stored.version, version)) wanted.push(key);
      else if (!this.isHandingOff(key)) held.push({ key, version: stored.version });
    }
    this.confirm(from, held);
    exchange.sendWant(from, wanted);
  }

  /**
   * A peer may drop a key only once this node's ring agrees that the peer is no replica. Otherwise
   * this node would not notice if the peer became a replica again, and would offer it nothing.
   */
  private confirm(peer: Address, entries: readonly KeyVersion[]): void {
    const { exchange } = this.state;
    const kept: KeyVersion[] = [];
    const droppable: KeyVersion[] = [];
    for (const entry of entries) {
      const mayDrop = !this.rules.isStreamed && !this.isReplica(peer, entry.key);
      (mayDrop ? droppable : kept).push(entry);
    }
    exchange.sendHeld(peer, kept);
    exchange.sendHeld(peer, droppable, true);
  }

  /**
   * A node must not confirm a key that it is about to drop. Two nodes with different rings could
   * otherwise each drop the key, on the word of the other.
   */
  private isHandingOff(key: string): boolean {
    return this.state.offers.awaitedOwners(key) !== undefined && !this.isOwnedHere(key);
  }

  /** Called when a record from another node has been stored. Acknowledges it to the sender. */
  onCopyStored(key: string, from: Address): void {
    const { replica, exchange } = this.state;
    const wasRequested = exchange.onCopy(key, from);
    const stored = replica.get(key);
    if (stored !== undefined) this.confirm(from, [{ key, version: stored.version }]);
    if (!this.isOwnedHere(key)) this.onWritten(key, []);
    else if (wasRequested && stored !== undefined) this.confirmWithOtherReplicas(key, from);
  }

  /**
   * Advertises a received key to its other replicas. The sender may stop before it has reached
   * them, and this node would then take them for old replicas, which are offered nothing.
   */
  private confirmWithOtherReplicas(key: string, sender: Address): void {
    if (this.rules.syncsOnReturn || this.options.rebalance === false) return;
    const owners = this.owners(key);
    // A pending replica is streaming, and its source owes the other replicas nothing.
    if (!owners.some(({ address }) => address === this.host.self)) return;
    const known = owners.filter(({ address }) => address === sender);
    this.reviewKey(key, known);
    this.state.offers.offerLater();
  }

  /** Hands a newly stored record over to its owners, unless this node is one of them. */
  handOffIfUnowned(key: string): void {
    if (!this.isOwnedHere(key)) this.onWritten(key, []);
  }

  onHeld(from: Address, entries: readonly KeyVersion[], mayDrop = false): void {
    const { replica, exchange, offers } = this.state;
    const wanted: string[] = [];
    for (const { key, version } of entries) {
      const stored = replica.get(key);
      if (stored === undefined) continue;
      // If the peer has a newer version, request it, and keep the key pending until that record
      // arrives.
      if (!covers(stored.version, version) && this.isOwnedHere(key)) wanted.push(key);
      else if (covers(version, stored.version)) {
        if (mayDrop || this.rules.isStreamed || !this.isHandingOff(key))
          this.onAcknowledged(key, from);
      }
    }
    exchange.sendWant(from, wanted);
    this.dropAcknowledged();
    offers.onAnswered(entries.length);
  }

  /** Stops tracking a key that is fully replicated or no longer stored here. */
  untrack(key: string): void {
    this.state.offers.untrack(key);
    this.acknowledged.delete(key);
  }

  audit(audit: Audit, keys: readonly string[]): void {
    const { offers } = this.state;
    if (this.changed.length > 0) {
      audit.requireTimer(this.next, 'unownedKeysAreHandedOff');
      return;
    }
    offers.audit(audit);
    if (this.options.rebalance === false || this.ring.mayHoldLastCopies(this.host.self)) return;
    const { isWriting } = this.state.replica;
    for (const key of keys) {
      if (this.isOwnedHere(key)) continue;
      const awaited = offers.awaitedOwners(key);
      const isLeaving = awaited !== undefined && (awaited.length > 0 || isWriting);
      audit.require(isLeaving, 'unownedKeysAreHandedOff', { key });
    }
  }

  /** Timer that checks the next batch of keys for re-replication. */
  private readonly reviewDue = new Timer('review', () => {
    this.next = undefined;
    this.reviewNextBatch();
  });

  /**
   * Schedules re-replication of the keys whose owners differ from those in the ring version
   * `before`.
   */
  private review(before: RingVersion): void {
    const points = this.changedRanges(before).map((range) => this.state.index.toTokenRange(range));
    this.before = this.changed.length === 0 ? [before] : [...this.before, before];
    this.changed = mergeRanges([...this.changed, ...points]);
    if (this.state.replica.table !== undefined) this.reviewWindow();
    this.reviewNextBatch();
  }

  /** Returns the token ranges whose keys may need to be re-replicated to new owners. */
  private changedRanges(before: RingVersion): readonly TokenRange[] {
    const { ring, options } = this;
    // If the token assignment is unchanged, a node has merely restarted. Nothing needs
    // re-replication, because anti-entropy repairs that node.
    if (this.rules.syncsOnReturn && ring.checksum === before.checksum) return [];
    const ranges = ring.changedRanges(before, options.replicas);
    if (!this.rules.syncsOnReturn) return ranges;
    // On the first ring after a restart, skip the ranges that this node owns, because anti-entropy
    // repairs them.
    return before === NO_RING ? this.ownedRanges().reduce(subtractRange, ranges) : ranges;
  }

  /** The ranges of ring positions for which this node is a current or pending replica. */
  private ownedRanges(): TokenRange[] {
    const { current, next = current } = this.ring;
    const { self } = this.host;
    return [current, next].flatMap((ring) => ring.rangesOf(self, this.options.replicas));
  }

  /** Checks the keys in the window again, because they may wait for nodes that have left. */
  private reviewWindow(): void {
    const { offers } = this.state;
    for (const key of offers.keys()) this.reviewKey(key, this.ownersBefore(key));
    this.dropAcknowledged();
    offers.offerAll();
  }

  private reviewNextBatch(): void {
    const { index, offers, replica } = this.state;
    const isWindowed = replica.table !== undefined;
    if (isWindowed && offers.size + replica.removalCount >= WINDOW_KEYS.on(this.host)) {
      this.next ??= this.host.setTimer(WINDOW_TICKS, this.reviewDue);
      return;
    }
    const { first, rest } = index.splitRanges(this.changed, KEYS_PER_BATCH.on(this.host));
    this.changed = rest;
    const keys = index.keysIn(first);
    for (const key of keys) this.reviewKey(key, this.ownersBefore(key));
    this.dropAcknowledged();
    if (isWindowed) offers.offer(keys);
    else if (rest.length === 0) offers.offerAll();
    if (rest.length > 0) this.next ??= this.host.setTimer(0, this.reviewDue);
  }

  /**
   * Returns the nodes that were replicas of the key in all of the earlier ring versions
   * (`this.before`).
   */
  private ownersBefore(key: string): readonly Owner[] {
    const lists = this.before.map((ring) => ring.preferenceList(key, this.options.replicas));
    return lists.reduce((owners, list) => {
      return owners.filter((owner) => list.some((other) => this.hasKeptData(other, owner)));
    });
  }

  /**
   * Records which replicas may lack a key: those that are not in `before`, and those whose
   * acknowledgment is still outstanding.
   */
  private reviewKey(key: string, before: readonly ReplicaIdentity[]): void {
    const { offers } = this.state;
    const owners = this.owners(key);
    const owned = this.isOwnedHere(key, owners);
    const waiting = offers.awaitedOwners(key);
    const lacking = owners.filter((owner) => {
      // Skip this node. Also skip all replicas if the key has moved away from this node by
      // streaming, because they already have it.
      if (owner.address === this.host.self || (this.rules.isStreamed && !owned)) return false;
      const known = owned && before.some((old) => this.hasKeptData(old, owner));
      return !known || waiting?.includes(owner.address) === true;
    });
    this.acknowledged.delete(key);
    if (lacking.length === 0 && owned) {
      offers.untrack(key);
      return;
    }
    offers.set(
      key,
      lacking.map(({ address }) => address),
    );
    if (lacking.length === 0) this.acknowledged.add(key);
  }

  private onAcknowledged(key: string, owner: Address): void {
    const { offers } = this.state;
    const lacking = offers.awaitedOwners(key);
    if (lacking?.includes(owner) !== true) return;
    const others = lacking.filter((other) => other !== owner);
    offers.set(key, others);
    if (others.length === 0) this.acknowledged.add(key);
  }

  /**
   * Finishes re-replication of the keys that all replicas have acknowledged. Deletes the local copy
   * of each key that this node no longer owns.
   */
  private dropAcknowledged(): void {
    if (this.acknowledged.size === 0) return;
    if (this.ring.mayHoldLastCopies(this.host.self)) return;
    for (const key of this.acknowledged) {
      if (this.isOwnedHere(key) || this.state.replica.drop(key)) this.untrack(key);
    }
  }

  /** Whether `owner` is the same node as `before` and can be assumed to have kept its data. */
  private hasKeptData(before: ReplicaIdentity, owner: Owner): boolean {
    return this.rules.syncsOnReturn ? before.address === owner.address : sameOwner(before, owner);
  }

  private isOwnedHere(key: string, owners = this.owners(key)): boolean {
    return this.isReplica(this.host.self, key, owners);
  }

  /** Whether a node is a current or pending replica of the key. */
  private isReplica(node: Address, key: string, owners = this.owners(key)): boolean {
    const isNode = ({ address }: Owner) => address === node;
    const { replicas } = this.options;
    return owners.some(isNode) || this.ring.pendingList(key, replicas).some(isNode);
  }

  private owners(key: string): readonly Owner[] {
    return this.ring.preferenceList(key, this.options.replicas);
  }
}

function sameOwner(a: ReplicaIdentity, b: ReplicaIdentity): boolean {
  return a.address === b.address && a.incarnation === b.incarnation;
}
