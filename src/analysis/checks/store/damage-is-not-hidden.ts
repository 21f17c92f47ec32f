/**
 * Checks that no read reports a key as absent while its acknowledged write is in damaged files.
 * Unlike durability, this must hold however many disks fail: the read may fail instead. It applies
 * to every coordinator, whether or not that node reports itself as healthy.
 */

import { type Address, nodeName } from '../../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import { covers } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';
import type { RawVerdict } from '../../../history/verdict';
import { formatTime } from '../../../common/time-format';
import { proposedWrite, splitVersion } from '../../state/acknowledged-writes';
import type { ReplicaTracker } from '../../state/replica-tracker';
import { Violations } from '../violations';

/** A write in the damaged files of a node. */
interface DamagedWrite {
  readonly node: Address;
  readonly version: Version;
  /** ID of the event that reported the damage. */
  readonly event: number;
}

export class DamageIsNotHidden implements EventSink {
  readonly kinds = [
    'started',
    'changed',
    'storageDamaged',
    'proposed',
    'invoked',
    'completed',
  ] as const;
  /** The bit rot that each node will read at its next start, even if it notices nothing. */
  private readonly rotEvents = new Map<Address, number>();
  /** The keys for which a delete or a TTL has been requested. */
  private readonly removable = new Set<string>();
  /** The damaged writes of each node, by key. */
  private readonly damaged = new Map<Address, Map<string, DamagedWrite>>();
  /** Reads in progress that began after their key was damaged. */
  private readonly reads = new Map<string, DamagedWrite>();
  private readonly violations = new Violations();

  /** @param copies must see each event before this check does */
  constructor(
    private readonly copies: ReplicaTracker,
    private readonly tickMicros?: number,
  ) {}

  on(event: ViewFor<DamageIsNotHidden>): void {
    const { kind, id, node, data } = event;
    if (kind === 'started') this.onStarted(node);
    else if (kind === 'storageDamaged') this.onDamaged(node, id);
    else if (kind === 'changed') {
      if (event.data.rot !== undefined) this.rotEvents.set(node, id);
    } else if (kind === 'proposed') {
      const write = proposedWrite(data);
      if (write && (!write.isValue || write.expiresAt < Infinity)) this.removable.add(data.key);
    } else if (data.operation === 'read') {
      const read = `${node} ${data.client} ${data.request}`;
      if (kind === 'invoked') this.onInvoked(read, data.key);
      else this.onCompleted(read, event);
    } else if (kind === 'invoked' && (data.operation === 'delete' || data.options?.ttlTicks))
      this.removable.add(data.key);
  }

  verdict(): RawVerdict {
    const passed = 'no read reported a key in damaged files as absent';
    const what = 'reads to check: no read followed damage to an acknowledged write of its key';
    return this.violations.verdict('damageIsNotHidden', passed, what);
  }

  private onStarted(node: Address): void {
    const rot = this.rotEvents.get(node);
    // A wiped disk takes the damaged files with it.
    if (this.copies.hosts.diskAtStart(node)) this.damaged.delete(node);
    else if (rot !== undefined) this.onDamaged(node, rot);
    this.rotEvents.delete(node);
  }

  private onDamaged(node: Address, event: number): void {
    const writes = this.damaged.getOrInsertComputed(node, () => new Map());
    for (const { key, held } of this.copies.heldBy(node)) {
      const version = held.get(node)!;
      if (covers(version, writes.get(key)?.version ?? version))
        writes.set(key, { node, version, event });
    }
  }

  private onInvoked(read: string, key: string): void {
    const state = this.copies.keys.get(key);
    this.reads.delete(read);
    if (state?.isWritten !== true) return;
    const values = splitVersion(state.acknowledged).filter(
      ({ vector }) => vector?.[0]?.hasSibling !== false,
    );
    const write = [...this.damaged.values()]
      .flatMap((writes) => writes.get(key) ?? [])
      .find(({ version }) => values.some((value) => covers(version, value)));
    if (write !== undefined) this.reads.set(read, { ...write, version: state.acknowledged });
  }

  private onCompleted(read: string, { id, time, data }: EventView<'completed'>): void {
    const { key, reason, version } = data;
    const write = this.reads.get(read);
    this.reads.delete(read);
    if (write === undefined) return;
    const isAbsent = reason === 'no such key';
    // A later delete or expiry leaves a tombstone that is at least as new, until it is purged.
    const { isWritten, expiresAt } = this.copies.keys.get(key)!;
    const hasTombstone = this.removable.has(key) && covers(version, write.version);
    const isRemoved = hasTombstone || !isWritten || expiresAt <= time;
    this.violations.examined++;
    if (!isAbsent || isRemoved) return;
    const description = `a read of ${JSON.stringify(key)} returned nothing at ${formatTime(time, this.tickMicros)}, though the damaged files of ${nodeName(write.node)} held its acknowledged write`;
    this.violations.add({ code: 'missingValue', key, description }, id, write.event);
  }
}
