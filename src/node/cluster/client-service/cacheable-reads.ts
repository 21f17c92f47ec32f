/** Builds a node's reply to a read whose result the client wants to cache. */

import type { Host } from '../../host/host';
import type { Node } from '../../node';
import { covers, isSameVersion, NO_VERSION, type Version } from '../../data/record';
import type { ClientRead, StepResult } from '../../messages/client-messages';
import type { ClientCacheable } from '../../messages/cache-messages';
import type { ReaderTable } from './reader-table';

export class CacheableReads {
  constructor(
    private readonly host: Pick<Host, 'self' | 'wallNow'>,
    private readonly node: Pick<Node, 'canStamp' | 'recordOf' | 'replicasOf'>,
    private readonly replicas: number,
    private readonly readers: ReaderTable,
  ) {}

  /**
   * Returns undefined unless the client has a cache and the read has succeeded.
   * @param result has the version that the quorum returned, which may be that of a tombstone
   */
  replyTo(read: ClientRead, result: StepResult, epoch: number): ClientCacheable | undefined {
    const { client, request, key, cache } = read;
    const { outcome, version, expiresAt } = result;
    if (cache === undefined || (outcome !== 'ok' && outcome !== 'missing')) return undefined;
    const { known, reader } = cache;
    // A duration, unlike an expiry time, does not depend on the client's wall clock.
    const lifetimeTicks = this.node.canStamp() ? Math.max(0, expiresAt - this.host.wallNow()) : 0;
    const isTracked = reader !== 0 && this.willSeeNextWrite(key, version);
    const session = isTracked ? this.readers.track(`${client} ${reader}`, key, version) : 0;
    const value = isSameVersion(known, version) ? '' : result.value;
    const kind = 'clientCacheable';
    return {
      kind,
      request,
      epoch,
      outcome,
      value,
      version,
      expiresAt,
      cache: { lifetimeTicks, session },
    };
  }

  /** Whether this node is a replica of the key, and has not yet stored a newer version. */
  private willSeeNextWrite(key: string, version: Version): boolean {
    const { node, host, replicas } = this;
    const stored = node.recordOf(key)?.version ?? NO_VERSION;
    return covers(version, stored) && node.replicasOf(key, replicas).includes(host.self);
  }
}
