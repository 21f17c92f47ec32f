/**
 * Idempotency check: a client request takes effect once, however often it is retried. All
 * successful responses to a request must report the same version. For an uncontended put, they must
 * also report the same replaced value; under contention, only some attempts may have seen the other
 * write. Scripted operations are never retried, so they are not checked.
 */

import { compareVersions } from '../../node/store/record';
import type { CompletedEvent } from '../../node/store/store-events';
import type { EventSink, EventView } from '../../node/events';
import { Findings } from './findings';
import { LoneWrites } from './lone-writes';
import { idOf, type RequestName } from '../../history/request-id';
import type { Judged } from '../../history/verdict';

const CHECK = 'oneVersionPerRequest';
/** Maximum number of answered writes to remember. The oldest is evicted. */
const ANSWERED_MAX = 10_000;

/** A successful response to a request. */
interface Answer {
  readonly told: CompletedEvent;
  readonly event: number;
}

export class OneVersionPerRequest implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered'];
  /** Writes that may still get responses, each with its first successful response. */
  private readonly writes = new Map<RequestName, Answer | undefined>();
  /** Writes that the client has a response to. Other coordinators may still respond. */
  private readonly answered = new Set<RequestName>();
  private readonly lone = new LoneWrites();
  private readonly findings = new Findings();

  on({ kind, id, data }: EventView): void {
    const told = data as CompletedEvent;
    if (told.operation === 'read') return;
    const name = idOf(told);
    if (kind === 'invoked') this.lone.onInvoked(told);
    else if (told.client === 0) return;
    else if (kind === 'asked') this.onAsked(name, told);
    else if (kind === 'answered') this.onAnswered(name, told);
    else if (told.outcome === 'ok' && this.writes.has(name)) this.onOk(name, { told, event: id });
  }

  verdict(): Judged {
    return this.findings.verdict(
      CHECK,
      'no request was applied twice or got conflicting responses',
      'writes to check: no client write was acknowledged',
    );
  }

  private onOk(name: RequestName, answer: Answer): void {
    this.findings.hasJudged = true;
    const first = this.writes.get(name);
    if (first === undefined) this.writes.set(name, answer);
    else {
      const difference = differenceOf(first.told, answer.told, this.lone.has(name));
      if (difference === undefined) return;
      const { request, client, operation } = answer.told;
      const what = `request ${request} of client ${client} (${operation})`;
      this.findings.add(`${what} ${difference}`, answer.event, first.event);
    }
  }

  private onAsked(name: RequestName, told: CompletedEvent): void {
    this.writes.set(name, undefined);
    this.lone.onAsked(name, told);
  }

  private onAnswered(name: RequestName, told: CompletedEvent): void {
    this.lone.onAnswered(name, told);
    this.answered.add(name);
    if (this.answered.size <= ANSWERED_MAX) return;
    const [oldest] = this.answered;
    this.answered.delete(oldest!);
    this.writes.delete(oldest!);
    this.lone.forget(oldest!);
  }
}

/** Describes how two responses to the same request conflict, or returns undefined if they agree. */
function differenceOf(a: CompletedEvent, b: CompletedEvent, isLone: boolean): string | undefined {
  if (compareVersions(a.version, b.version) !== 0) return 'was applied as two separate writes';
  if (!isLone || a.replaced === undefined || b.replaced === undefined) return undefined;
  const [before, after] = [a, b].map(({ replaced }) => JSON.stringify(replaced));
  return before === after ? undefined : `reported replacing ${before}, then ${after}`;
}
