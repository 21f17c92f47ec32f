/**
 * Explains a stale read: what each replica returned, which replicas applied the newer write or
 * delete, and why the replicas that answered the read did not have it.
 */

import type { AnsweredEvent, OutcomeEvent } from '../../../history/event';
import type { EventView } from '../../../host/base/events';
import { marksOfOperation, describeSupersedingWrite } from '../operations/describe-attempt';
import { type NamedAttempt, RingMismatch } from './ring-mismatch';
import type { EventAnalysis, Explainer, Section, ExplainContext } from '../types';
import { hintsSection } from '../hints/describe-hints';
import type { HintTracker } from '../hints/hint-tracker';
import { MissedWrite } from './missed-write';
import { readPathSection, repliesUsedBy, usedAttempt } from './read-path';
import { joinWithAnd } from '../format/join-with-and';
import { lifecycleOf, describeNodeState } from '../node-state';
import { type Attempt, OperationTrace } from '../operations/operation-trace';
import { eventTimeOf, timeOf } from '../times';
import { describeOperation, quoteValue } from '../format/describe-event';
import type { DiagramMark } from '../diagram/model';
import { resultMark } from '../diagram/marks';
import { isPreload } from '../../../hash-table/messages/request-numbers';

/** When a replica applied a write. */
interface Stored {
  readonly time: number;
}

/**
 * The event that ends an operation: the response that a client receives or, for an operation
 * without a client, its completion at the coordinator.
 */
export type OperationEndEvent = AnsweredEvent | OutcomeEvent;

export class StaleReadExplainer implements Explainer {
  private readonly read: OperationTrace;
  private readonly write: MissedWrite;
  private readonly rings = new RingMismatch();

  /**
   * @param event the end of the stale read
   * @param newer the end of the write or delete that the read should have seen; for a write that
   * no coordinator completed, the event in which a replica applied it
   * @param hintTracker hints for the key, if hinted handoff is enabled
   */
  constructor(
    private readonly event: OperationEndEvent,
    private readonly newer: OperationEndEvent,
    hintTracker: HintTracker | undefined,
  ) {
    this.read = new OperationTrace(event, hintTracker);
    this.write = new MissedWrite(newer, newer.key, hintTracker);
  }

  on(event: EventView, sendOrder: () => number): void {
    this.read.on(event, sendOrder);
    this.write.on(event, sendOrder);
    this.rings.on(event);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { read, write, newer } = this;
    const used = usedAttempt(read, this.event);
    const asked = this.finalAttempts(used);
    return {
      why: this.reason(used, context),
      parts: [
        readPathSection('Read path', read, used, context),
        write.writePathSection(`Write path of the newer ${newer.operation}`, context),
        hintsSection(write.operationTrace.hints(), context, this.event),
        this.missedWriteSection(used, context),
        this.rings.section(asked, context),
      ],
      marks: [
        ...this.endMarks(),
        ...this.rings.marks(asked, context),
        ...marksOfOperation(write.operationTrace, context),
        ...marksOfOperation(read, context),
      ],
      nodes: [
        this.event.node,
        ...(used === undefined ? [] : [used.coordinator, ...replicasOf(used)]),
        ...write.nodes(),
      ],
    };
  }

  private reason(used: Attempt | undefined, context: ExplainContext): string {
    const { newer, write } = this;
    const coordinator = write.finalAttempt?.coordinator ?? newer.node;
    const who = newer.kind === 'answered' ? `client ${newer.client}` : coordinator;
    const value = newer.operation === 'delete' ? '' : ` with value ${quoteValue(newer.value)}`;
    const what = `${who}'s ${describeOperation(newer, context)}${value}`;
    const heard = repliesUsedBy(used);
    const isAcknowledged = newer.kind !== 'served' && newer.outcome === 'ok';
    if (!isAcknowledged || newer.id > (this.read.asked ?? used ?? this.event).id)
      return this.describeIncompleteWrite(what, heard, context);
    const when = `was acknowledged at ${eventTimeOf(newer, context)}`;
    const trace = write.operationTrace;
    const [instead] = heard.map((node) => trace.supersedingWrite(trace.resultAt(node)));
    if (instead === undefined) return `The read is stale: it missed ${what}, which ${when}.`;
    return `The read is stale: ${what} ${when} but lost to ${describeSupersedingWrite(instead)}.`;
  }

  /** Explains a read that missed a write that had not been acknowledged when the read began. */
  private describeIncompleteWrite(
    what: string,
    heard: readonly string[],
    context: ExplainContext,
  ): string {
    const { newer, event, write } = this;
    const state =
      newer.kind === 'served' || newer.id > event.id || newer.outcome === 'ok'
        ? 'had not completed when this read began'
        : `had ended with outcome ${newer.outcome} at ${eventTimeOf(newer, context)} and was not rolled back`;
    const applied = write.operationTrace.served.filter(({ outcome }) => outcome === 'ok');
    const holders =
      applied.length === 0
        ? ''
        : ` The write had reached ${joinWithAnd([...new Set(applied.map(({ node }) => node))])}.`;
    return `The newer version came from ${what}, which ${state}.${holders} This read used the replies of ${joinWithAnd(heard)}.`;
  }

  /**
   * Returns the write's last attempt and the read attempt that produced the result. Returns an
   * empty list if either is unknown.
   */
  private finalAttempts(used: Attempt | undefined): NamedAttempt[] {
    const { finalAttempt } = this.write;
    if (finalAttempt === undefined || used === undefined || isPreload(this.newer)) return [];
    return [
      [this.newer.operation, finalAttempt],
      ['read', used],
    ];
  }

  /**
   * Builds the report section that explains why each replica that answered the read lacked the
   * newer write.
   */
  private missedWriteSection(used: Attempt | undefined, context: ExplainContext): Section {
    const lines = repliesUsedBy(used).flatMap((node) => {
      const exchange = used!.exchanges.find(({ request }) => request.to === node)!;
      const readAt = this.read.resultOf(exchange)?.id ?? Infinity;
      const stored = this.write.operationTrace.resultAt(node, readAt);
      const hadIt = stored?.outcome === 'ok';
      // Skip a replica that kept a newer value instead of this write, because the "Write path"
      // section already reports that.
      if (hadIt && this.write.operationTrace.supersedingWrite(stored) !== undefined) return [];
      if (hadIt) return this.describeLostWrite(node, stored, readAt, context);
      if (!exchange.isFallback) return [this.write.explainMissingWrite(node, readAt, context)];
      return [
        `${node} answered as a fallback node. A sloppy quorum counts its reply in place of an unreachable replica's, so the read and the write need not share a node.`,
      ];
    });
    return { role: 'cause', title: `Why the read missed the ${this.newer.operation}`, lines };
  }

  /**
   * Explains how a replica may have lost a write that it had applied: a tombstone purge or a
   * restart.
   */
  private describeLostWrite(
    node: string,
    stored: Stored,
    before: number,
    context: ExplainContext,
  ): string[] {
    const had = `${node} applied it at ${timeOf(stored.time, context)}`;
    const forgotten = this.write.describePurge(node, before, context);
    if (forgotten !== undefined) return [`${had} but ${forgotten}.`];
    const ended = lifecycleOf(node, context).some(({ time }) => time >= stored.time);
    return ended ? [`${had}. ${describeNodeState(node, context, stored.time)}`] : [];
  }

  private endMarks(): DiagramMark[] {
    const { event, newer } = this;
    const ends = [event, newer].filter(({ kind, id }) => kind !== 'served' && id <= event.id);
    return ends.map(resultMark);
  }
}

function replicasOf({ exchanges }: Attempt): string[] {
  return exchanges.map(({ request }) => request.to);
}
