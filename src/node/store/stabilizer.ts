/**
 * Stabilization: after every change of the ring, each holder of a key offers it to the replicas
 * that it has no word of having it, sends copies to exactly those that lack it, and goes on until
 * all have acknowledged. A holder that no longer owns the key gives it up only then. Offers, not
 * copies, are repeated, and merging keeps the newest, so that nothing is harmed by duplicates.
 */

import type { Address } from '../address';
import type { Host, TimerId, TimerKind } from '../host';
import { type Arc, arcsWithout, mergeArcs } from '../ring/arcs';
import { NO_RING, type Owner, type RingVersion } from '../ring/ring-version';
import type { ExchangeOptions } from './exchange';
import type { ListedState } from './key-lists';
import type { Offers } from './offers';
import { compareVersions } from './record';
import type { Asked, KeyVersion } from './store-messages';

/** How lost copies are made again. */
export interface StabilizerOptions extends ExchangeOptions {
  /** Replicas of a key: N. */
  readonly replicas: number;
  /** Ticks until an offer that was not acknowledged is repeated; more than an exchange takes. */
  readonly offerRetryTicks: number;
  /** False to move nothing when the ring changes (for showing why not). */
  readonly rebalance?: boolean;
}

/** What a stabilizer works on. */
export interface StabilizedState extends ListedState {
  /** Of what is here to others. */
  readonly offers: Offers;
}

/** What holds on a ring. */
export interface StabilizerRules {
  /**
   * Whether an owner that restarts has what it had, and what it missed is found by comparing digests: then it need
   * not be offered all that it is to have.
   */
  readonly comparesReturned: boolean;
  /** Whether a replica leaves a key only when those that come have had all streamed that it had. */
  readonly isStreamed: boolean;
}

/** Goes on looking at keys. */
const REVIEW: TimerKind = { name: 'review', layer: 'store' };
/** So many keys are looked at, at a time, for some milliseconds. */
const KEYS_AT_A_TIME = 1_000;

export class Stabilizer {
  private ring = NO_RING;
  /** Points whose keys are to be looked at, for their owners are others than before. */
  private changed: readonly Arc[] = [];
  /** The rings that there were since there were none of them, each of which may have had other owners. */
  private before: readonly RingVersion[] = [];
  private next: TimerId | undefined;
  /** The keys that all owners have acknowledged, until they are dropped. */
  private readonly acknowledged = new Set<string>();

  constructor(
    private readonly host: Host,
    private readonly options: StabilizerOptions,
    private readonly state: StabilizedState,
    private readonly rules: StabilizerRules,
  ) {}

  /** Looks at the keys whose owners changed, and offers what is under way already anew. */
  onRing(ring: RingVersion): void {
    const before = this.ring;
    this.ring = ring;
    this.state.exchange.forgetOverdue();
    // What storage holds is looked at once all of it is here.
    if (this.options.rebalance === false || this.state.replica.recovering) return;
    if (this.rules.isStreamed && before !== NO_RING && before.name !== ring.name) {
      this.dropLeftovers(ring);
    }
    this.review(before);
  }

  /** What storage held before this boot may be news to every owner. */
  onRecovered(): void {
    // The first ring will do.
    if (this.ring !== NO_RING) this.review(NO_RING);
  }

  /**
   * A key was written here. If it is not owned here, it must go to its owners; if it is, to those
   * whom the coordinator, whose view may lag behind, did not ask.
   */
  onWritten(key: string, asked: readonly Asked[]): void {
    const owners = this.owners(key);
    const isOwned = this.isOwnedHere(key, owners);
    // Nodes that go by one ring share its lists.
    if (isOwned && asked === owners) return;
    const isAsked = (owner: Owner) => asked.some((one) => sameOwner(one, owner));
    const known = isOwned ? owners.filter(isAsked) : [];
    if (known.length === owners.length) return;
    this.reviewKey(key, known);
    this.dropAcknowledged();
    this.state.offers.offer([key]);
  }

  /** A key that could not be given up while it was being written can be now, also where nothing came of that. */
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
      if (stored === undefined || compareVersions(stored.version, version) < 0) wanted.push(key);
      else held.push({ key, version: stored.version });
    }
    exchange.sendHeld(from, held);
    exchange.sendWant(from, wanted);
  }

  onWant(from: Address, keys: readonly string[]): void {
    this.state.exchange.sendCopies(from, keys);
  }

  /** A copy from another replica is stored here. */
  onCopyStored(key: string, from: Address): void {
    const { replica, exchange } = this.state;
    exchange.onCopy(key);
    const stored = replica.get(key);
    if (stored !== undefined) exchange.sendHeld(from, [{ key, version: stored.version }]);
    // A copy that came to the wrong place must go on to the right one.
    if (!this.isOwnedHere(key)) this.onWritten(key, []);
  }

  onHeld(from: Address, entries: readonly KeyVersion[]): void {
    const { replica, exchange, offers } = this.state;
    const wanted: string[] = [];
    for (const { key, version } of entries) {
      const stored = replica.get(key);
      if (stored === undefined) continue;
      const order = compareVersions(version, stored.version);
      // Merging goes both ways: what is newer there is news here, and not settled until it came.
      if (order > 0 && this.isOwnedHere(key)) wanted.push(key);
      else if (order >= 0) this.onAcknowledged(key, from);
    }
    exchange.sendWant(from, wanted);
    this.dropAcknowledged();
    offers.onAnswered(entries.length);
  }

  /** Nothing more is to be done for a key, or it is here no more. */
  forget(key: string): void {
    this.state.offers.forget(key);
    this.acknowledged.delete(key);
  }

  /** Returns false for a timer that is not the stabilizer's. */
  onTimer(kind: TimerKind): boolean {
    if (kind !== REVIEW) return false;
    this.next = undefined;
    this.reviewOn();
    return true;
  }

  /**
   * What is here of what a movement that begins is to bring was left behind when this node had it last. It may have
   * been down since: nothing of it may be taken for what is brought. Returns false where there is nothing.
   */
  dropLeftovers({ current, next = current, isForcedMovement }: RingVersion): boolean {
    // What an interrupted movement streamed here may be the last copy.
    if (isForcedMovement) return false;
    const { self } = this.host;
    const { replicas } = this.options;
    const gained = current.arcsOf(self, replicas).reduce(arcsWithout, next.arcsOf(self, replicas));
    const { index, replica } = this.state;
    const points = gained.map((arc) => index.pointsOf(arc));
    const keys = index.keysIn(points);
    for (const key of keys) replica.drop(key);
    return keys.length > 0;
  }

  /** Looks at the keys that have other owners than by a ring before, and offers all that is under way. */
  private review(before: RingVersion): void {
    const points = this.changedArcs(before).map((arc) => this.state.index.pointsOf(arc));
    this.before = this.changed.length === 0 ? [before] : [...this.before, before];
    this.changed = mergeArcs([...this.changed, ...points]);
    this.reviewOn();
  }

  /** The positions whose keys may have to be offered, for all that is known. */
  private changedArcs(before: RingVersion): readonly Arc[] {
    const { ring, options } = this;
    // Where the same nodes own the same, one of them has restarted.
    if (this.rules.comparesReturned && ring.checksum === before.checksum) return [];
    const arcs = ring.changedArcs(before, options.replicas);
    if (!this.rules.comparesReturned) return arcs;
    // After a restart digests tell what is news of the keys that are owned here.
    return before === NO_RING ? this.ownedArcs().reduce(arcsWithout, arcs) : arcs;
  }

  /** The positions of which this node is a replica, or is to be when a movement has ended. */
  private ownedArcs(): Arc[] {
    const { current, next = current } = this.ring;
    const { self } = this.host;
    return [current, next].flatMap((ring) => ring.arcsOf(self, this.options.replicas));
  }

  private reviewOn(): void {
    const { index, offers } = this.state;
    const { first, rest } = index.cut(this.changed, KEYS_AT_A_TIME);
    this.changed = rest;
    for (const key of index.keysIn(first)) this.reviewKey(key, this.ownersBefore(key));
    this.dropAcknowledged();
    if (rest.length === 0) offers.offerAll();
    else this.next ??= this.host.setTimer(0, REVIEW);
  }

  /** Who was an owner of a key by each of the rings before. */
  private ownersBefore(key: string): readonly Owner[] {
    const lists = this.before.map((ring) => ring.preferenceList(key, this.options.replicas));
    return lists.reduce((owners, list) => {
      return owners.filter((owner) => list.some((other) => this.isKnown(other, owner)));
    });
  }

  /** Lists the owners of a key that may lack it: new ones, and those never heard from. */
  private reviewKey(key: string, before: readonly Asked[]): void {
    const { offers } = this.state;
    const owners = this.owners(key);
    const owned = this.isOwnedHere(key, owners);
    const waiting = offers.to(key);
    const lacking = owners.filter((owner) => {
      // Those who were to have what this node has left have had it streamed.
      if (owner.address === this.host.self || (this.rules.isStreamed && !owned)) return false;
      const known = owned && before.some((old) => this.isKnown(old, owner));
      return !known || waiting?.includes(owner.address) === true;
    });
    this.acknowledged.delete(key);
    if (lacking.length === 0 && owned) {
      offers.forget(key);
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
    const lacking = offers.to(key);
    if (lacking?.includes(owner) !== true) return;
    const others = lacking.filter((other) => other !== owner);
    offers.set(key, others);
    if (others.length === 0) this.acknowledged.add(key);
  }

  /** Forgets keys that all owners have acknowledged, and gives up those not owned here. */
  private dropAcknowledged(): void {
    if (this.acknowledged.size === 0) return;
    if (this.ring.mayHoldLastCopies(this.host.self)) return;
    for (const key of this.acknowledged) {
      if (this.isOwnedHere(key) || this.state.replica.drop(key)) this.forget(key);
    }
  }

  /** Whether an owner is one that was there before, and still has what it had. */
  private isKnown(before: Asked, owner: Owner): boolean {
    return this.rules.comparesReturned
      ? before.address === owner.address
      : sameOwner(before, owner);
  }

  /** Whether this node is a replica of the key, or is to be when a movement has ended. */
  private isOwnedHere(key: string, owners = this.owners(key)): boolean {
    const isSelf = ({ address }: Owner) => address === this.host.self;
    const { replicas } = this.options;
    return owners.some(isSelf) || this.ring.pendingList(key, replicas).some(isSelf);
  }

  private owners(key: string): readonly Owner[] {
    return this.ring.preferenceList(key, this.options.replicas);
  }
}

function sameOwner(a: Asked, b: Asked): boolean {
  return a.address === b.address && a.incarnation === b.incarnation;
}
