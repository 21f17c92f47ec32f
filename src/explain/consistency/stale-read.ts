/**
 * Explains a stale read: what each replica returned, which replicas applied the newer write or
 * delete, and why the replicas that answered the read did not have it.
 */

import type { AnsweredEvent, OutcomeEvent } from '../../history/event';
import { nodeName } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import { marksOfOperation, describeSupersedingWrite } from '../operations/describe-attempt';
import { type NamedAttempt, replicasOf, RingMismatch } from './ring-mismatch';
import type { EventAnalysis, Explainer, ExplainContext } from '../model/types';
import { hintsSection } from '../hints/describe-hints';
import type { HintTracker } from '../hints/hint-tracker';
import { describeFindings, type Finding, findOutages } from './findings';
import { explainTimestamps } from './wrong-clock';
import { describeFate, describeFateCause } from '../network/message-fates';
import { covers, isSameVersion } from '../../hash-table/data/record';
import type { MissedWrite } from './missed-write';
import { readPathSection, repliesUsedBy, usedAttempt } from './read-path';
import { joinWithAnd } from '../../common/join-with-and';
import { type Attempt, hasAnswered, OperationTrace } from '../operations/operation-trace';
import { eventTimeOf } from '../format/times';
import { describeOperation } from '../format/describe-event';
import { quoteValue } from '../../common/quote-value';
import type { DiagramMark } from '../diagram/model';
import { resultMark } from '../diagram/marks';
import { isPreload } from '../../hash-table/messages/request-numbers';

/**
 * The event that ends an operation: the response that a client receives or, for an operation
 * without a client, its completion at the coordinator.
 */
export type OperationEndEvent = AnsweredEvent | OutcomeEvent;

export class StaleReadExplainer implements Explainer {
  private readonly read: OperationTrace;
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
    private readonly write: MissedWrite,
    hintTracker: HintTracker | undefined,
  ) {
    this.read = new OperationTrace(event, hintTracker);
  }

  on(event: EventView): void {
    this.read.on(event);
    this.write.on(event);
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
    const isAcknowledged = newer.kind !== 'served' && newer.outcome === 'ok';
    const how = this.explainReplies(used, context);
    if (!isAcknowledged || newer.id > (this.read.asked ?? used ?? this.event).id)
      return [this.describeIncompleteWrite(what, context), ...how].join(' ');
    const when = `was acknowledged at ${eventTimeOf(newer, context)}`;
    const winner = this.winnerOf(used);
    if (winner === undefined)
      return [`The read is stale: it missed ${what}, which ${when}.`, ...how].join(' ');
    return [
      `The read is stale: ${what} ${when} but lost to ${describeSupersedingWrite(winner)}.`,
      ...explainTimestamps(winner.version, write.version!, write.history, context),
    ].join(' ');
  }

  /** Returns the write with a higher version that the read returned instead of the newer one. */
  private winnerOf(used: Attempt | undefined) {
    const { version, history } = this.write;
    if (used === undefined || version === undefined || version.vector !== undefined)
      return undefined;
    const winner = used.exchanges
      .filter((part) => hasAnswered(part, used))
      .flatMap((part) => this.read.resultOf(part)?.version ?? [])
      .find((found) => covers(found, version) && !isSameVersion(found, version));
    return winner && history.writes.of(winner)?.result;
  }

  /** Describes a write that had not been acknowledged when the read began. */
  private describeIncompleteWrite(what: string, context: ExplainContext): string {
    const { newer, event } = this;
    const state =
      newer.kind === 'served' || newer.id > event.id || newer.outcome === 'ok'
        ? 'had not completed when this read began'
        : `had ended with outcome ${newer.outcome} at ${eventTimeOf(newer, context)} and was not rolled back`;
    return `The newer version came from ${what}, which ${state}.`;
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

  /** Explains why the replicas that answered lacked the write, and why the read used no other. */
  private explainReplies(used: Attempt | undefined, context: ExplainContext): string[] {
    if (used === undefined) return [];
    const { read, write } = this;
    const answered = used.exchanges.filter((part) => hasAnswered(part, used));
    const homes = joinWithAnd(answered.flatMap(({ home }) => home ?? []));
    const standIn = `answered in place of ${homes}, which ${used.coordinator} suspected or had removed, as a sloppy quorum allows`;
    const lacks = answered.flatMap((part): Finding[] => {
      const node = part.request.to;
      if (part.home) return [{ node, predicate: () => standIn }];
      return write.explainLack(node, read.resultOf(part)?.id ?? Infinity, context);
    });
    const repairs = answered.flatMap(({ request }) =>
      write.explainFailedRepairs(request.to, request.fateId, context),
    );
    const holders = used.exchanges.filter(({ request }) => this.had(request.to, used));
    const unheard = used.exchanges.flatMap((part): Finding[] => {
      const { request, reply } = part;
      const message = reply ?? request;
      if (describeFateCause(message, context) === '') return [];
      // A replica also counts if only innocent steps kept the write from it.
      const isHolder = holders.includes(part);
      const lack = isHolder ? [] : write.explainLack(request.to, used.id, context);
      if (!isHolder && (answered.includes(part) || describeFindings(lack, context).length > 0))
        return [];
      const predicate = (style: ExplainContext) =>
        `the read's ${reply ? 'reply' : 'request'} ${describeFate(message, style)}`;
      return [{ node: request.to, earlier: isHolder ? 'had it' : 'was asked too', predicate }];
    });
    const written = isPreload(this.newer) ? undefined : write.finalAttempt;
    const neverHad = answered
      .filter((part) => part.home === undefined)
      .filter((part) => !write.tenureOf(part.request.to, read.resultOf(part)?.id))
      .map(({ request }) => request.to);
    const heard = joinWithAnd(repliesUsedBy(used));
    return [
      ...describeFindings(this.findAbsentHolders(used, context), context),
      ...this.rings.describeSettings(this.event.key, written, used, neverHad, context),
      ...describeFindings([...lacks, ...repairs, ...unheard], context),
      ...this.rings.summary(this.finalAttempts(used), context),
      ...(holders.length > 0 ? [`The read waited only for ${heard}.`] : []),
    ];
  }

  /** Finds the nodes that had the write, but were down or paused, and that the read did not ask. */
  private findAbsentHolders(used: Attempt, context: ExplainContext): Finding[] {
    const holders = this.write.history.nodes.filter((node) => this.had(nodeName(node), used));
    const unasked = holders.filter((node) => !replicasOf(used).includes(nodeName(node)));
    const earlier = holders.length === 1 ? 'had the only copy' : 'had it';
    return findOutages(unasked, used.id, context).map((each) => ({ ...each, earlier }));
  }

  /** Whether a node had the write when an attempt of the read began. */
  private had(node: string, { id }: Attempt): boolean {
    const tenure = this.write.tenureOf(node, id);
    return tenure !== undefined && tenure.lost === undefined;
  }

  private endMarks(): DiagramMark[] {
    const { event, newer } = this;
    const ends = [event, newer].filter(({ kind, id }) => kind !== 'served' && id <= event.id);
    return ends.map(resultMark);
  }
}
