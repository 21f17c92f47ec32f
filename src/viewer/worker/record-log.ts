/** Reads the records of the built-in store from the nodes themselves, while the run is simulated. */

import { min } from 'd3-array';
import type { Application } from '../../application/application';
import { builtInNodeAt } from '../../application/built-in-node';
import { dropsKey, storesKey } from '../../analysis/state/replica-effects';
import type { Address } from '../../host/base/address';
import type { EventSink, ViewFor } from '../../host/base/events';
import type { StoredRecord } from '../../host/stored-record';

interface Entry {
  /** ID of the event from which the node holds the record. */
  readonly id: number;
  readonly record: StoredRecord | undefined;
}

/** The keys of one node that have a TTL, with their deadlines. None is before `earliest`. */
interface Deadlines {
  readonly byKey: Map<string, number>;
  earliest: number;
}

/** With this log, seeking backward needs no rerun. Records are immutable, so it copies none. */
export class RecordLog implements EventSink {
  readonly kinds = [
    'started',
    'served',
    'copied',
    'recalled',
    'handedOff',
    'purged',
    'tombstoned',
  ] as const;
  private readonly entries = new Map<string, Map<Address, Entry[]>>();
  /** The changes that the current handler has announced. It may not have made them yet. */
  private announced: { id: number; node: Address; key: string }[] = [];
  /** The IDs of the events at which each node started, with nothing in memory. */
  private readonly starts = new Map<Address, number[]>();
  /** The nodes that are loading their records from disk, which no event need announce. */
  private readonly loading = new Set<Address>();
  private readonly deadlines = new Map<Address, Deadlines>();

  /** @param eventsMax the number of events after which the log ends */
  constructor(
    private readonly application: Application,
    private readonly eventsMax = Infinity,
  ) {}

  on(event: ViewFor<RecordLog>): void {
    const { id, node } = event;
    if (event.kind === 'started') {
      this.starts.getOrInsert(node, []).push(id);
      this.deadlines.delete(node);
      this.loading.add(node);
    } else if (event.kind === 'tombstoned' || storesKey(event) || dropsKey(event))
      this.announced.push({ id, node, key: event.data.key });
  }

  afterHandler(_: number, node: Address): void {
    for (const { id, node, key } of this.announced.splice(0)) this.read(id, node, key);
    const { count } = this.application.kernel.log;
    if (this.loading.has(node) && this.replicaAt(node)?.recovering === false) {
      this.loading.delete(node);
      for (const [key, holders] of this.entries) if (holders.has(node)) this.read(count, node, key);
    }
    this.readExpired(count, node);
  }

  /** No event announces that a value has expired. */
  private readExpired(id: number, node: Address): void {
    const { kernel } = this.application;
    const deadlines = this.deadlines.get(node);
    if (deadlines === undefined) return;
    const now = kernel.machineOf(node).clock.wall(kernel.now);
    if (now < deadlines.earliest) return;
    for (const [key, time] of deadlines.byKey) if (time <= now) this.read(id, node, key);
    deadlines.earliest = min(deadlines.byKey.values()) ?? Infinity;
  }

  /** Returns the record that a running node holds after the first `place` events. */
  recordAt(place: number, node: Address, key: string): StoredRecord | undefined {
    const entry = this.entries
      .get(key)
      ?.get(node)
      ?.findLast(({ id }) => id <= place);
    const start = this.starts.get(node)?.findLast((id) => id <= place) ?? 0;
    return entry !== undefined && entry.id >= start ? entry.record : undefined;
  }

  private replicaAt(node: Address) {
    const { kernel, deployment } = this.application;
    return builtInNodeAt(kernel, deployment, node)?.store?.replica;
  }

  private read(id: number, node: Address, key: string): void {
    if (id > this.eventsMax) return;
    const record = this.replicaAt(node)?.peek(key);
    const entries = this.entries.getOrInsert(key, new Map()).getOrInsert(node, []);
    if (record !== this.recordAt(id, node, key)) entries.push({ id, record });
    const time = record?.siblings
      ? min(record.siblings, (each) => each.expiresAt)
      : record?.expiresAt;
    if (time === undefined) this.deadlines.get(node)?.byKey.delete(key);
    else {
      const deadlines = this.deadlines.getOrInsert(node, { byKey: new Map(), earliest: time });
      deadlines.byKey.set(key, time);
      deadlines.earliest = Math.min(deadlines.earliest, time);
    }
  }
}
