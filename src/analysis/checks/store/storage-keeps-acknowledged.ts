/**
 * Durability check for storage: every acknowledged record is recovered after a restart on the same
 * disk, unless the node detects bit rot. Only WAL storage reports what it recovered. In addition,
 * a node restored from a backup must not rejoin replication while it lacks records that it had
 * acknowledged.
 */

import { nodeName } from '../../../host/base/address';
import type { StorageEvent } from '../../../hash-table/storage/storage-events';
import { covers } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';
import type { StoreEvent } from '../../../hash-table/messages/store-events';
import type { FaultEffect, EventSink, EventView, ViewFor } from '../../../host/base/events';
import { Violations } from '../violations';
import type { RawVerdict } from '../../../history/verdict';
import { formatTime } from '../../../common/time-format';
import { Hosts } from '../../state/hosts';

const CHECK = 'storageKeepsAcknowledged';

interface Stored {
  readonly version: Version;
  /** ID of the event that reported the version. */
  readonly event: number;
}

interface NodeStorage {
  /** ID of the event that last flipped a bit in the node's current files, or 0. */
  rotEvent: number;
  /** Records that were reported before this event may be lost to bit rot that the node detected. */
  excusedBefore: number;
  /** Records that the node has acknowledged and not removed since, by key. */
  readonly stored: Map<string, Stored>;
  /** Acknowledged records that the WAL replay in progress has not restored yet, by key. */
  readonly missing: Map<string, Stored>;
  /** Number of records that the WAL replay in progress has yet to restore. */
  remaining: number;
  /** ID of the event that marked the start of the node's latest WAL replay. */
  recoveryEvent: number;
}

export class StorageKeepsAcknowledged implements EventSink {
  readonly kinds = [
    'started',
    'changed',
    'recovered',
    'recalled',
    'storageDamaged',
    'tornTail',
    'removing',
    'served',
    'copied',
    'handedOff',
    'purged',
  ] as const;
  private readonly disks = new Map<number, NodeStorage>();
  /**
   * For each node restored from a backup, the records that it had acknowledged before the restore.
   */
  private readonly rolledBack = new Map<number, ReadonlyMap<string, Stored>>();
  private readonly hosts = new Hosts();
  private readonly violations = new Violations();

  constructor(private readonly tickMicros?: number) {}

  on(event: ViewFor<StorageKeepsAcknowledged>): void {
    const { kind, node } = event;
    this.hosts.on(event);
    if (kind === 'started') this.onStarted(node);
    else if (kind === 'changed') this.onChanged(event, event.data);
    else this.onStorage(this.disks.get(node)!, event, event.data);
  }

  verdict(): RawVerdict {
    const passed = 'every acknowledged record survived every restart';
    const what = 'recoveries to check: no node replayed a WAL with acknowledged records';
    return this.violations.verdict(CHECK, passed, what);
  }

  private onStarted(node: number): void {
    const replacement = this.hosts.diskAtStart(node);
    if (replacement === undefined && this.disks.has(node)) return;
    this.violations.excuse('on a replaced disk', this.disks.get(node)?.stored.size ?? 0);
    if (replacement === 'restored') this.rolledBack.set(node, this.disks.get(node)!.stored);
    else this.rolledBack.delete(node);
    this.disks.set(node, {
      rotEvent: 0,
      excusedBefore: 0,
      stored: new Map(),
      missing: new Map(),
      remaining: 0,
      recoveryEvent: 0,
    });
  }

  private onChanged({ id, node }: EventView, change: FaultEffect): void {
    const disk = this.disks.get(node);
    if (disk === undefined || change.fault !== 'disk' || change.rot === undefined) return;
    disk.rotEvent = id;
  }

  private onStorage(disk: NodeStorage, event: EventView, payload: StorageEvent | StoreEvent): void {
    const { stored } = disk;
    switch (payload.kind) {
      case 'storageDamaged':
        if (disk.rotEvent > 0) disk.excusedBefore = event.id;
        disk.rotEvent = 0;
        break;
      // Recovery may mistake a corrupt last entry for a torn write.
      case 'tornTail':
        disk.excusedBefore = Math.max(disk.excusedBefore, disk.rotEvent);
        break;
      case 'recovered':
        // If the node recovered no records, the restored backup was wiped. Treat that as a lost
        // disk, not as a rollback.
        if (payload.records === 0) this.rolledBack.delete(event.node);
        this.beginRecovery(disk, event, payload.records);
        break;
      case 'recalled':
        this.onRecalled(disk, event, payload.key, payload.version);
        break;
      // The node dropped the key on purpose, so the key need not survive a restart.
      case 'removing':
      case 'handedOff':
      case 'purged':
        stored.delete(payload.key);
        break;
      case 'served':
        if (payload.operation === 'read' || payload.outcome !== 'ok') return;
        stored.set(payload.key, { version: payload.version, event: event.id });
        break;
      case 'copied':
        this.checkRollback(disk, event);
        stored.set(payload.key, { version: payload.version, event: event.id });
    }
  }

  /**
   * Reports a violation for each acknowledged record that a node lost by being restored from a
   * backup. Called when a peer replicates a record to the node, which shows that the node has
   * rejoined the cluster.
   */
  private checkRollback({ stored }: NodeStorage, { id, node, time }: EventView): void {
    for (const [key, { version, event }] of this.rolledBack.get(node) ?? []) {
      const now = stored.get(key);
      if (now !== undefined && covers(now.version, version)) continue;
      const what = `${nodeName(node)} rejoined from a backup that lacked the acknowledged write of ${JSON.stringify(key)}`;
      const description = `${what} at ${formatTime(time, this.tickMicros)}`;
      this.violations.add({ code: 'rolledBack', key, description }, id, event);
    }
    this.rolledBack.delete(node);
  }

  private beginRecovery(disk: NodeStorage, { id, node, time }: EventView, records: number): void {
    const { stored, missing } = disk;
    for (const [key, each] of stored) missing.set(key, each);
    stored.clear();
    disk.remaining = records;
    disk.recoveryEvent = id;
    this.finishRecoveryIfComplete(disk, node, time);
  }

  private onRecalled(
    disk: NodeStorage,
    { id, node, time }: EventView,
    key: string,
    version: Version,
  ): void {
    const { stored, missing } = disk;
    disk.remaining--;
    stored.set(key, { version, event: id });
    const before = missing.get(key);
    if (before !== undefined && covers(version, before.version)) {
      missing.delete(key);
      this.violations.examined++;
    }
    this.finishRecoveryIfComplete(disk, node, time);
  }

  private finishRecoveryIfComplete(
    { remaining, missing, recoveryEvent, excusedBefore }: NodeStorage,
    node: number,
    time: number,
  ): void {
    if (remaining > 0) return;
    for (const [key, { event }] of missing) {
      if (event < excusedBefore) {
        this.violations.excuse('lost to bit rot');
        continue;
      }
      this.violations.examined++;
      const what = `${nodeName(node)} did not recover the acknowledged write of ${JSON.stringify(key)}`;
      const description = `${what} when it restarted at ${formatTime(time, this.tickMicros)}`;
      this.violations.add({ code: 'notRecovered', key, description }, recoveryEvent, event);
    }
    missing.clear();
  }
}
