/**
 * Remembers the results of writes, so that a duplicated message cannot apply a write that was
 * reported as failed. A deliberate retry of a failed write runs again.
 */

import type { Audit } from '../../host/base/audit';
import type { Version } from '../../host/stored-record';
import { RequestMap } from '../messages/request-map';
import type { RequestId } from '../messages/store-messages';
import { ReplyCache } from '../replica/reply-cache';
import type { RetryMemory } from '../replica/retry-memory';
import type { Done, Result } from './command';

/** A stamp's writer never reuses a counter, so the two identify the command. */
export function requestIdOf({ storageId, counter }: Version): RequestId {
  return { client: storageId, request: counter };
}

export class Attempts {
  private readonly running = new RequestMap<Done[]>();
  private readonly finished: ReplyCache<RequestId & { readonly result: Result }>;

  constructor(memory: RetryMemory) {
    this.finished = new ReplyCache(({ result }) => result.previous.length, memory);
  }

  get isBusy(): boolean {
    return this.running.values().next().done !== true;
  }

  audit(audit: Audit, limitTicks: number): void {
    for (const attempt of this.running.values())
      audit.requireEnd(limitTicks, 'attemptsEnd', attempt);
  }

  /**
   * Calls `execute` unless the request is running or has a result that still holds. The result of a
   * read is not kept.
   * @param done may be called synchronously
   * @param storedBytesMax a request that was deferred for its size runs again if it fits this limit
   */
  run(
    id: RequestId,
    attempt: 'first' | 'retry' | 'read',
    done: Done,
    execute: (done: Done) => void,
    storedBytesMax = Infinity,
  ): void {
    const running = this.running.get(id);
    const known = this.finished.get(id)?.result;
    const isLifted = known?.storedBytes !== undefined && known.storedBytes <= storedBytesMax;
    if (running !== undefined) running.push(done);
    else if (known !== undefined && !isLifted && (attempt === 'first' || known.outcome === 'ok'))
      done(known);
    else {
      const waiting = [done];
      this.running.set(id, waiting);
      execute((result) => {
        this.running.delete(id);
        if (attempt !== 'read')
          this.finished.add({ client: id.client, request: id.request, result });
        for (const each of waiting) each(result);
      });
    }
  }
}
