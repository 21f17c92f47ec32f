/**
 * Idempotency check: a client request takes effect once, however often it is retried. All
 * successful responses to a request must report the same version. For an uncontended put, they must
 * also report the same replaced value; under contention, only some attempts may have seen the other
 * write. Scripted operations are never retried, so they are not checked.
 */

import { compareVersions } from '../../../node/store/record';
import type { StoreCompletedEvent } from '../../../node/store/events';
import type { EventSink, EventView } from '../../../node/events';
import { Violations } from '../violations';
import { UncontendedWrites } from '../trackers/uncontended-writes';
import { requestKey, type RequestKey } from '../../../history/request-key';
import type { RawVerdict } from '../../../history/verdict';

const CHECK = 'oneVersionPerRequest';
/** Maximum number of answered writes to remember. The oldest is evicted. */
const ANSWERED_MAX = 10_000;

/** A successful response to a request. */
interface WriteResponse {
  readonly payload: StoreCompletedEvent;
  readonly event: number;
}

export class OneVersionPerRequest implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered'];
  /** Writes that may still get responses, each with its first successful response. */
  private readonly writes = new Map<RequestKey, WriteResponse | undefined>();
  /**
   * Writes for which the client has already received a response. Coordinators of other attempts may
   * still respond.
   */
  private readonly answered = new Set<RequestKey>();
  private readonly uncontended = new UncontendedWrites();
  private readonly violations = new Violations();

  on({ kind, id, data }: EventView): void {
    const payload = data as StoreCompletedEvent;
    if (payload.operation === 'read') return;
    const name = requestKey(payload);
    if (kind === 'invoked') this.uncontended.onInvoked(payload);
    else if (payload.client === 0) return;
    else if (kind === 'asked') this.onAsked(name, payload);
    else if (kind === 'answered') this.onAnswered(name, payload);
    else if (payload.outcome === 'ok' && this.writes.has(name))
      this.onOk(name, { payload, event: id });
  }

  verdict(): RawVerdict {
    return this.violations.verdict(
      CHECK,
      'no request was applied twice or got conflicting responses',
      'writes to check: no client write was acknowledged',
    );
  }

  private onOk(name: RequestKey, answer: WriteResponse): void {
    this.violations.hasChecked = true;
    const first = this.writes.get(name);
    if (first === undefined) this.writes.set(name, answer);
    else {
      const difference = describeConflict(
        first.payload,
        answer.payload,
        this.uncontended.has(name),
      );
      if (difference === undefined) return;
      const { request, client, operation } = answer.payload;
      const what = `request ${request} of client ${client} (${operation})`;
      this.violations.add(`${what} ${difference}`, answer.event, first.event);
    }
  }

  private onAsked(name: RequestKey, payload: StoreCompletedEvent): void {
    this.writes.set(name, undefined);
    this.uncontended.onAsked(name, payload);
  }

  private onAnswered(name: RequestKey, payload: StoreCompletedEvent): void {
    this.uncontended.onAnswered(name, payload);
    this.answered.add(name);
    if (this.answered.size <= ANSWERED_MAX) return;
    const [oldest] = this.answered;
    this.answered.delete(oldest!);
    this.writes.delete(oldest!);
    this.uncontended.forget(oldest!);
  }
}

/** Describes how two responses to the same request conflict, or returns undefined if they agree. */
function describeConflict(
  a: StoreCompletedEvent,
  b: StoreCompletedEvent,
  isUncontended: boolean,
): string | undefined {
  if (compareVersions(a.version, b.version) !== 0) return 'was applied as two separate writes';
  if (!isUncontended || a.replaced === undefined || b.replaced === undefined) return undefined;
  const [before, after] = [a, b].map(({ replaced }) => JSON.stringify(replaced));
  return before === after ? undefined : `reported replacing ${before}, then ${after}`;
}
