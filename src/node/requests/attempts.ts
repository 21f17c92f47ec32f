/**
 * Makes a failure of a write definite: a duplicate of a message gets the same response instead of
 * being executed again. A sender that retries on purpose knows that it cannot rely on a failure.
 */

import type { RequestId } from '../messages/store-messages';
import type { Version } from '../data/record';
import { allowance, type MemoryLimitOptions } from '../replica/memory-budget';
import { ReplyCache } from '../replica/reply-cache';
import { RequestMap } from '../messages/request-map';
import type { ChangeResponse } from './linearizable/messages';

type Done = (response: ChangeResponse) => void;

/** A stamp's writer never reuses a counter, so the two identify the command. */
export function requestIdOf({ storageId, counter }: Version): RequestId {
  return { client: storageId, request: counter };
}

export class Attempts {
  private readonly running = new RequestMap<Done[]>();
  private readonly finished: ReplyCache<RequestId & { readonly response: ChangeResponse }>;

  constructor(options: MemoryLimitOptions) {
    this.finished = new ReplyCache(
      ({ response }) => response.result?.previous.length ?? 0,
      allowance(options, 'replyCache'),
    );
  }

  /**
   * Calls `execute` unless the request is running or has a response that still holds.
   * @param done may be called synchronously
   */
  run(id: RequestId, isRetry: boolean, done: Done, execute: (done: Done) => void): void {
    const running = this.running.get(id);
    const known = this.finished.get(id)?.response;
    if (running !== undefined) running.push(done);
    else if (known !== undefined && (!isRetry || known.outcome === 'ok')) done(known);
    else {
      const waiting = [done];
      this.running.set(id, waiting);
      execute((response) => {
        this.running.delete(id);
        this.finished.add({ client: id.client, request: id.request, response });
        for (const each of waiting) each(response);
      });
    }
  }
}
