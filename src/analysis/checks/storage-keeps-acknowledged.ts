/**
 * Durability check for storage: every acknowledged record is recovered after a restart on the same
 * disk, unless the disk suffered bit rot. Only WAL storage reports what it recovered. In addition,
 * a node restored from a backup must not rejoin replication while it lacks records that it had
 * acknowledged.
 */

import { nodeName } from '../../node/address';
import type { StorageEvent } from '../../node/storage/storage-events';
import { compareVersions, type Version } from '../../node/store/record';
import type { StoreEvent } from '../../node/store/store-events';
import type { EventSink, EventView } from '../../node/events';
import { Findings } from './findings';
import type { Judged } from '../../history/verdict';

const CHECK = 'storageKeepsAcknowledged';

interface Stored {
  readonly version: Version;
  /** ID of the event that reported the version. */
  readonly event: number;
}

interface Machine {
  /** The storage ID. A new ID means an empty disk. */
  readonly storage: number;
  /** True after bit rot, when the node may detect corruption and start empty. */
  isRotten: boolean;
  /** Acknowledged records that have not been removed since. */
  readonly stored: Map<string, Stored>;
  /** Acknowledged records that the current recovery has not replayed yet. */
  readonly missing: Map<string, Stored>;
  /** Number of `recalled` events still expected. */
  toCome: number;
  /** ID of the `recovered` event that began the current recovery. */
  readBack: number;
}

export class StorageKeepsAcknowledged implements EventSink {
  readonly kinds = [
    'started',
    'changed',
    'recovered',
    'recalled',
    'storageDamaged',
    'removing',
    'served',
    'copied',
    'handedOff',
    'purged',
  ];
  private readonly machines = new Map<number, Machine>();
  /** What each restored node had acknowledged before the restore. */
  private readonly rolledBack = new Map<number, ReadonlyMap<string, Stored>>();
  /** Restored nodes that have not started yet. */
  private readonly restoring = new Set<number>();
  private readonly findings = new Findings();

  on(event: EventView): void {
    const { kind, node } = event;
    if (kind === 'started') this.onStarted(node, event.b);
    else if (kind === 'changed') this.onChanged(event);
    else this.onStorage(this.machines.get(node)!, event, event.data as StorageEvent | StoreEvent);
  }

  verdict(): Judged {
    const passed = 'every acknowledged record survived every restart';
    const what = 'recoveries to check: no node replayed a WAL with acknowledged records';
    return this.findings.verdict(CHECK, passed, what);
  }

  private onStarted(node: number, storage: number): void {
    if (this.machines.get(node)?.storage === storage) return;
    if (this.restoring.delete(node)) this.rolledBack.set(node, this.machines.get(node)!.stored);
    else this.rolledBack.delete(node);
    const nothing = {
      isRotten: false,
      stored: new Map(),
      missing: new Map(),
      toCome: 0,
      readBack: 0,
    };
    this.machines.set(node, { storage, ...nothing });
  }

  /**
   * Stops tracking a disk with bit rot: a corrupt last entry looks like a torn write and is
   * legitimately truncated.
   */
  private onChanged({ node, data }: EventView): void {
    const { text } = data as { readonly text: string };
    const machine = this.machines.get(node);
    if (text === 'backup restored') this.restoring.add(node);
    if (machine === undefined || !text.startsWith('disk ') || !text.includes('"rot"')) return;
    machine.isRotten = true;
    machine.stored.clear();
  }

  private onStorage(machine: Machine, event: EventView, told: StorageEvent | StoreEvent): void {
    const { stored } = machine;
    switch (told.kind) {
      case 'storageDamaged':
        if (machine.isRotten) stored.clear();
        break;
      case 'recovered':
        // A backup that was wiped before its first start is just a lost disk.
        if (told.records === 0) this.rolledBack.delete(event.node);
        this.beginReadingBack(machine, event, told.records);
        break;
      case 'recalled':
        this.onRecalled(machine, event, told.key, told.version);
        break;
      // After any of these events, the key may legitimately be missing.
      case 'removing':
      case 'handedOff':
      case 'purged':
        stored.delete(told.key);
        break;
      case 'served':
        if (told.operation === 'read' || told.outcome !== 'ok') return;
        stored.set(told.key, { version: told.version, event: event.id });
        break;
      case 'copied':
        this.judgeRollback(machine, event);
        stored.set(told.key, { version: told.version, event: event.id });
    }
  }

  /** Called when a node receives a copy, which proves that a peer has admitted it. */
  private judgeRollback({ stored }: Machine, { id, node, time }: EventView): void {
    for (const [key, { version, event }] of this.rolledBack.get(node) ?? []) {
      const now = stored.get(key);
      if (now !== undefined && compareVersions(now.version, version) >= 0) continue;
      const what = `${nodeName(node)} rejoined from a backup that lacked the acknowledged write of ${JSON.stringify(key)}`;
      this.findings.add(`${what} at tick ${time}`, id, event);
    }
    this.rolledBack.delete(node);
  }

  private beginReadingBack(machine: Machine, { id, node, time }: EventView, records: number): void {
    const { stored, missing } = machine;
    for (const [key, each] of stored) missing.set(key, each);
    if (missing.size > 0) this.findings.hasJudged = true;
    stored.clear();
    machine.toCome = records;
    machine.readBack = id;
    this.endIfAllCame(machine, node, time);
  }

  private onRecalled(
    machine: Machine,
    { id, node, time }: EventView,
    key: string,
    version: Version,
  ): void {
    const { stored, missing } = machine;
    machine.toCome--;
    stored.set(key, { version, event: id });
    const before = missing.get(key);
    if (before !== undefined && compareVersions(version, before.version) >= 0) missing.delete(key);
    this.endIfAllCame(machine, node, time);
  }

  private endIfAllCame({ toCome, missing, readBack }: Machine, node: number, time: number): void {
    if (toCome > 0) return;
    for (const [key, { event }] of missing) {
      const what = `${nodeName(node)} did not recover the acknowledged write of ${JSON.stringify(key)}`;
      this.findings.add(`${what} when it restarted at tick ${time}`, readBack, event);
    }
    missing.clear();
  }
}
