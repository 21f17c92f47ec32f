/**
 * Idempotency check: a client request takes effect once, however often it is retried. All
 * successful responses to a request must report the same version. If no other write competed with a
 * put, its responses must also report the same previous value. Only client requests are checked,
 * because operations that the scenario submits directly to a node are never retried.
 */

import { compareVersions } from '../../../hash-table/data/record';
import type { StoreCompletedEvent } from '../../../hash-table/messages/store-events';
import type { EventSink, ViewFor } from '../../../host/base/events';
import { Violations } from '../violations';
import { UncontendedWrites } from '../../trackers/uncontended-writes';
import { requestKey, type RequestKey } from '../../../history/request-key';
import type { RawVerdict, Problem } from '../../../history/verdict';
import type { OperationStart, OperationEnd } from '../../../history/operation-span';

const CHECK = 'oneVersionPerRequest';
/** Maximum number of completed writes to remember. Beyond this limit, the oldest is forgotten. */
const ANSWERED_MAX = 10_000;

/** A successful response to a request. */
interface WriteResponse {
  readonly payload: StoreCompletedEvent;
  readonly event: number;
}

export class OneVersionPerRequest implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered'] as const;
  /**
   * Maps each tracked write request to its first successful response, or to undefined if it has
   * none yet.
   */
  private readonly writes = new Map<RequestKey, WriteResponse | undefined>();
  /**
   * Writes whose client has already received a response. They stay tracked because the coordinator
   * of another attempt may still respond.
   */
  private readonly answered = new Set<RequestKey>();
  private readonly uncontended = new UncontendedWrites();
  private readonly violations = new Violations();

  on({ kind, id, data }: ViewFor<OneVersionPerRequest>): void {
    if (data.operation === 'read') return;
    const name = requestKey(data);
    if (kind === 'invoked') this.uncontended.onInvoked(data);
    else if (data.client === 0) return;
    else if (kind === 'asked') this.onAsked(name, data);
    else if (kind === 'answered') this.onAnswered(name, data);
    else if (data.outcome === 'ok' && this.writes.has(name))
      this.onOk(name, { payload: data, event: id });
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
      const conflict = findConflict(first.payload, answer.payload, this.uncontended.has(name));
      if (conflict !== undefined) this.violations.add(conflict, answer.event, first.event);
    }
  }

  private onAsked(name: RequestKey, payload: OperationStart): void {
    this.writes.set(name, undefined);
    this.uncontended.onAsked(name, payload);
  }

  private onAnswered(name: RequestKey, payload: OperationEnd): void {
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
function findConflict(
  a: StoreCompletedEvent,
  b: StoreCompletedEvent,
  isUncontended: boolean,
): Problem | undefined {
  const what = `request ${b.request} of client ${b.client} (${b.operation})`;
  if (compareVersions(a.version, b.version) !== 0)
    return { code: 'appliedTwice', description: `${what} was applied as two separate writes` };
  if (!isUncontended || a.replaced === undefined || b.replaced === undefined) return undefined;
  const [before, after] = [a, b].map(({ replaced }) => JSON.stringify(replaced));
  const description = `${what} reported replacing ${before}, then ${after}`;
  return before === after ? undefined : { code: 'differentResults', description };
}
