/** An attempt of an operation in words: what each replica was asked, did and answered, and why it ended so. */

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
import { quoted } from './words';
import type { Told } from './write-versions';

/** Why an attempt came to its outcome, after a `because`. */
export function reasonOfAttempt(
  attempt: Attempt,
  outcome: Outcome,
  story: OperationStory,
  { scenario }: Context,
): string {
  const { parts, time } = attempt;
  const needed = neededBy(attempt, story, scenario);
  const quorum = needed.count;
  if (parts.length === 0) return `its ring had fewer than the ${quorum} replicas that it needs`;
  const isRead = story.of.operation === 'read';
  const served = (part: Part) => story.served.get(part.request.to);
  const answered = parts.filter((part) => hasAnswered(part, attempt));
  // A replica with another ring refuses without having done its part.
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
  if (outcome === 'ok') {
    const did = isRead ? 'had answered' : 'had acknowledged it';
    return `${names(good)} ${did}, and it needs ${quorum}`;
  }
  if (outcome === 'fail') {
    if (isRead) return `${names(good)} had answered, and no value is there`;
    return `${parts.length > 1 ? `all ${parts.length} ` : ''}answered fail: ${listed(why)}`;
  }
  const what = isRead ? ['reply', 'replies'] : ['acknowledgement', 'acknowledgements'];
  const needs = `it needs ${quorum} ${what[quorum === 1 ? 0 : 1]!}${needed.more}`;
  const others = refused.length === 0 ? '' : `, ${refused.length} refused (${listed(why)})`;
  const asHints =
    uncounted.length === 0 ? '' : `, ${uncounted.length} kept it as a hint, which does not count`;
  const halves = halvesInWords(
    needed,
    good.map(({ request }) => request.to),
  );
  const had = `${good.length} had answered${halves}${asHints}${others}`;
  return `${needs}, but of ${names(parts)}, asked at tick ${time}, ${had}`;
}

/** Why a replica did not do its part. */
export function refusal(served: Served | undefined): string {
  switch (served?.reason) {
    case undefined:
      return 'uses another ring';
    case 'full':
      return 'disk full';
    case 'out of memory':
      return 'out of memory';
    case 'stale':
      return 'has a newer version';
    case 'clock ahead':
      return 'its clock is too far behind the version';
    case 'exists':
      return 'exists already';
    default:
      return 'no such key';
  }
}

/** What became of the request to one replica, and of its reply. */
export function partInWords(
  part: Part,
  attempt: Attempt,
  story: OperationStory,
  context: Context,
): string {
  const { request, reply } = part;
  const { to } = request;
  if (request.fate !== 'arrived') return `${to}: the request ${fateInWords(request, context)}.`;
  const came = `the request came at tick ${request.fateAt}`;
  const served = story.served.get(to);
  const hint = story.hintAt(part);
  if (served === undefined && hint === undefined && reply === undefined) {
    return `${to}: ${came}, and nothing came of it. ${stateInWords(to, context, attempt.time)}`;
  }
  const kept =
    hint === undefined ? '' : `; kept as a hint for ${hint.home} from tick ${hint.time} on`;
  const done = served === undefined ? kept : `; ${servedInWords(to, served, story)}`;
  if (reply === undefined)
    return `${to}: ${came}${done}; no reply was sent to ${attempt.coordinator}.`;
  if (reply.fate !== 'arrived') {
    return `${to}: ${came}${done}; its reply ${fateInWords(reply, context)}.`;
  }
  const late = hasAnswered(part, attempt) ? '' : ', after the end';
  return `${to}: ${came}${done}; its reply came at tick ${reply.fateAt}${late}.`;
}

function servedInWords(node: string, served: Served, story: OperationStory): string {
  const { outcome, value, time } = served;
  if (story.of.operation === 'read') {
    return outcome === 'ok'
      ? `it had ${quoted(value)} at tick ${time}`
      : `it had no value at tick ${time}`;
  }
  if (outcome !== 'ok') return `refused at tick ${time} (${refusal(served)})`;
  const instead = story.keptInstead(node);
  return instead === undefined
    ? `stored at tick ${time}`
    : `at tick ${time} it kept ${newerInWords(instead)}`;
}

/** `"first", whose timestamp (26000) is higher`: what a write did not replace. */
export function newerInWords({ operation, value, version, request }: Told): string {
  const what = operation === 'delete' ? `the delete of request ${request}` : quoted(value);
  return `${what}, whose timestamp (${version.timestamp}) is higher`;
}

/** All of an attempt in one line: `n4 answered; of the requests, 2 cut off (step "split")`. */
export function attemptInWords(attempt: Attempt, context: Context): string {
  const { coordinator, time, id, end, parts } = attempt;
  const ended =
    end === undefined
      ? `never ended. ${stateInWords(coordinator, context, time)}`
      : `ended ${end.outcome} at tick ${end.time} (event ${end.id}).`;
  const replies = parts.flatMap(({ reply }) => reply ?? []);
  const requests = parts.map(({ request }) => request);
  const asked = `${requests.length === 1 ? 'Its request: ' : `Of ${requests.length} requests, `}${fatesInWords(requests, context)}`;
  const answered =
    replies.length === 0 ? '' : `; of ${replies.length} replies, ${fatesInWords(replies, context)}`;
  const told = parts.length === 0 ? '' : ` ${asked}${answered}.`;
  return `${coordinator} began to coordinate it at tick ${time} (event ${id}), ${ended}${told}`;
}

/** What belongs into a diagram of an operation. */
export function marksOfStory(story: OperationStory, context: Context): Mark[] {
  const { attempts, served, messages } = story;
  const all = [...messages.all.values()];
  const [did, not] = story.of.operation === 'read' ? ['had it', 'had none'] : ['stored', 'refused'];
  return [
    ...attempts.flatMap(({ coordinator: node, time, end }): Mark[] => [
      { time, node, text: 'asked', weight: 3 },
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
