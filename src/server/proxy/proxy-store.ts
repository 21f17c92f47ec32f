/** Implements the RESP server's `KeyValueStore` interface with a client of a remote cluster. */

import type { CacheStats } from '../../node/client/cache/read-cache';
import { CALL_TIMEOUT_TICKS } from '../../node/client/cluster-client';
import type { Cancel, Command, Done } from '../../hash-table/requests/command';
import type { SocketHost } from '../client/socket-host';
import type { Info } from '../../node/redis/commands/info';
import type { KeyPage, KeyValueStore } from '../../node/redis/key-value-store';

export class ProxyStore implements KeyValueStore {
  constructor(private readonly host: SocketHost) {}

  submit(command: Command, done: Done): Cancel {
    const request = this.host.submit(
      command,
      CALL_TIMEOUT_TICKS - (command.waitedTicks ?? 0),
      done,
    );
    return () => {
      this.host.client.abandon([request]);
    };
  }

  scan(from: number, count: number, done: (page: KeyPage | undefined) => void): void {
    this.host.submit({ operation: 'scan', from, count }, CALL_TIMEOUT_TICKS, ({ page }) => {
      done(page);
    });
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
}

function cacheInfo({ wastedPrefetches, ...others }: CacheStats): Info[string] {
  const fields = Object.entries({ ...others, wasted_prefetches: wastedPrefetches });
  return Object.fromEntries(fields.map(([name, value]) => [`cache_${name}`, value]));
}
