/** Traces a write to explain why some replicas did not have it. */

import { nodeName } from '../../../host/base/address';
import type { EventView } from '../../../host/base/events';
import { describeReplicaExchange, describeRejection } from '../operations/describe-attempt';
import type { Section, ExplainContext } from '../types';
import { describeFate } from '../network/message-fates';
import type { HintTracker } from '../hints/hint-tracker';
import { joinWithAnd } from '../format/join-with-and';
import { type Attempt, type OperationId, OperationTrace } from '../operations/operation-trace';
import { eventTimeOf, timeOf } from '../times';
import { isPreload } from '../../../hash-table/messages/request-numbers';

/** A transfer of the key's record from one node to another. */
interface Copy {
  readonly id: number;
  readonly time: number;
  readonly node: string;
  readonly from: string;
}

/** A tombstone purge at the end of the grace period. */
type Purge = Omit<Copy, 'from'>;

/** Maximum length of the lists of record transfers and tombstone purges. The newest are kept. */
const RETAINED_MAX = 1000;

export class MissedWrite {
  readonly operationTrace: OperationTrace;
  private readonly copies: Copy[] = [];
  private readonly purges: Purge[] = [];

  /** @param hintTracker hints for the key, if hinted handoff is enabled */
  constructor(
    private readonly of: OperationId,
    private readonly key: string,
    hintTracker: HintTracker | undefined,
  ) {
    this.operationTrace = new OperationTrace(of, hintTracker);
  }

  on(event: EventView, sendOrder: () => number): void {
    this.operationTrace.on(event, sendOrder);
    const { kind, id, time } = event;
    if (kind !== 'copied' && kind !== 'purged') return;
    if (event.data.key !== this.key) return;
    const node = nodeName(event.node);
    if (kind === 'purged') keep(this.purges, { id, time, node });
    else keep(this.copies, { id, time, node, from: nodeName(event.data.from) });
  }

  /** The write's final attempt. */
  get finalAttempt(): Attempt | undefined {
    return this.operationTrace.attempts.at(-1);
  }

  /** Returns the coordinator and the replicas of the final attempt. */
  nodes(): string[] {
    const { finalAttempt } = this;
    if (finalAttempt === undefined) return [];
    return [finalAttempt.coordinator, ...finalAttempt.exchanges.map(({ request }) => request.to)];
  }

  /** Builds the section that shows how each contacted replica handled the write. */
  writePathSection(title: string, context: ExplainContext): Section {
    const { operationTrace, finalAttempt } = this;
    const lines = operationTrace.attempts.flatMap((attempt) => {
      const note =
        attempt === finalAttempt
          ? undefined
          : `earlier attempt at ${timeOf(attempt.time, context)}`;
      return attempt.exchanges.map((part) =>
        describeReplicaExchange(part, attempt, operationTrace, context, note),
      );
    });
    return { title, lines };
  }

  /**
   * Explains why a node did not have the write at a given event.
   * @param before id of that event; records that the node received later are ignored
   */
  explainMissingWrite(node: string, before: number, context: ExplainContext): string {
    if (isPreload(this.of)) {
      const copy = this.copies.find((one) => one.node === node && one.id < before);
      return copy === undefined
        ? `${node} had received the key neither by preload nor from another replica.`
        : `${node} stored the key at ${eventTimeOf(copy, context)}, but no longer had it.`;
    }
    return `${this.describeRequest(node, before, context)}. ${this.describeRepair(node, before, context)}.`;
  }

  /** Describes a node's purge of the key's tombstone before the given event, if there was one. */
  describePurge(node: string, before: number, context: ExplainContext): string | undefined {
    const purge = this.purges.findLast((one) => one.node === node && one.id < before);
    if (purge === undefined) return undefined;
    const copy = this.copies.find((one) => one.node === node && one.id > purge.id);
    const back =
      copy === undefined || copy.id > before
        ? ''
        : `. It then received a copy from ${copy.from} at ${eventTimeOf(copy, context)}`;
    return `purged the tombstone at ${eventTimeOf(purge, context)}, when the grace period expired${back}`;
  }

  private describeRequest(node: string, before: number, context: ExplainContext): string {
    const { attempts } = this.operationTrace;
    const requests = attempts.flatMap(({ exchanges }) => exchanges.map(({ request }) => request));
    const own = requests.filter(({ to }) => to === node);
    if (own.length === 0) {
      const hint = this.operationTrace.hints().find(({ home }) => home === node);
      if (hint !== undefined) {
        return `${node} was not sent the write, which went to fallback node ${hint.node} instead`;
      }
      const asked = joinWithAnd([...new Set(requests.map(({ to }) => to))]);
      return `${node} was not sent the write, which went to ${asked || 'no replica'}`;
    }
    const replicaResult = this.operationTrace.resultAt(node);
    if (replicaResult?.outcome === 'ok')
      return `${node} applied the write at ${timeOf(replicaResult.time, context)}, after the read`;
    if (replicaResult !== undefined)
      return `${node} rejected the write (${describeRejection(replicaResult)})`;
    const request = own.find(({ fate }) => fate === 'arrived') ?? own[0]!;
    return request.fate === 'arrived' && request.fateId < before
      ? `${node} had received the write but had not applied it`
      : `${node} had not received the write: the request ${describeFate(request, context)}`;
  }

  private describeRepair(node: string, before: number, context: ExplainContext): string {
    const begun = this.operationTrace.asked?.id ?? this.operationTrace.attempts[0]?.id ?? 0;
    const copy = this.copies.findLast(
      (one) => one.node === node && one.id < before && one.id > begun,
    );
    return copy === undefined
      ? `No other replica had repaired ${node}`
      : `${node} had received a copy of the key from ${copy.from} at ${eventTimeOf(copy, context)}`;
  }
}

function keep<T>(all: T[], one: T): void {
  all.push(one);
  if (all.length > RETAINED_MAX) all.shift();
}
