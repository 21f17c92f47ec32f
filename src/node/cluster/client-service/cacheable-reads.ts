/** Builds a node's reply to a read whose result the client wants to cache. */

import type { RequestContext } from '../../../hash-table/requests/request-context';
import { covers, isSameVersion, NO_VERSION } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';
import type { ClientRead, StepResult } from '../../../hash-table/messages/client-messages';
import type { ClientCacheable } from '../../../hash-table/messages/cache-messages';
import type { ReaderTable } from './reader-table';

export class CacheableReads {
  constructor(
    private readonly context: RequestContext,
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
    const { clock, host } = this.context;
    const lifetimeTicks = clock.wall.isTrusted() ? Math.max(0, expiresAt - host.wallNow()) : 0;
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
    const { context } = this;
    const stored = context.replica.peek(key)?.version ?? NO_VERSION;
    const replicas = context.ring().preferenceList(key, context.options.replicas);
    return covers(version, stored) && replicas.some(({ address }) => address === context.host.self);
  }
}
