/** Implements the RESP server's `KeyValueStore` interface with a client of a remote cluster. */

import type { CacheStats } from '../../node/client/cache/read-cache';
import {
  CALL_TIMEOUT_TICKS,
  type CallResult,
  type ClientCall,
} from '../../node/client/cluster-client';
import type { Change } from '../../node/data/change';
import type { StoredRecord } from '../../node/data/record';
import type { SocketHost } from '../client/socket-host';
import type { Info } from '../info';
import type {
  ChangeAnswer,
  KeyPage,
  KeyValueStore,
  StoreFailure,
  StoreResult,
} from '../key-value-store';

type Done = (answer: StoreResult) => void;

export class ProxyStore implements KeyValueStore {
  constructor(private readonly host: SocketHost) {}

  read(key: string, done: Done): void {
    this.submit({ kind: 'read', key }, done);
  }

  put(
    key: string,
    value: string,
    expiresAt: number | undefined,
    done: Done,
    context?: StoredRecord,
  ): void {
    const ttlTicks = expiresAt === undefined ? 0 : Math.max(1, expiresAt - Date.now());
    this.submit({ kind: 'put', key, value, ttlTicks, expiresAt: expiresAt ?? 0, context }, done);
  }

  remove(key: string, done: Done): void {
    this.submit({ kind: 'delete', key }, done);
  }

  change(key: string, change: Change, done: (answer: ChangeAnswer) => void): void {
    this.host.submit({ kind: 'change', key, change }, CALL_TIMEOUT_TICKS, (result) => {
      done(result.changed ? { outcome: 'ok', result: result.changed } : toFailure(result));
    });
  }

  scan(from: number, count: number, done: (page: KeyPage | undefined) => void): void {
    this.host.submit(
      { kind: 'scan', from, count },
      CALL_TIMEOUT_TICKS,
      ({ outcome, keys, number }) => {
        done(outcome === 'ok' ? { keys, next: number } : undefined);
      },
    );
  }

  count(done: (keys: number | undefined) => void): void {
    this.scan(0, 0, (page) => {
      done(page?.next);
    });
  }

  info(): Info {
    const { client } = this.host;
    const stats = client.cache?.stats();
    return {
      Cluster: { owner_addresses: client.owners().join(' ') },
      ...(stats && { Cache: cacheInfo(stats) }),
    };
  }

  private submit(call: ClientCall, done: Done): void {
    this.host.submit(call, CALL_TIMEOUT_TICKS, (result) => {
      done(toStoreResult(result));
    });
  }
}

function cacheInfo({ wastedPrefetches, ...others }: CacheStats): Info[string] {
  const fields = Object.entries({ ...others, wasted_prefetches: wastedPrefetches });
  return Object.fromEntries(fields.map(([name, value]) => [`cache_${name}`, value]));
}

function toStoreResult(result: CallResult): StoreResult {
  const { outcome, value, expiresAt, siblings } = result;
  if (outcome === 'ok') return { outcome, value, expiresAt: expiresAt || undefined, siblings };
  return outcome === 'missing' ? { outcome, siblings } : toFailure(result);
}

function toFailure({ outcome, reason }: CallResult): StoreFailure {
  return {
    outcome: outcome === 'failed' ? outcome : 'unknown',
    reason: reason || 'no node responded',
  };
}
