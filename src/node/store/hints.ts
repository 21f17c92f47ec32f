/**
 * Hinted handoff (Dynamo, 2007, section 4.6; Cassandra's hints): a write that a replica did not take is
 * kept for it by another node, its coordinator or, in a sloppy quorum, the next node on the ring, and
 * given to it when it is there again. A hint is stored as safely as a record, but counts for none: best
 * effort, which anti-entropy completes.
 *
 * As in Cassandra a coordinator keeps hints for a replica only until that has been down for the window, and
 * whoever leaves the ring has no more hints. Each lives as long as a tombstone of its write would: later it
 * could bring back what was deleted since, and forgotten.
 */

import type { Address } from '../address';
import { HashTrie } from '../hash-trie';
import type { Host, TimerId, TimerKind } from '../host';
import { invariant } from '../invariant';
import { BURST_BYTES } from './exchange';
import { isPastGrace, type LifetimeOptions } from './lifetimes';
import { allowance, type MemoryOptions, recordBytes } from './memory-budget';
import {
  compareRecords,
  compareVersions,
  isAlive,
  INTERNAL_KEY_PREFIX,
  type StoredRecord,
} from './record';
import { recordOf } from './replica';
import type { SideRecords, Then } from './side-records';
import { type StoreClock, unguardedClock } from './store-clock';
import type { StoreEvent } from './store-events';
import type {
  KeyVersion,
  Reason,
  ReplicaReply,
  ReplicaRequest,
  StabilizationMessage,
} from './store-messages';

/** How writes are kept for replicas that did not take them. */
export interface HintOptions {
  /** Ticks for which a replica may have been down when a coordinator keeps a hint for it, 1 or more. */
  readonly windowTicks: number;
  /** Whether a hint in the place of a replica counts toward W (for showing why not). */
  readonly countTowardW: boolean;
}

/** What a node with hints sees of others. */
export interface HintsView {
  /** Whether this node believes that another is there. */
  isUp(node: Address): boolean;
  /** Whether a node is on the ring, or is to be. */
  isOwner(node: Address): boolean;
}

/** Time to hand over again what was not acknowledged. */
const HAND_OFF: TimerKind = { name: 'handOff', layer: 'store' };
/** Time to look for hints that are too old. */
const GIVE_UP: TimerKind = { name: 'giveUp', layer: 'store' };
/** Goes on looking. */
const GIVE_UP_ON: TimerKind = { name: 'giveUpOn', layer: 'store' };
/**
 * There may be a million hints. So many are handed over, or looked at, at a time; others are handed over once those
 * are acknowledged, or it is time to try again.
 */
const HINTS_AT_A_TIME = 1_000;
/** Begins what hints are stored under. */
const PREFIX = `${INTERNAL_KEY_PREFIX}hint `;

/** What is kept for one replica. */
class KeptHints {
  readonly records = new HashTrie<StoredRecord>();
  /** Those that are still to be handed over this time; undefined where all were. */
  left: Iterator<readonly [string, StoredRecord], void> | undefined;
  /** How many were handed over last and are not acknowledged. */
  underWay = 0;
}

export class Hints {
  /** The number of hints that were not stored for lack of memory. */
  dropped = 0;
  private readonly hints = new Map<Address, KeptHints>();
  /** Hints that are still to be looked at, whether they are over. */
  private looking: Iterator<readonly [Address, string, StoredRecord], void> | undefined;
  /** Since when nodes have been down that were up, on this node's monotonic clock. */
  private readonly downSince = new Map<Address, number>();
  private readonly startedAt: number;
  /** Estimated memory use of all hints. */
  private bytes = 0;
  private handOffTimer: TimerId | undefined;
  private giveUpTimer: TimerId | undefined;

  /** @param retryTicks how often hints are offered to those who are there */
  constructor(
    private readonly host: Host,
    private readonly options: HintOptions & LifetimeOptions & MemoryOptions,
    private readonly retryTicks: number,
    private readonly side: SideRecords,
    private readonly view: HintsView,
    private readonly clock: StoreClock = unguardedClock(host),
  ) {
    this.startedAt = host.monotonicNow();
  }

  /** A coordinator's request to stand in for another replica. */
  onRequest(from: Address, request: ReplicaRequest): void {
    const { key, operation } = request;
    const home = request.options!.home;
    if (operation === 'read') {
      const hint = this.hints.get(home)?.records.get(key);
      const isFound = isAlive(hint, this.clock.now());
      this.reply(from, request, isFound ? '' : 'no such key', hint);
      return;
    }
    const record = recordOf(request);
    if (!this.hasRoomFor(home, key, record)) {
      this.reply(from, request, 'out of memory');
      return;
    }
    this.keep(home, key, record, (ok) => {
      this.reply(from, request, ok ? '' : 'full', { ...record, value: '' });
    });
  }

  /** A replica did not take a write that this node coordinates. */
  onMissed(home: Address, key: string, record: StoredRecord): void {
    if (this.isAwayForLong(home) || !this.view.isOwner(home)) return;
    if (this.hasRoomFor(home, key, record)) this.keep(home, key, record, () => undefined);
    else this.dropped++;
  }

  private hasRoomFor(home: Address, key: string, record: StoredRecord): boolean {
    const growth = this.growth(home, key, record);
    return growth <= 0 || this.bytes + growth <= allowance(this.options, 'hints');
  }

  private growth(home: Address, key: string, record: StoredRecord | undefined): number {
    return recordBytes(key, record) - recordBytes(key, this.hints.get(home)?.records.get(key));
  }

  /** Keeps a record for a replica, unless a newer one is kept. */
  private keep(home: Address, key: string, record: StoredRecord, then: Then): void {
    const { records } = this.keptFor(home);
    const kept = records.get(key);
    const hint = kept === undefined || compareRecords(record, kept) > 0 ? record : kept;
    this.set(home, key, hint);
    this.side.put(nameOf(home, key), hint, (ok) => {
      if (!ok) this.takeBack(home, key, hint, kept);
      // It may have been delivered before it was stored.
      else if (this.hints.get(home)?.records.has(key) === true) {
        this.record({ kind: 'hinted', key, home, version: hint.version });
      }
      then(ok);
    });
    this.wait();
  }

  /** A replica told what it has. */
  onHeld(home: Address, entries: readonly KeyVersion[]): void {
    const ofHome = this.hints.get(home);
    if (ofHome === undefined) return;
    for (const { key, version } of entries) {
      const hint = ofHome.records.get(key);
      if (hint === undefined || compareVersions(version, hint.version) < 0) continue;
      this.forget(home, key);
      this.record({ kind: 'hintDelivered', key, home });
      ofHome.underWay--;
    }
    if (ofHome.left !== undefined && ofHome.underWay <= 0) this.handOff(home, ofHome);
  }

  /** A node is there again. */
  onUp(home: Address): void {
    this.downSince.delete(home);
    const ofHome = this.hints.get(home);
    if (ofHome === undefined) return;
    ofHome.left = undefined;
    this.handOff(home, ofHome);
    this.wait();
  }

  /** A node is believed to be there no more. */
  onDown(home: Address): void {
    // One that is suspected may be removed later.
    if (!this.downSince.has(home)) this.downSince.set(home, this.host.monotonicNow());
  }

  /** Others own the ring than before. */
  onRing(): void {
    if ([...this.hints.keys()].some((home) => !this.view.isOwner(home))) this.giveUp();
  }

  /** Returns false for a stored record that is no hint. */
  onRecovered(name: string, record: StoredRecord): boolean {
    if (!name.startsWith(PREFIX)) return false;
    const [home] = name.slice(PREFIX.length).split(' ', 1);
    const key = name.slice(PREFIX.length + home!.length + 1);
    const { records } = this.keptFor(Number(home));
    const kept = records.get(key);
    if (kept === undefined || compareRecords(record, kept) > 0) this.set(Number(home), key, record);
    this.wait();
    return true;
  }

  /** Returns false for a timer that is not of hints. */
  onTimer(kind: TimerKind): boolean {
    if (kind === GIVE_UP) {
      this.giveUpTimer = undefined;
      this.giveUp();
    } else if (kind === GIVE_UP_ON) this.giveUpOn();
    else if (kind === HAND_OFF) {
      this.handOffTimer = undefined;
      for (const [home, ofHome] of this.hints) {
        if (this.view.isUp(home)) this.handOff(home, ofHome);
      }
    } else return false;
    this.wait();
    return true;
  }

  inspect(): unknown {
    return [...this.hints].map(([home, { records }]) => ({ home, keys: [...records.keys()] }));
  }

  private keptFor(home: Address): KeptHints {
    const kept = this.hints.get(home) ?? new KeptHints();
    this.hints.set(home, kept);
    return kept;
  }

  /** Gives a replica the next of its hints or, where it was given all, the first again. */
  private handOff(home: Address, ofHome: KeptHints): void {
    // A hint of unknown age could resurrect a key whose tombstone has been purged.
    if (!this.clock.isKnown()) return;
    ofHome.left ??= ofHome.records[Symbol.iterator]();
    ofHome.underWay = 0;
    let bytes = 0;
    for (let looks = 0; looks < HINTS_AT_A_TIME && bytes < BURST_BYTES; looks++) {
      const next = ofHome.left.next();
      if (next.done === true) {
        ofHome.left = undefined;
        return;
      }
      const [key, record] = next.value;
      if (this.isTooOld(record)) continue;
      const copy: StabilizationMessage = { kind: 'copy', key, record };
      this.host.send(home, copy);
      ofHome.underWay++;
      bytes += record.value.length;
    }
  }

  /** Forgets hints that are too old, and those for whoever is off the ring. */
  private giveUp(): void {
    const isLooking = this.looking !== undefined;
    this.looking = this.all();
    if (!isLooking) this.giveUpOn();
  }

  private giveUpOn(): void {
    for (let looks = 0; looks < HINTS_AT_A_TIME; looks++) {
      const next = this.looking!.next();
      if (next.done === true) {
        this.looking = undefined;
        return;
      }
      const [home, key, record] = next.value;
      if (this.view.isOwner(home) && !this.isTooOld(record)) continue;
      this.forget(home, key);
      this.record({ kind: 'hintExpired', key, home });
    }
    this.host.setTimer(0, GIVE_UP_ON);
  }

  private *all(): Generator<readonly [Address, string, StoredRecord], void> {
    for (const [home, { records }] of this.hints) {
      for (const [key, record] of records) yield [home, key, record];
    }
  }

  /** Whether a tombstone of the write would be forgotten by now. */
  private isTooOld({ version }: StoredRecord): boolean {
    return this.clock.isKnown() && isPastGrace(version, this.options, this.clock.now());
  }

  /** Whether a node has been down for longer than the window; one that never was up since this node started. */
  private isAwayForLong(node: Address): boolean {
    if (this.view.isUp(node)) return false;
    const since = this.downSince.get(node) ?? this.startedAt;
    return this.host.monotonicNow() - since > this.options.windowTicks;
  }

  /** A hint could not be stored: what was there before it is there still. */
  private takeBack(
    home: Address,
    key: string,
    hint: StoredRecord,
    before: StoredRecord | undefined,
  ): void {
    const records = this.hints.get(home)?.records;
    if (records?.get(key) !== hint || hint === before) return;
    if (before !== undefined) this.set(home, key, before);
    else this.drop(home, key);
  }

  private forget(home: Address, key: string): void {
    this.drop(home, key);
    this.side.remove(nameOf(home, key));
  }

  private set(home: Address, key: string, record: StoredRecord): void {
    this.bytes += this.growth(home, key, record);
    this.keptFor(home).records.set(key, record);
  }

  private drop(home: Address, key: string): void {
    this.bytes += this.growth(home, key, undefined);
    const { records } = this.hints.get(home)!;
    records.delete(key);
    if (records.size === 0) this.hints.delete(home);
    invariant(this.hints.size > 0 || this.bytes === 0, 'an empty hint store uses no bytes');
  }

  private wait(): void {
    const { host, hints, options, retryTicks, view } = this;
    if (hints.size === 0) return;
    // For one that is down there is nothing to do until it is up.
    if ([...hints.keys()].some((home) => view.isUp(home))) {
      this.handOffTimer ??= host.setTimer(retryTicks, HAND_OFF);
    }
    const { graceTicks } = options;
    if (graceTicks !== undefined) this.giveUpTimer ??= host.setTimer(graceTicks, GIVE_UP);
  }

  private reply(to: Address, request: ReplicaRequest, reason: Reason, record?: StoredRecord): void {
    const { client, request: number } = request;
    const found = record === undefined ? [] : [record];
    const ok = reason === '';
    const reply: ReplicaReply = {
      kind: 'replicaReply',
      client,
      request: number,
      ok,
      reason,
      found,
    };
    this.host.send(to, reply);
  }

  private record(event: StoreEvent): void {
    this.host.record(event);
  }
}

function nameOf(home: Address, key: string): string {
  return `${PREFIX}${home} ${key}`;
}
