/** Finds out whether a cluster serves the reads of a client that has a cache. */

import { CACHE_DEFAULTS } from '../../node/client/cache/cache-options';
import { CALL_TIMEOUT_TICKS } from '../../node/client/cluster-client';
import { SocketHost, type SocketHostOptions } from '../client/socket-host';
import { readCommand } from '../../hash-table/requests/command';

export class CacheProbe {
  /** Whether a node has answered the probe without rejecting the cache. */
  hasPassed = false;
  /** A separate client, so that the probe does not appear in the statistics of the real cache. */
  private readonly host: SocketHost;
  private isClosed = false;

  constructor(
    options: SocketHostOptions,
    private readonly onRejected: () => void,
  ) {
    const cache = { ...CACHE_DEFAULTS, policy: 'ttl' } as const;
    this.host = new SocketHost({ ...options, cache, onNodeStatus: () => undefined });
    this.read();
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.host.close();
  }

  private read(): void {
    this.host.submit(readCommand('any-key'), CALL_TIMEOUT_TICKS, ({ isAbandoned, reason }) => {
      // Leave the client's call stack before closing it or calling it again.
      queueMicrotask(() => {
        if (this.isClosed) return;
        // A node checks the cache first, so any other reason also shows that it is allowed.
        if (isAbandoned && reason === '') {
          this.read();
          return;
        }
        this.close();
        if (reason === 'cache with vector clocks') this.onRejected();
        else this.hasPassed = true;
      });
    });
  }
}
