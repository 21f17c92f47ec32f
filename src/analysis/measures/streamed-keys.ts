/**
 * Counts the keys that nodes received because the ring gave them those keys, or because they had lost
 * their data. Any other copy repairs a replica that was already responsible for its key.
 */

import type { Address } from '../../host/base/address';
import { eventKey, type EventView } from '../../host/base/events';
import type { Look } from '../../host/base/look';
import { storesKey } from '../state/replica-effects';
import type { ReplicaTracker } from '../state/replica-tracker';

export class StreamedKeys {
  count = 0;
  /** For each key, its replicas when it was first stored, and the nodes that have stored it since. */
  private readonly homes = new Map<string, readonly Address[]>();

  /** @param tracker must see each event first */
  constructor(private readonly tracker: ReplicaTracker) {}

  on(event: EventView): void {
    const { tracker } = this;
    const { kind, node } = event;
    if (kind === 'looked') this.onLook(event.data);
    else if (kind === 'handedOff') this.forget(event.data.key, node);
    else if (kind === 'storageDamaged' || (kind === 'started' && tracker.hosts.diskAtStart(node)))
      for (const { key } of tracker.keysOf(node)) this.forget(key, node);
    if (tracker.order !== undefined || !storesKey(event)) return;
    const isNew = this.addHome(eventKey(event)!, node);
    if (isNew && kind === 'copied' && event.data.from !== node) this.count++;
  }

  /** A look does not show how a record arrived, so a client's write to a new replica counts too. */
  private onLook({ changes }: Look): void {
    for (const { node, key, isStored } of changes) {
      if (!isStored) this.forget(key, node);
      else if (this.addHome(key, node)) this.count++;
    }
  }

  /** Returns whether the node was not responsible for the key before. */
  private addHome(key: string, node: Address): boolean {
    const homes = this.homes.get(key) ?? this.tracker.replicasOf(key);
    const isNew = !homes.includes(node);
    this.homes.set(key, isNew ? [...homes, node] : homes);
    return isNew;
  }

  private forget(key: string, node: Address): void {
    const others = this.homes.get(key)?.filter((each) => each !== node);
    if (others !== undefined) this.homes.set(key, others);
  }
}
