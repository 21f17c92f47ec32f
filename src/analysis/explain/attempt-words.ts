/** Describes one attempt at an operation: its outcome, and each replica's request and reply. */

import type { Outcome } from '../../node/store/store-events';
import type { Mark, Context } from './explained';
import { blameOf, fateInWords, fatesInWords, marksOf } from './fates';
import { listed } from './listed';
import { marksOfHints } from './hint-words';
import { halvesInWords, neededBy } from './needed-quorum';
import { stateInWords } from './node-state';
import {
  type Attempt,
  hasAnswered,
  type OperationStory,
  type Part,
  type Served,
} from './operation-story';
import { eventTimeOf, timeOf } from './times';
import { quoted } from './words';
import type { Told } from './write-versions';

/** Explains an attempt's outcome in complete sentences. */
export function reasonOfAttempt(
  attempt: Attempt,
  outcome: Outcome,
  story: OperationStory,
  context: Context,
): string {
  const { scenario } = context;
  const { parts, time } = attempt;
  const needed = neededBy(attempt, story, scenario);
  const quorum = needed.count;
  if (parts.length === 0)
    return `The coordinator's ring had too few replicas for a quorum of ${quorum}.`;
  const isRead = story.of.operation === 'read';
  const served = (part: Part) => story.served.get(part.request.to);
  const answered = parts.filter((part) => hasAnswered(part, attempt));
  // A replica on a different ring epoch rejects the request without recording a `served` event.
  const isOfRing = (part: Part) =>
    served(part) === undefined && attempt.end?.reason === 'wrong epoch';
  const refused = answered.filter((part) => {
    return isOfRing(part) || (!isRead && served(part)?.outcome === 'fail');
  });
  const isKept = (part: Part) => !isRead && story.hintAt(part) !== undefined;
  const { countTowardW = false } = scenario.cluster.store?.hints ?? {};
  const uncounted = countTowardW ? [] : answered.filter(isKept);
  const good = answered.filter((part) => !refused.includes(part) && !uncounted.includes(part));
  const why = [...new Set(refused.map((part) => refusal(served(part))))];
  const name = (part: Part) => {
    return isKept(part) ? `${part.request.to} (as a hint)` : part.request.to;
  };
  const names = (some: readonly Part[]) => listed(some.map(name));
  if (outcome === 'ok') return `The quorum of ${quorum} was met by ${names(good)}.`;
  if (outcome === 'fail') {
    if (isRead) return `${names(good)} replied, and the key was not found.`;
    const replicas = parts.length > 1 ? `All ${parts.length} replicas` : 'The replica';
    return `${replicas} rejected it (${listed(why)}).`;
  }
  const what = isRead ? ['reply', 'replies'] : ['acknowledgment', 'acknowledgments'];
  const needs = `It needed ${quorum} ${what[quorum === 1 ? 0 : 1]!}${needed.more}`;
  const others = refused.length === 0 ? '' : `; ${refused.length} rejected it (${listed(why)})`;
  const asHints =
    uncounted.length === 0
      ? ''
      : `; ${uncounted.length} stored a hint, which does not count toward the quorum`;
  const halves = halvesInWords(
    needed,
    good.map(({ request }) => request.to),
  );
  const contacted = `The coordinator contacted ${names(parts)} at ${timeOf(time, context)}`;
  return `${needs} but received ${good.length}${halves}. ${contacted}${asHints}${others}.`;
}

/** Gives the reason why a replica rejected a request. */
export function refusal(served: Served | undefined): string {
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
    default:
      return 'key not found';
  }
}

/**
 * Describes the request to one replica and its reply.
 * @param note a remark to show in parentheses after the replica's name
 */
export function partInWords(
  part: Part,
  attempt: Attempt,
  story: OperationStory,
  context: Context,
  note?: string,
): string {
  const { request, reply } = part;
  const { to } = request;
  const label = note === undefined ? to : `${to} (${note})`;
  if (request.fate !== 'arrived') return `${label}: the request ${fateInWords(request, context)}.`;
  const received = `${label}: received the request at ${timeOf(request.fateAt, context)}`;
  const served = story.served.get(to);
  const hint = story.hintAt(part);
  if (served === undefined && hint === undefined && reply === undefined) {
    return `${received} but did not process it. ${stateInWords(to, context, attempt.time)}`;
  }
  const hinted =
    hint === undefined
      ? ''
      : ` and held a hint for ${hint.home} (stored at ${timeOf(hint.time, context)})`;
  const result =
    served === undefined ? hinted : ` and ${servedInWords(request, served, story, context)}`;
  if (reply === undefined)
    return `${received}${result}; it sent no reply to ${attempt.coordinator}.`;
  const isLate = reply.fate === 'arrived' && !hasAnswered(part, attempt);
  const late = isLate ? ', after the attempt had ended' : '';
  return `${received}${result}; its reply ${fateInWords(reply, context)}${late}.`;
}

function servedInWords(
  request: Part['request'],
  served: Served,
  story: OperationStory,
  context: Context,
): string {
  const { outcome, value, time } = served;
  const when = time === request.fateAt ? '' : ` at ${timeOf(time, context)}`;
  if (story.of.operation === 'read') {
    return `found ${outcome === 'ok' ? quoted(value) : 'no value'}${when}`;
  }
  if (outcome !== 'ok') return `rejected it${when} (${refusal(served)})`;
  const instead = story.keptInstead(request.to);
  return instead === undefined
    ? `applied it${when}`
    : `ignored it${when} in favor of ${newerInWords(instead)}`;
}

/**
 * Describes the write that won under last-write-wins: `"first", which has a higher timestamp
 * (26000)`.
 */
export function newerInWords({ operation, value, version, request }: Told): string {
  const what = operation === 'delete' ? `a delete (request ${request})` : quoted(value);
  return `${what}, which has a higher timestamp (${version.timestamp})`;
}

/** Summarizes an attempt in one line: its start, its outcome and the fates of its messages. */
export function attemptInWords(attempt: Attempt, context: Context): string {
  const { coordinator, time, end, parts } = attempt;
  const ended =
    end === undefined
      ? `never finished. ${stateInWords(coordinator, context, time)}`
      : `finished with outcome ${end.outcome} at ${eventTimeOf(end, context)}.`;
  const replies = parts.flatMap(({ reply }) => reply ?? []);
  const requests = parts.map(({ request }) => request);
  const answered = replies.length === 0 ? '' : ` Replies: ${fatesInWords(replies, context)}.`;
  const messages =
    parts.length === 0 ? '' : ` Replica requests: ${fatesInWords(requests, context)}.${answered}`;
  return `${coordinator} began coordinating at ${eventTimeOf(attempt, context)} and ${ended}${messages}`;
}

/** Returns the diagram marks for an operation. */
export function marksOfStory(story: OperationStory, context: Context): Mark[] {
  const { attempts, served, messages } = story;
  const all = [...messages.all.values()];
  const [did, not] =
    story.of.operation === 'read' ? ['found', 'not found'] : ['applied', 'rejected'];
  return [
    ...attempts.flatMap(({ coordinator: node, time, end }): Mark[] => [
      { time, node, text: 'request', weight: 3 },
      ...(end === undefined
        ? []
        : [{ time: end.time, node, text: end.outcome, weight: 3 } as const]),
    ]),
    ...[...served].map(([node, { time, outcome }]): Mark => {
      const done = story.keptInstead(node) === undefined ? did : 'kept newer';
      return { time, node, text: outcome === 'ok' ? done : not, weight: 2 };
    }),
    ...marksOfHints(story.hints(), context),
    ...marksOf(all, { arrived: 2, failed: 2 }),
    ...blameOf(all, context),
  ];
}
