/**
 * Checks that no read reports a key as absent while its acknowledged write is in damaged files.
 * Unlike durability, this must hold however many disks fail: the read may fail instead. It applies
 * to every coordinator, whether or not that node reports itself as healthy.
 */

import { type Address, nodeName } from '../../../host/base/address';
import type { EventSink, ViewFor } from '../../../host/base/events';
import { compareVersions } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';
import type { StoreCompletedEvent } from '../../../hash-table/messages/store-events';
import type { RawVerdict } from '../../../history/verdict';
import { formatTime } from '../../../common/time-format';
import type { ReplicaTracker } from '../../trackers/replica-tracker';
import { Violations } from '../violations';

/** An acknowledged write in the files that a node has set aside. */
interface DamagedWrite {
  readonly node: Address;
  readonly version: Version;
  /** ID of the event that reported the damage. */
  readonly event: number;
}

export class DamageIsNotHidden implements EventSink {
  readonly kinds = ['started', 'storageDamaged', 'invoked', 'completed'] as const;
  private readonly storages = new Map<Address, number>();
  /** The damaged writes of each node, by key. */
  private readonly damaged = new Map<Address, Map<string, DamagedWrite>>();
  /** Reads in progress that began after their key was damaged. */
  private readonly reads = new Map<string, DamagedWrite>();
  private readonly violations = new Violations();

  constructor(
    private readonly copies: ReplicaTracker,
    private readonly tickMicros?: number,
  ) {}

  on(event: ViewFor<DamageIsNotHidden>): void {
    const { kind, node } = event;
    if (kind === 'started') {
      // A wiped disk takes the damaged files with it.
      if (this.storages.get(node) !== event.storageId) this.damaged.delete(node);
      this.storages.set(node, event.storageId);
    } else if (kind === 'storageDamaged') this.onDamaged(node, event.id);
    else if (event.data.operation === 'read') {
      const read = `${node} ${event.data.client} ${event.data.request}`;
      if (kind === 'invoked') this.onInvoked(read, event.data.key);
      else this.onCompleted(read, event.data, event);
    }
  }

  verdict(): RawVerdict {
    const passed = 'no read reported a key in damaged files as absent';
    const what = 'reads to check: no read followed damage to an acknowledged write of its key';
    return this.violations.verdict('damageIsNotHidden', passed, what);
  }

  private onDamaged(node: Address, event: number): void {
    const writes = this.damaged.get(node) ?? new Map<string, DamagedWrite>();
    this.damaged.set(node, writes);
    for (const [key, { held, acknowledged: version, isWritten }] of this.copies.keys) {
      const own = held.get(node);
      if (isWritten && own !== undefined && compareVersions(own, version) >= 0)
        writes.set(key, { node, version, event });
    }
  }

  private onInvoked(read: string, key: string): void {
    const [write] = [...this.damaged.values()].flatMap((writes) => writes.get(key) ?? []);
    if (write !== undefined) this.reads.set(read, write);
  }

  private onCompleted(
    read: string,
    { key, reason, version }: StoreCompletedEvent,
    { id, time }: { readonly id: number; readonly time: number },
  ): void {
    const write = this.reads.get(read);
    this.reads.delete(read);
    if (write === undefined) return;
    this.violations.hasChecked = true;
    if (reason !== 'no such key') return;
    // A later delete or expiry leaves a tombstone that is at least as new, until it is purged.
    const { isWritten, acknowledged } = this.copies.keys.get(key)!;
    if (compareVersions(version, write.version) >= 0 || !isWritten) return;
    if (compareVersions(acknowledged, write.version) > 0) return;
    const description = `a read of ${JSON.stringify(key)} returned nothing at ${formatTime(time, this.tickMicros)}, though the damaged files of ${nodeName(write.node)} held its acknowledged write`;
    this.violations.add({ code: 'missingValue', key, description }, id, write.event);
  }
}
