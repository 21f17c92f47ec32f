/** Tracks which version of a key each node holds at the end of a run, and since when. */

import { nodeName } from '../../../host/base/address';
import type { StorageEvent } from '../../../hash-table/storage/storage-events';
import type { Version } from '../../../host/stored-record';
import type { StoreEvent } from '../../../hash-table/messages/store-events';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import { isRestore } from '../../state/hosts';
import type { Moment } from '../times';
import { WriteVersions } from '../../state/write-versions';

/** A node's current version of the key, with the event that last changed it. */
export interface Holding extends Moment {
  readonly node: string;
  readonly version: Version | undefined;
  /**
   * A phrase that says how the node lost the key, such as `purged the tombstone`. Empty if
   * the node still holds the key.
   */
  readonly how: string;
  /** The version that the node lost. */
  readonly lost?: Version;
}

export class KeyHolders implements EventSink {
  readonly kinds = [
    'served',
    'completed',
    'copied',
    'handedOff',
    'purged',
    'started',
    'changed',
    'recovered',
    'recalled',
  ] as const;
  readonly writes = new WriteVersions();
  readonly holdings = new Map<string, Holding>();
  /** When each node last served a request for the key or received the key from another replica. */
  readonly lastSeen = new Map<string, Moment>();
  private readonly storages = new Map<number, number>();

  constructor(private readonly key: string) {}

  on(event: ViewFor<KeyHolders>): void {
    if (event.kind === 'started') this.onStarted(event);
    else if (isRestore(event)) this.lose(event, 'was restored from a backup');
    else if (event.kind !== 'changed') this.onStoreEvent(event, event.data);
  }

  private onStarted(event: EventView<'started'>): void {
    const { node, storageId: storage } = event;
    const before = this.storages.get(node) ?? storage;
    this.storages.set(node, storage);
    if (before !== storage) this.lose(event, 'restarted with an empty disk');
  }

  private onStoreEvent(event: EventView, data: StoreEvent | StorageEvent): void {
    if (data.kind === 'recovered') {
      // Treat the key as lost when WAL replay begins. If the key survived, a later `recalled` event
      // marks it as held again.
      this.lose(event, 'lost its latest version during recovery');
    } else if ('key' in data && data.key === this.key) this.onKey(event, data);
  }

  private onKey(event: EventView, data: StoreEvent | StorageEvent): void {
    const { id, time } = event;
    const node = nodeName(event.node);
    switch (data.kind) {
      case 'completed':
        this.writes.on(id, data);
        return;
      case 'served':
        this.writes.on(id, data);
        this.lastSeen.set(node, { id, time });
        if (data.operation !== 'read' && data.outcome === 'ok') this.hold(event, data.version);
        return;
      case 'copied':
        this.lastSeen.set(node, { id, time });
        this.hold(event, data.version);
        return;
      case 'recalled':
        this.hold(event, data.version);
        return;
      case 'handedOff':
        this.lose(event, 'dropped the key after a handoff');
        return;
      case 'purged':
        this.lose(event, 'purged the tombstone');
    }
  }

  private hold({ id, time, node: address }: EventView, version: Version): void {
    const node = nodeName(address);
    this.holdings.set(node, { node, id, time, version, how: '' });
  }

  private lose({ id, time, node: address }: EventView, how: string): void {
    const node = nodeName(address);
    const before = this.holdings.get(node);
    if (before?.version !== undefined) {
      this.holdings.set(node, { node, id, time, version: undefined, how, lost: before.version });
    }
  }
}
