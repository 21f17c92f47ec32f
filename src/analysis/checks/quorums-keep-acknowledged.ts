/**
 * Whoever is asked for a key, somebody among them has what was acknowledged last: fewer of its replicas lack that
 * write than are enough for a read (I8, whether or not anybody reads). While owners come and go, two rings answer,
 * and nothing is judged; nor is a replica that has lost what it stored, which answers nothing until it is rebuilt.
 * Where that write is a delete, and forgotten, none of them has the value before it.
 */

import type { Address } from '../../node/address';
import type { EventSink, EventView } from '../../node/events';
import type { RingChangedEvent } from '../../node/ring/ring-events';
import type { Judged } from '../../history/verdict';
import { compareVersions, type Version } from '../../node/store/record';
import type { Copies, KeyCopies } from './copies';
import { Findings } from './findings';
import type { Forgotten } from './forgotten';
import { named } from './named';

const CHECK = 'quorumsKeepAcknowledged';

export class QuorumsKeepAcknowledged implements EventSink {
  readonly kinds: readonly string[];
  private readonly findings = new Findings();
  /** Of whom something may be missing since the tick before; undefined for all keys. */
  private readonly changed = new Set<string | undefined>();
  /** Those that something was found of: it stays so for a while. */
  private readonly found = new Set<string>();
  /** Per key the last acknowledged value that does not expire. */
  private readonly values = new Map<string, Version>();
  private readonly storages = new Map<Address, number>();
  /** Who has lost what it had stored, and is not rebuilt. */
  private readonly lost = new Set<Address>();
  private epoch = 1;
  private isMoving = false;
  private time = 0;

  /**
   * @param copies of this check alone, which shows them each event once it has judged what was before
   * @param forgotten likewise
   */
  constructor(
    private readonly readQuorum: number,
    private readonly copies: Copies,
    private readonly forgotten: Forgotten,
  ) {
    this.kinds = [...copies.kinds, 'storageDamaged', 'rebuilt'];
  }

  on(event: EventView): void {
    // What is told in one tick belongs together: a log that is read back tells one key after the other.
    if (event.time !== this.time) this.judge();
    this.time = event.time;
    const { kind, node } = event;
    if (kind === 'started') this.onStarted(node, event.b);
    else if (kind === 'storageDamaged') this.lost.add(node);
    else if (kind === 'rebuilt') this.lost.delete(node);
    else if (kind === 'ringChanged') this.onRingChanged(event.data as RingChangedEvent);
    this.changed.add((event.data as { readonly key?: string } | undefined)?.key);
    this.copies.on(event);
    if (this.forgotten.kinds.includes(kind)) this.forgotten.on(event);
  }

  verdict(): Judged {
    this.judge();
    const passed = 'every quorum had the latest acknowledged write of each key';
    return this.findings.verdict(CHECK, passed, 'acknowledged write to judge');
  }

  private onStarted(node: Address, storage: number): void {
    const before = this.storages.get(node) ?? storage;
    this.storages.set(node, storage);
    if (before !== storage) this.lost.add(node);
  }

  private onRingChanged({ epoch, moving }: RingChangedEvent): void {
    if (epoch <= this.epoch) return;
    this.epoch = epoch;
    this.isMoving = moving.length > 0;
  }

  private judge(): void {
    if (this.isMoving || this.changed.size === 0) return;
    const keys = this.changed.has(undefined) ? this.copies.keys.keys() : this.changed;
    for (const key of keys) this.judgeKey(key!);
    this.changed.clear();
  }

  private judgeKey(key: string): void {
    const kept = this.copies.keys.get(key);
    if (kept === undefined || kept.writtenBy === 0 || this.found.has(key)) return;
    this.findings.hasJudged = true;
    if (kept.isWritten && kept.expiresAt === Infinity) this.values.set(key, kept.acknowledged);
    const problem = this.problemOf(key, kept);
    if (problem === undefined) return;
    this.found.add(key);
    this.findings.add(`${problem} at tick ${this.time}`, kept.writtenBy);
  }

  private problemOf(key: string, { held, acknowledged }: KeyCopies): string | undefined {
    const without = this.copies.without(key).filter((node) => !this.lost.has(node));
    if (without.length === 0) return undefined;
    const name = JSON.stringify(key);
    const value = this.values.get(key);
    // What is older still may be a tombstone, which does no harm.
    const isOutdated = value !== undefined && compareVersions(value, this.forgotten.of(key)) < 0;
    const having = without.filter((node) => isOutdated && isSame(held.get(node), value));
    if (having.length > 0)
      return `${named(having)} had what a forgotten delete of ${name} outdated`;
    if (without.length < this.readQuorum) return undefined;
    if (this.forgotten.has(key, acknowledged, this.time)) return undefined;
    return `${named(without)}, enough for a read, lacked the latest acknowledged write of ${name}`;
  }
}

function isSame(version: Version | undefined, other: Version): boolean {
  return version !== undefined && compareVersions(version, other) === 0;
}
