/** Describes one attempt at an operation: its outcome, and each replica's request and reply. */

import type { Outcome } from '../../hash-table/messages/store-events';
import type { ExplainContext } from '../model/types';
import { faultMarksOf, describeFate, summarizeFates, marksOf } from '../network/message-fates';
import { joinWithAnd } from '../../common/join-with-and';
import { marksOfHints } from '../hints/describe-hints';
import { blamedStep, totalsOf } from '../network/obstacles';
import { formatStepName } from '../../analysis/state/fault-steps';
import { describeUnpairedReplies, requiredQuorumOf } from './required-quorum';
import { describeConditions } from '../evidence/node-condition';
import { describeStuckRingChange } from './cluster-state';
import { describeNodeState } from '../evidence/node-state';
import {
  type Attempt,
  hasAnswered,
  type OperationTrace,
  type ReplicaExchange,
  type ReplicaResult,
} from './operation-trace';
import { eventTimeOf, timeOf } from '../format/times';
import { quoteValue } from '../../common/quote-value';
import type { OperationResultEvent } from '../../analysis/state/write-versions';
import type { DiagramMark } from '../diagram/model';

/**
 * Explains an attempt's outcome in complete sentences.
 * @param subject how to refer to an attempt that did not reach a quorum
 */
export function explainAttemptOutcome(
  attempt: Attempt,
  outcome: Outcome,
  operationTrace: OperationTrace,
  context: ExplainContext,
  subject = 'It',
): string {
  const { scenario } = context;
  const { exchanges, time } = attempt;
  const needed = requiredQuorumOf(attempt, operationTrace, context);
  const quorum = needed.count;
  const isRead = operationTrace.of.operation === 'read';
  if (exchanges.length === 0 && !isRead && scenario.cluster.store?.clock === 'vector') {
    const steps = `read a quorum of ${quorum} and then be stored by one replica`;
    return `With vector clocks, a write must first ${steps}. That step ended with "${attempt.end?.reason ?? 'no quorum'}".`;
  }
  if (exchanges.length === 0) {
    const reason = attempt.end?.reason ?? '';
    return `The coordinator contacted no replica${reason === '' ? '' : ` and reported "${reason}"`}.`;
  }
  const served = (part: ReplicaExchange) => operationTrace.resultOf(part);
  const answered = exchanges.filter((part) => hasAnswered(part, attempt));
  // A replica on a different ring epoch rejects the request without executing it, so infer that
  // rejection from the missing result and the attempt's failure reason.
  const isEpochMismatch = (part: ReplicaExchange) =>
    served(part) === undefined && attempt.end?.reason === 'wrong epoch';
  const rejected = answered.filter((part) => {
    return isEpochMismatch(part) || (!isRead && served(part)?.outcome === 'fail');
  });
  const isHinted = (part: ReplicaExchange) => !isRead && operationTrace.hintAt(part) !== undefined;
  const { countTowardW = false } = scenario.cluster.store?.hints ?? {};
  const uncounted = countTowardW ? [] : answered.filter(isHinted);
  const confirmed = answered.filter(
    (part) => !rejected.includes(part) && !uncounted.includes(part),
  );
  const why = [...new Set(rejected.map((part) => describeRejection(served(part))))];
  const name = (part: ReplicaExchange) => {
    return isHinted(part) ? `${part.request.to} (as a hint)` : part.request.to;
  };
  const names = (some: readonly ReplicaExchange[]) => joinWithAnd(some.map(name));
  if (outcome === 'ok' && confirmed.length < quorum)
    return `The quorum was ${quorum}, but ${confirmed.length === 0 ? 'no replica' : `only ${names(confirmed)}`} had confirmed it.`;
  if (outcome === 'ok') return `The quorum of ${quorum} was met by ${names(confirmed)}.`;
  if (outcome === 'fail' && (isRead ? confirmed : rejected).length === 0)
    return `The coordinator reported "${attempt.end?.reason ?? ''}".`;
  if (outcome === 'fail') {
    if (isRead) return `${names(confirmed)} replied, and the key was not found.`;
    const all = exchanges.length > 1 ? `All ${exchanges.length} replicas` : 'The replica';
    const replicas = rejected.length === exchanges.length ? all : names(rejected);
    return `${replicas} rejected it (${joinWithAnd(why)}).`;
  }
  const what = isRead ? ['reply', 'replies'] : ['acknowledgment', 'acknowledgments'];
  const needs = `${subject} needed ${quorum} ${what[quorum === 1 ? 0 : 1]!}${needed.remark}`;
  const others =
    rejected.length === 0 ? '' : `; ${rejected.length} rejected it (${joinWithAnd(why)})`;
  const asHints =
    uncounted.length === 0
      ? ''
      : `; ${uncounted.length} stored a hint, which does not count toward the quorum`;
  const halves = describeUnpairedReplies(
    needed,
    confirmed.map(({ request }) => request.to),
  );
  const contacted = `The coordinator contacted ${names(exchanges)} at ${timeOf(time, context)}`;
  return [
    `${needs} but received ${confirmed.length}${halves}. ${contacted}${asHints}${others}.`,
    ...(needed.remark + halves !== '' || answered.some(isEpochMismatch)
      ? describeStuckRingChange(context)
      : []),
  ].join(' ');
}

/** Whether a replica received a request but neither executed nor answered it. */
function isIgnored(part: ReplicaExchange, operationTrace: OperationTrace): boolean {
  const { request, reply } = part;
  if (request.fate !== 'arrived' || reply !== undefined) return false;
  return !operationTrace.resultOf(part) && operationTrace.hintAt(part) === undefined;
}

/** Gives the reason why a replica rejected a request. */
export function describeRejection(served: ReplicaResult | undefined): string {
  switch (served?.reason) {
    case undefined:
      return 'ring epoch mismatch';
    case 'full':
      return 'disk full';
    case 'out of memory':
      return 'out of memory';
    case 'stale':
      return 'a newer version exists';
    case 'clock ahead':
      return "timestamp too far ahead of the replica's clock";
    case 'exists':
      return 'key already exists';
    case 'no such key':
      return 'key not found';
    default:
      return served!.reason;
  }
}

/**
 * Describes the request to one replica and its reply.
 * @param note a remark to show in parentheses after the replica's name
 */
export function describeReplicaExchange(
  part: ReplicaExchange,
  attempt: Attempt,
  operationTrace: OperationTrace,
  context: ExplainContext,
  note?: string,
): string {
  const { request, reply } = part;
  const { to } = request;
  const label = note === undefined ? to : `${to} (${note})`;
  if (request.fate !== 'arrived') return `${label}: the request ${describeFate(request, context)}.`;
  const received = `${label}: received the request at ${timeOf(request.fateAt, context)}`;
  const served = operationTrace.resultOf(part);
  const hint = operationTrace.hintAt(part);
  if (isIgnored(part, operationTrace)) {
    const why = describeConditions(to, request.fateId, context).join(' ');
    const [disk] = totalsOf(request.transit?.diskWaits(request.fateAt, context.trace.now) ?? []);
    const id = blamedStep(disk, context);
    if (why === '' && disk?.ticks === context.trace.now - request.fateAt)
      return `${received} and was waiting for its disk${id ? ` (${formatStepName({ id })})` : ''}.`;
    return `${received} but did not process it. ${why || describeNodeState(to, context, attempt.time)}`;
  }
  const hinted =
    hint === undefined
      ? ''
      : ` and held a hint for ${hint.home} (stored at ${timeOf(hint.time, context)})`;
  const result =
    served === undefined
      ? hinted
      : ` and ${describeReplicaResult(request, served, operationTrace, context)}`;
  if (reply === undefined)
    return `${received}${result}; it sent no reply to ${attempt.coordinator}.`;
  const isLate = reply.fate === 'arrived' && !hasAnswered(part, attempt);
  const late = isLate ? ', after the attempt had ended' : '';
  return `${received}${result}; its reply ${describeFate(reply, context)}${late}.`;
}

function describeReplicaResult(
  request: ReplicaExchange['request'],
  served: ReplicaResult,
  operationTrace: OperationTrace,
  context: ExplainContext,
): string {
  const { outcome, value, time } = served;
  const when = time === request.fateAt ? '' : ` at ${timeOf(time, context)}`;
  if (operationTrace.of.operation === 'read') {
    return `found ${outcome === 'ok' ? quoteValue(value) : 'no value'}${when}`;
  }
  // A replica answers a retry from memory.
  const already = time < request.fateAt ? 'had already ' : '';
  if (outcome !== 'ok') return `${already}rejected it${when} (${describeRejection(served)})`;
  const instead = operationTrace.supersedingWrite(served);
  return instead === undefined
    ? `${already}applied it${when}`
    : `${already}ignored it${when} in favor of ${describeSupersedingWrite(instead)}`;
}

/**
 * Describes the write that won under last-write-wins: `"first", which has a higher timestamp
 * (26000)`.
 */
export function describeSupersedingWrite({
  operation,
  value,
  version,
  request,
}: OperationResultEvent): string {
  const what = operation === 'delete' ? `a delete (request ${request})` : quoteValue(value);
  return `${what}, which has a higher timestamp (${version.timestamp})`;
}

/**
 * Summarizes an attempt in one line: when it started, its outcome, and what happened to its
 * messages.
 * @param isDetailed whether another section lists those messages
 */
export function summarizeAttempt(
  attempt: Attempt,
  context: ExplainContext,
  isDetailed = false,
): string {
  const { coordinator, time, end, exchanges } = attempt;
  const ended =
    end === undefined
      ? 'had not finished'
      : `finished with outcome ${end.outcome} at ${eventTimeOf(end, context)}`;
  const state = end === undefined ? ` ${describeNodeState(coordinator, context, time)}` : '';
  const replies = exchanges.flatMap(({ reply }) => reply ?? []);
  const requests = exchanges.map(({ request }) => request);
  const deadline = end?.outcome === 'unknown' ? end.id : Infinity;
  const answered =
    replies.length === 0 ? '' : `; replies: ${summarizeFates(replies, context, deadline)}`;
  const messages =
    exchanges.length === 0 || isDetailed
      ? ''
      : `; replica requests: ${summarizeFates(requests, context, deadline)}${answered}`;
  return `${coordinator} began coordinating at ${eventTimeOf(attempt, context)} and ${ended}${messages}.${state}`;
}

/** Returns the diagram entries for an operation. */
export function marksOfOperation(
  operationTrace: OperationTrace,
  context: ExplainContext,
): DiagramMark[] {
  const { attempts, served, messages } = operationTrace;
  const all = [...messages.all.values()];
  const [okLabel, failLabel] =
    operationTrace.of.operation === 'read' ? ['found', 'not found'] : ['applied', 'rejected'];
  return [
    ...attempts.flatMap(({ coordinator: node, time, end }): DiagramMark[] => [
      { time, node, text: 'request', weight: 3 },
      ...(end === undefined
        ? []
        : [{ time: end.time, node, text: end.outcome, weight: 3 } as const]),
    ]),
    ...served.map((result): DiagramMark => {
      const { node, time, outcome } = result;
      const done = operationTrace.supersedingWrite(result) === undefined ? okLabel : 'kept newer';
      return { time, node, text: outcome === 'ok' ? done : failLabel, weight: 2 };
    }),
    ...marksOfHints(operationTrace.hints(), context),
    ...marksOf(all, { arrived: 2, failed: 2 }),
    ...faultMarksOf(all, context),
  ];
}
