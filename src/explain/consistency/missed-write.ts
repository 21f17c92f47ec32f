/** Traces a write to explain why some replicas did not have it. */

import { covers } from '../../hash-table/data/record';
import { isPlanted, isPreload } from '../../hash-table/messages/request-numbers';
import { nodeName, parseAddress } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { Version } from '../../host/stored-record';
import { formatStepName } from '../../analysis/state/fault-steps';
import type { KeyHistory, RecordChange } from '../../analysis/state/key-history';
import { joinWithAnd } from '../../common/join-with-and';
import { describeConditions } from '../evidence/node-condition';
import { describeHintEnd } from '../hints/describe-hints';
import type { HintTracker } from '../hints/hint-tracker';
import {
  describeDelay,
  describeFate,
  describeFateCause,
  summarizeFates,
} from '../network/message-fates';
import { blamedStep, obstacleOf, totalsOf } from '../network/obstacles';
import { describeReplicaExchange, describeRejection } from '../operations/describe-attempt';
import { type Attempt, type OperationId, OperationTrace } from '../operations/operation-trace';
import { eventTimeOf, timeOf } from '../format/times';
import type { References } from '../trace/message-references';
import { MessageTracker, type TrackedMessage } from '../trace/message-tracker';
import type { Section, ExplainContext } from '../model/types';
import { citesInnocent, type Finding, type Phrase } from './findings';
import { describeLoss, describeNewDisk } from '../evidence/record-loss';

export class MissedWrite {
  readonly operationTrace: OperationTrace;
  /** The messages with a record of the key, and that record's version, until they arrive. */
  private readonly transfers = new MessageTracker();
  private readonly carried = new WeakMap<TrackedMessage, Version>();

  /**
   * @param history receives its events from this object
   * @param hintTracker hints for the key, if hinted handoff is enabled
   * @param known the write's version, if it has no request by which to find that
   */
  constructor(
    private readonly of: OperationId,
    readonly history: KeyHistory,
    hintTracker: HintTracker | undefined,
    private readonly known?: Version,
  ) {
    this.operationTrace = new OperationTrace(of, hintTracker);
  }

  on(event: EventView): void {
    const { kind } = event;
    this.operationTrace.on(event);
    this.history.on(event);
    if (kind === 'delivered') this.transfers.all.delete(event.cause);
    else if (kind === 'lost' || kind === 'dropped') this.transfers.recordFate(event);
    else if (kind === 'sent') {
      const { key, record } = (event.data ?? {}) as References;
      if (key !== this.history.key || record === undefined) return;
      const message = this.transfers.track(event);
      if (message !== undefined) this.carried.set(message, record.version);
    }
  }

  get version(): Version | undefined {
    return this.known ?? this.history.versionOf(this.of);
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

  /** Returns the last period before an event in which a node had the write. */
  tenureOf(node: string, before = Infinity) {
    const { version } = this;
    return version && this.history.tenureOf(parseAddress(node)!, version, before);
  }

  /**
   * Explains why a node did not have the write at an event. If its record was an older copy, also
   * explains why the sender did not. Returns nothing if the node had the write.
   */
  explainLack(node: string, before: number, context: ExplainContext): Finding[] {
    const tenure = this.tenureOf(node, before);
    if (tenure !== undefined && tenure.lost === undefined) return [];
    const findings = tenure?.lost
      ? [this.explainLoss(node, tenure.got, tenure.lost)]
      : this.explainMiss(node, before, context);
    const last = this.history.at(parseAddress(node)!, before);
    if (last?.from === undefined || last.id <= (tenure?.lost?.id ?? this.begunAt)) return findings;
    const source = nodeName(last.from);
    const predicate: Phrase = (style) =>
      `then received an older copy from ${source} at ${eventTimeOf(last, style)}`;
    return [...findings, { node, predicate }, ...this.explainLack(source, last.id, context)];
  }

  /** Says what happened to the hints and copies that could have repaired a node before an event. */
  explainFailedRepairs(node: string, before: number, context: ExplainContext): Finding[] {
    const hints = this.operationTrace.hints().flatMap((hint): Finding[] => {
      if (hint.home !== node || hint.end?.how === 'delivered') return [];
      if ((hint.end?.id ?? Infinity) >= before) return [];
      const predicate: Phrase = (style) => describeHintEnd(hint, style);
      return [{ node: hint.node, earlier: `had a hint for ${node}`, predicate }];
    });
    // Omit the copies that failed for the same reason as the write, or for none.
    const causeOf = (message: TrackedMessage) =>
      blamedStep(obstacleOf(message, context), context) ?? message.fate;
    const request = this.requestTo(node, before);
    const told = request && !hasArrived(request, before) ? causeOf(request) : undefined;
    const copies = this.transfersTo(node, before).filter(
      (copy) =>
        copy.type === 'copy' && describeFateCause(copy, context) !== '' && causeOf(copy) !== told,
    );
    const predicate: Phrase = (style) => `missed later copies: ${summarizeFates(copies, style)}`;
    return copies.length === 0 ? hints : [...hints, { node, predicate }];
  }

  /** Whether no message took the write to a node. A round of consensus skips a node that is down. */
  skipped(node: string, before: number): boolean {
    const isRound = this.finalAttempt === undefined && !isPlanted(this.of) && !isPreload(this.of);
    return isRound && !this.transfersTo(node, before).some(({ type }) => type === 'keyAccept');
  }

  /** ID of the event with which the write began. */
  private get begunAt(): number {
    return this.operationTrace.attempts[0]?.id ?? Infinity;
  }

  private explainLoss(node: string, got: RecordChange, lost: RecordChange): Finding {
    const source = got.from === undefined ? undefined : nodeName(got.from);
    const isHint = this.operationTrace
      .hints()
      .some((hint) => hint.home === node && hint.node === source && hint.id < got.id);
    const earlier =
      source === undefined || source === node
        ? 'had stored it'
        : `had received it ${isHint ? 'as a hint ' : ''}from ${source}`;
    return { node, earlier, predicate: (style) => describeLoss(lost, this.history, style) };
  }

  private explainMiss(node: string, before: number, context: ExplainContext): Finding[] {
    const predicate: Phrase = (style) => this.describeRequest(node, before, style);
    if (!citesInnocent(predicate, context)) return [{ node, predicate }];
    // The node would have lost the write anyway if its disk was replaced later.
    const address = parseAddress(node)!;
    return context.trace.lifecycles.outagesSince(0).flatMap(({ end, disk }) => {
      if (disk === undefined || end?.node !== node || end.id < this.begunAt || end.id > before)
        return [];
      return { node, predicate: (style) => describeNewDisk(address, end, style) };
    });
  }

  private describeRequest(node: string, before: number, context: ExplainContext): string {
    const { operationTrace } = this;
    if (isPlanted(this.of)) return 'had not received the planted write from another replica';
    if (isPreload(this.of))
      return 'had received the key neither by preload nor from another replica';
    const result = operationTrace.resultAt(node, before);
    if (result?.outcome === 'fail') return `rejected the write (${describeRejection(result)})`;
    if (result?.outcome === 'ok' && this.version && !covers(result.version, this.version))
      return `had applied only an earlier attempt of the write, with a lower version, at ${timeOf(result.time, context)}`;
    const request = this.requestTo(node, before);
    if (request === undefined) {
      const hint = operationTrace.hints().find(({ home }) => home === node);
      const asked = joinWithAnd([...new Set(this.requests.map(({ to }) => to))]);
      const where = hint === undefined ? asked : `fallback node ${hint.node} instead`;
      return `had not been sent the write${where && `, which went to ${where}`}`;
    }
    if (!hasArrived(request, before)) {
      const fate = describeFate(request, context);
      // Even a short delay can decide a race.
      const delay = request.fate === 'arrived' ? describeDelay(request, context) : '';
      return `had not received the write: the request ${fate}${fate.includes(delay) ? '' : ` (${delay})`}`;
    }
    const [state] = describeConditions(node, request.fateId, context);
    const waits = request.transit?.diskWaits(request.fateAt, context.trace.now) ?? [];
    const id = blamedStep(totalsOf(waits)[0], context);
    const disk = id === undefined ? '' : ` (its disk was slowed by ${formatStepName({ id })})`;
    const why = state === undefined ? disk : `: ${state.slice(0, -1)}`;
    return `had received the write at ${timeOf(request.fateAt, context)} but had not stored it${why}`;
  }

  private get requests(): TrackedMessage[] {
    return this.operationTrace.attempts.flatMap(({ exchanges }) =>
      exchanges.map(({ request }) => request),
    );
  }

  /** Returns the message that took the write to a node, or was the first to try. */
  private requestTo(node: string, before: number): TrackedMessage | undefined {
    const own = this.requests.filter(({ to }) => to === node);
    return (
      own.find(({ fate }) => fate === 'arrived') ??
      own[0] ??
      this.transfersTo(node, before).find(({ type }) => type === 'keyAccept')
    );
  }

  /** Returns the messages before an event that did not bring the write's record to a node. */
  private transfersTo(node: string, before: number): TrackedMessage[] {
    const { version } = this;
    return [...this.transfers.all.values()].filter(
      (message) =>
        message.to === node &&
        message.id < before &&
        version !== undefined &&
        covers(this.carried.get(message)!, version),
    );
  }
}

function hasArrived({ fate, fateId }: TrackedMessage, before: number): boolean {
  return fate === 'arrived' && fateId <= before;
}
