/**
 * Tracks the hints stored for one key. It must observe the whole run, because a hint outlives the
 * operation that created it.
 */

import { nodeName } from '../../host/base/address';
import { compareVersions } from '../../hash-table/data/record';
import type { Version } from '../../host/stored-record';
import type { StoreEvent } from '../../hash-table/messages/store-events';
import type { RequestId } from '../../hash-table/messages/store-messages';
import type { EventSink, EventView, ViewFor } from '../../host/base/events';
import { type OperationResultEvent, WriteVersions } from '../../analysis/state/write-versions';
import { Hosts } from '../../analysis/state/hosts';

/**
 * What finally happened to a hint. `lost` means that the node storing it restarted with an empty
 * disk.
 */
export interface HintEnd {
  readonly how: 'delivered' | 'expired' | 'replaced' | 'lost';
  readonly id: number;
  readonly time: number;
}

/** A hint: a write that `node` stores until it can deliver it to the intended replica, `home`. */
export interface TrackedHint {
  /** Id of the `hinted` event. */
  readonly id: number;
  readonly time: number;
  readonly node: string;
  readonly home: string;
  readonly version: Version;
  /** What finally happened to the hint; undefined if it is still pending at the end of the run. */
  end: HintEnd | undefined;
}

type HintEvent = Extract<StoreEvent, { readonly kind: 'hinted' | 'hintDelivered' | 'hintExpired' }>;

export class HintTracker implements EventSink {
  readonly kinds = [
    'started',
    'hinted',
    'hintDelivered',
    'hintExpired',
    'served',
    'completed',
  ] as const;
  readonly all: TrackedHint[] = [];
  private readonly byEvent = new Map<number, TrackedHint>();
  /** Pending hints, keyed by holder and target replica. */
  private readonly open = new Map<string, TrackedHint>();
  private readonly writes = new WriteVersions();
  private readonly hosts = new Hosts();

  constructor(private readonly key: string) {}

  on(event: ViewFor<HintTracker>): void {
    if (event.kind === 'started') {
      this.onStarted(event);
      return;
    }
    const data = event.data;
    if (data.key !== this.key) return;
    if (data.kind === 'served' || data.kind === 'completed') this.writes.on(event.id, data);
    else this.onHint(event, data);
  }

  /** Returns the hint that the event with this id refers to. */
  of(event: number): TrackedHint | undefined {
    return this.byEvent.get(event);
  }

  /** Returns the write that a hint carries, or undefined if no event reported its version. */
  writeOf({ version }: TrackedHint): OperationResultEvent | undefined {
    return this.writes.of(version)?.result;
  }

  /** Whether the hint may carry this request's write. Also true if the hint's write is unknown. */
  mayBelongTo(hint: TrackedHint, { client, request }: RequestId): boolean {
    const write = this.writeOf(hint);
    return write === undefined || (write.client === client && write.request === request);
  }

  /** Returns the hint that a node held at the time of an event. */
  heldAt(node: string, event: number): TrackedHint | undefined {
    return this.all.find((hint) => {
      return hint.node === node && hint.id < event && (hint.end?.id ?? Infinity) > event;
    });
  }

  private onStarted(event: EventView): void {
    const { id, time, node } = event;
    this.hosts.on(event);
    if (this.hosts.diskAtStart(node) === undefined) return;
    for (const hint of [...this.open.values()]) {
      if (hint.node === nodeName(node)) this.end(hint, { how: 'lost', id, time });
    }
  }

  private onHint({ id, time, node: address }: EventView, data: HintEvent): void {
    const node = nodeName(address);
    const home = nodeName(data.home);
    const before = this.open.get(`${node} ${home}`);
    if (data.kind !== 'hinted') {
      const how = data.kind === 'hintDelivered' ? 'delivered' : 'expired';
      if (before !== undefined) this.end(before, { how, id, time });
      return;
    }
    const { version } = data;
    if (before !== undefined && compareVersions(before.version, version) === 0) {
      // A retry of the write stored the same version again, so link this event to the existing
      // hint.
      this.byEvent.set(id, before);
      return;
    }
    if (before !== undefined) this.end(before, { how: 'replaced', id, time });
    const hint: TrackedHint = { id, time, node, home, version, end: undefined };
    this.all.push(hint);
    this.byEvent.set(id, hint);
    this.open.set(`${node} ${home}`, hint);
  }

  private end(hint: TrackedHint, end: HintEnd): void {
    hint.end = end;
    this.open.delete(`${hint.node} ${hint.home}`);
    if (!this.byEvent.has(end.id)) this.byEvent.set(end.id, hint);
  }
}
