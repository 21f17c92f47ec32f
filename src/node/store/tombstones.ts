/**
 * Forgetting tombstones. However old one is, it is needed while a replica has not heard of it: what that still has
 * would be taken for news. So once the grace is over the first replica of the key tells the others of the tombstone
 * until all have it, waits for as long as an exchange takes, as older copies may be under way, and has the others
 * forget it until all have. It forgets it last, so that it begins anew should it stop in between.
 */

import type { Address } from '../address';
import type { Host, TimerId, TimerKind } from '../host';
import { bytesOfEntry, type Exchange } from './exchange';
import { compareRecords, compareVersions, type StoredRecord, tombstone } from './record';
import type { Replica } from './replica';
import type { KeyVersion, TombstoneMessage } from './store-messages';

/** What is seen here of the node. */
export interface TombstonesView {
  /** Who has a key, or is to have it, the first of them first. */
  replicasOf(key: string): readonly Address[];
  /** Whether this node believes that another is there. */
  isUp(node: Address): boolean;
}

/** What the others are to do with a tombstone, and who of them has not said that it has. */
interface Step {
  readonly kind: 'tombstones' | 'forget';
  readonly left: Set<Address>;
}

/** A replica is asked about so many keys at a time. */
const KEYS_AT_ONCE = 1000;
/** The pause between full batches, which paces a large purge. */
const BATCH_TICKS = 100;

const FORGET: TimerKind = { name: 'forget', layer: 'store' };
/** Time to tell of the tombstones whose grace was over in this tick. */
const TELL: TimerKind = { name: 'tellOfTombstones', layer: 'store' };

export class Tombstones {
  /** The keys of all that are here. */
  private readonly all = new Set<string>();
  /** The keys of those whose grace is over. */
  private readonly over = new Set<string>();
  /** Those of which nobody was told yet: they are told of together. */
  private readonly untold = new Set<string>();
  /** What is under way of those of which this node is the first replica. */
  private readonly steps = new Map<string, Step>();
  /** When all had heard of those that are about to be forgotten, on the monotonic clock, in that order. */
  private readonly toldAt = new Map<string, number>();
  /** Per replica the keys that it is asked about. */
  private readonly asked = new Map<Address, Set<string>>();
  private timer: TimerId | undefined;
  /** Acknowledgements received and purges begun since the timer was last set. */
  private progress = 0;

  /** @param retryTicks until somebody who does not answer is asked again; more than an exchange takes */
  constructor(
    private readonly host: Host,
    private readonly retryTicks: number,
    private readonly replica: Replica,
    private readonly exchange: Exchange,
    private readonly view: TombstonesView,
  ) {}

  /** The grace of the tombstone under a key is over. */
  onOver(key: string): void {
    this.over.add(key);
    this.begin(key, 'tombstones');
    if (this.untold.size === 0) this.host.setTimer(0, TELL);
    this.untold.add(key);
  }

  /** How many are here. */
  get count(): number {
    return this.all.size;
  }

  /** Something else is under a key now, or nothing. */
  onChanged(key: string, record: StoredRecord | undefined): void {
    if (record?.deleted === true) this.all.add(key);
    else this.all.delete(key);
    if (this.over.delete(key)) this.end(key);
  }

  /** Others may be the replicas of a key now. */
  onRing(): void {
    if (this.over.size === 0) return;
    for (const key of this.over) {
      this.end(key);
      this.begin(key, 'tombstones');
    }
    this.ask();
  }

  /** The first replica of some keys tells of their tombstones. */
  onTombstones(from: Address, entries: readonly KeyVersion[]): void {
    const held: KeyVersion[] = [];
    for (const { key, version } of entries) {
      const record = tombstone(version);
      const stored = this.replica.get(key);
      // A copy that is taken is acknowledged once it is stored.
      if (stored !== undefined && compareRecords(stored, record) >= 0) {
        held.push({ key, version: stored.version });
      } else this.replica.onCopy(from, key, record);
    }
    this.exchange.sendHeld(from, held);
  }

  /** All replicas of some keys have had their tombstones. */
  onForget(from: Address, entries: readonly KeyVersion[]): void {
    for (const { key, version } of entries) {
      const stored = this.replica.get(key);
      const isIt = stored?.deleted === true && compareVersions(stored.version, version) === 0;
      if (isIt) this.replica.purge(key);
    }
    this.send(from, 'forgotten', entries);
  }

  /** A replica has these, or newer. */
  onHeld(from: Address, entries: readonly KeyVersion[]): void {
    for (const { key, version } of entries) {
      if (!this.steps.has(key)) continue;
      const { version: told } = this.replica.get(key)!;
      if (compareVersions(version, told) >= 0) this.onDone(from, key, 'tombstones');
    }
  }

  onForgotten(from: Address, entries: readonly KeyVersion[]): void {
    for (const { key } of entries) this.onDone(from, key, 'forget');
  }

  /** Returns false for a timer that is not of tombstones. */
  onTimer(kind: TimerKind): boolean {
    if (kind === TELL) {
      this.ask((keys) => [...this.untold].filter((key) => keys.has(key)));
      this.untold.clear();
      return true;
    }
    if (kind !== FORGET) return false;
    this.timer = undefined;
    const due = this.host.monotonicNow() - this.retryTicks;
    let left = KEYS_AT_ONCE;
    for (const [key, at] of this.toldAt) {
      if (at > due || left-- === 0) break;
      this.progress++;
      this.toldAt.delete(key);
      this.begin(key, 'forget');
    }
    this.ask();
    return true;
  }

  /** Begins a step, where this node is the first replica. */
  private begin(key: string, kind: Step['kind']): void {
    const [first, ...others] = this.view.replicasOf(key);
    if (first !== this.host.self) return;
    this.steps.set(key, { kind, left: new Set(others) });
    for (const node of others) this.asked.set(node, this.keysOf(node).add(key));
    if (others.length === 0) this.onAllDone(key, kind);
  }

  private end(key: string): void {
    for (const node of this.steps.get(key)?.left ?? []) this.keysOf(node).delete(key);
    this.steps.delete(key);
    this.toldAt.delete(key);
  }

  private onDone(node: Address, key: string, kind: Step['kind']): void {
    const step = this.steps.get(key);
    if (step?.kind !== kind || !step.left.delete(node)) return;
    this.progress++;
    this.keysOf(node).delete(key);
    if (step.left.size === 0) this.onAllDone(key, kind);
  }

  private onAllDone(key: string, kind: Step['kind']): void {
    this.steps.delete(key);
    // What cannot be forgotten now, as something is being written, is tried again.
    if (kind === 'forget' && this.replica.purge(key)) return;
    this.toldAt.set(key, this.host.monotonicNow());
  }

  private keysOf(node: Address): Set<string> {
    return this.asked.get(node) ?? new Set();
  }

  /**
   * Asks those who are there, and again later.
   * @param chosen of the keys that one is asked about; all unless given
   */
  private ask(chosen = (keys: ReadonlySet<string>): Iterable<string> => keys): void {
    for (const [node, keys] of this.asked) {
      if (keys.size === 0) this.asked.delete(node);
      else if (this.view.isUp(node)) this.askOne(node, chosen(keys));
    }
    if (this.timer !== undefined || (this.asked.size === 0 && this.toldAt.size === 0)) return;
    const pause = this.progress >= KEYS_AT_ONCE ? BATCH_TICKS : Infinity;
    this.timer = this.host.setTimer(Math.min(pause, this.retryTicks), FORGET);
    this.progress = 0;
  }

  private askOne(node: Address, keys: Iterable<string>): void {
    const entries: Record<Step['kind'], KeyVersion[]> = { tombstones: [], forget: [] };
    let left = KEYS_AT_ONCE;
    for (const key of keys) {
      if (left-- === 0) break;
      entries[this.steps.get(key)!.kind].push({ key, version: this.replica.get(key)!.version });
    }
    this.send(node, 'tombstones', entries.tombstones);
    this.send(node, 'forget', entries.forget);
  }

  private send(to: Address, kind: TombstoneMessage['kind'], entries: readonly KeyVersion[]): void {
    for (const part of this.exchange.parts(entries, bytesOfEntry)) {
      const message: TombstoneMessage = { kind, entries: part };
      this.host.send(to, message);
    }
  }
}
