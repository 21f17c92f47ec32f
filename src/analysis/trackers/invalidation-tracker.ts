/** Finds cache entries that the `invalidate` policy should have removed. */

import { type Address, clientNumber, nodeName } from '../../host/base/address';
import type { CacheEvent } from '../../node/client/cache/cache-events';
import type { EventSink, ViewFor } from '../../host/base/events';
import { covers } from '../../hash-table/data/record';
import type { Version } from '../../host/stored-record';

/** A client's latest entry for a key. */
export interface TrackedEntry {
  /** The node that must invalidate the entry. */
  readonly from: Address;
  readonly version: Version;
  /** When that node first stored a newer version or went down, and which of the two happened. */
  outdated?: { readonly time: number; readonly event: number; readonly cause: string };
  /** Whether the client has received an invalidation from that node since then. */
  isInvalidated: boolean;
}

/** A version that a replica stores, and the event that last showed it. */
interface Stored {
  readonly version: Version;
  readonly time: number;
  readonly event: number;
}

interface KeyState {
  /** By client number. */
  readonly entries: Map<number, TrackedEntry>;
  readonly stored: Map<Address, Stored>;
  /** The ID of the latest invalidation, by client number and node. */
  readonly invalidations: Map<string, number>;
}

export class InvalidationTracker implements EventSink {
  readonly kinds = [
    ...['cacheFilled', 'cacheInvalidated', 'served', 'copied'],
    ...['handedOff', 'purged', 'crashed', 'stopped'],
  ] as const;
  private readonly keys = new Map<string, KeyState>();
  /** The keys that each node has stored, or served to a cache, since it last went down. */
  private readonly touchedBy = new Map<Address, Set<KeyState>>();

  entryOf(client: number, key: string): TrackedEntry | undefined {
    return this.keys.get(key)?.entries.get(client);
  }

  on({ kind, id, time, node, data }: ViewFor<InvalidationTracker>): void {
    if (kind === 'crashed' || kind === 'stopped') {
      for (const { entries, stored } of this.touchedBy.get(node) ?? []) {
        stored.delete(node);
        for (const entry of entries.values())
          if (entry.from === node) entry.outdated ??= { time, event: id, cause: 'went down' };
      }
      this.touchedBy.delete(node);
      return;
    }
    const state = this.stateOf(data.key);
    const replica = kind === 'cacheFilled' ? data.from : node;
    this.touchedBy.getOrInsertComputed(replica, () => new Set()).add(state);
    if (kind === 'handedOff' || kind === 'purged') state.stored.delete(node);
    else if (kind === 'served' || kind === 'copied') {
      const { version } = data;
      const known = state.stored.get(node);
      if (known !== undefined && covers(known.version, version)) return;
      state.stored.set(node, { version, time, event: id });
      for (const entry of state.entries.values()) compare(entry, state);
    } else onCacheEvent(state, clientNumber(node), id, data);
  }

  private stateOf(key: string): KeyState {
    return this.keys.getOrInsertComputed(key, () => ({
      entries: new Map(),
      stored: new Map(),
      invalidations: new Map(),
    }));
  }
}

function onCacheEvent(state: KeyState, client: number, id: number, event: CacheEvent): void {
  if (!('from' in event)) return;
  const { from } = event;
  const link = `${client} ${nodeName(from)}`;
  if (event.kind === 'cacheInvalidated') state.invalidations.set(link, id);
  else state.entries.set(client, { from, version: event.version, isInvalidated: false });
  const entry = state.entries.get(client);
  if (entry?.from !== from) return;
  compare(entry, state);
  // The invalidation may have overtaken the reply that filled the entry.
  entry.isInvalidated = (state.invalidations.get(link) ?? 0) > (entry.outdated?.event ?? Infinity);
}

function compare(entry: TrackedEntry, { stored }: KeyState): void {
  const found = stored.get(entry.from);
  if (found === undefined || covers(entry.version, found.version)) return;
  entry.outdated ??= { time: found.time, event: found.event, cause: 'stored a newer version' };
}
