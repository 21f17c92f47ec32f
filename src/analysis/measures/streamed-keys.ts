/**
 * Counts the keys that nodes received because the ring gave them those keys, or because they had lost
 * their data. Any other copy repairs a replica that was already responsible for its key.
 */

import type { Address } from '../../host/base/address';
import { eventKey, type EventView } from '../../host/base/events';
import { storesKey } from '../state/replica-effects';
import type { ReplicaTracker } from '../state/replica-tracker';

export class StreamedKeys {
  count = 0;
  /** For each key, its replicas when it was first stored, and the nodes that have stored it since. */
  private readonly homes = new Map<string, readonly Address[]>();

  /** @param tracker must see each event first */
  constructor(private readonly tracker: ReplicaTracker) {}

  on(event: EventView): void {
    const { tracker, homes } = this;
    const { kind, node } = event;
    if (kind === 'handedOff') this.forget(event.data.key, node);
    else if (kind === 'storageDamaged' || (kind === 'started' && tracker.hosts.diskAtStart(node)))
      for (const { key } of tracker.keysOf(node)) this.forget(key, node);
    if (!storesKey(event)) return;
    const key = eventKey(event)!;
    if (!homes.has(key)) homes.set(key, tracker.replicasOf(key));
    if (homes.get(key)!.includes(node)) return;
    homes.set(key, [...homes.get(key)!, node]);
    if (kind === 'copied' && event.data.from !== node) this.count++;
  }

  private forget(key: string, node: Address): void {
    const others = this.homes.get(key)?.filter((each) => each !== node);
    if (others !== undefined) this.homes.set(key, others);
  }
}
