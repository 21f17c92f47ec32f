/** Puts each claim into English. A sentence says no more than its claim. */

import { groups } from 'd3-array';
import { pluralize } from '../../../common/pluralize';
import { quoteValue } from '../../../common/quote-value';
import { formatDuration, formatTime } from '../../../common/time-format';
import type { RunRecord } from '../../../history/run';
import type { NodeState } from '../../data/cluster-state';
import { describePartition, listOf } from '../../data/describe-partition';
import type { Answer, Claim, Claims, Happening } from './claim';
import { describeContents, describeEffects, describePurpose } from './message-words';
import { describeRequest, nameOperation, plainWords } from './plain-words';

const ABSENCES: Readonly<Record<NodeState, string>> = {
  'not started': 'has not started',
  down: 'is down',
  up: 'has restarted since it was sent',
  paused: 'has restarted since it was sent',
};

const SENTENCES: { [K in keyof Claims]: (claim: Claim<K>, run: RunRecord) => string } = {
  happened: describeHappening,
  partition: ({ time, sides, oneWay, isEnd }, run) => {
    const [subject, verb, state] = describePartition(sides, oneWay);
    return `At ${timeOf(time, run)}, ${subject} ${verb} ${isEnd ? 'no longer ' : ''}${state}.`;
  },
  healed: ({ time, nodes, peers }, run) =>
    peers.length === 0
      ? `At ${timeOf(time, run)}, a partition ended.`
      : `At ${timeOf(time, run)}, ${were(nodes)} no longer cut off from ${listOf(peers)}.`,
  stillCut: ({ nodes, peers }) =>
    `Another partition still separated ${listOf(nodes)} from ${listOf(peers)}.`,
  condition: ({ nodes, observers, state, isCut, until }, run) => {
    const cut = `cut off from ${listOf(observers)}`;
    if (until !== undefined) {
      const trouble = state === 'up' ? cut : state === 'paused' ? state : 'down';
      return `${listOf(nodes)} had been ${trouble} until ${timeOf(until, run)}.`;
    }
    if (state === 'not started') return `${listOf(nodes)} had not started.`;
    if (state === 'paused') return `${were(nodes)} ${isCut ? `paused and ${cut}` : 'only paused'}.`;
    return `${were(nodes)} ${state === 'down' ? state : isCut ? `running, but ${cut}` : 'running'}.`;
  },

  informant: ({ node }) => `The news came in a message from ${node}.`,
  silence: ({ node, members, limit, isEarly }, { scenario }) =>
    limit === undefined
      ? `No heartbeat of ${listOf(members)} had reached ${node} for unusually long.`
      : `No new heartbeat of ${listOf(members)} had reached ${node} ${isEarly ? 'for' : 'within the limit of'} ${formatDuration(limit, scenario.tickMicros)}.`,
  earlyCheck: ({ node, ticks }, { scenario }) =>
    `A join request made ${node} check its table up to ${formatDuration(ticks, scenario.tickMicros)} early.`,
  probeFailed: ({ node, members }) => `${listOf(members)} did not answer ${node}'s probe in time.`,
  notRefuted: ({ node, members }) =>
    `${node} had not heard in time that ${listOf(members)} denied the suspicion.`,
  restarted: ({ members }) => `${listOf(members)} had restarted.`,
  removedElsewhere: ({ members }) =>
    `Another node had removed ${listOf(members)}, and a removed node raises its incarnation to rejoin.`,
  alone: ({ nodes, introducers }) =>
    introducers.length === 0
      ? `${listOf(nodes)} knew no other member. As the introducer, it waits for the others to contact it.`
      : `${listOf(nodes)} knew no other member, and could not join through the introducer${introducers.length > 1 ? 's' : ''} ${listOf(introducers)}.`,
  offRing: ({ nodes, by }) =>
    by === 'itself'
      ? `${were(nodes)} not yet on the ring, which needs the votes of most owners.`
      : by === undefined
        ? `${were(nodes)} not on the ring, because no owner had been running to take the command.`
        : `${were(nodes)} not yet on the ring: to add a node, ${by} needs the votes of most owners.`,

  waits: ({ start }) => `${start.node} waits for its ${nameOperation(start)}.`,
  asks: ({ start, node, asked }) =>
    `${node} asks ${listOf(asked.filter((each) => each !== node)) || 'itself'} ${describeRequest(start)}.`,
  answers: ({ quorum, isMinimum, answers, isOver, isRead }) => {
    const count = `${isMinimum ? 'at least ' : ''}${pluralize(quorum, 'answer')}`;
    const alike = groups(answers, (answer) => describeAnswer(answer, isRead));
    const list = alike.map(([what, some]) => `${what} from ${namesOf(some)}`).join(', and ');
    if (!isOver) return `It needs ${count}.${list === '' ? '' : ` So far, it has ${list}.`}`;
    if (answers.length === 0) return `It needed ${count}, but got none.`;
    if (answers.some(({ isHint }) => isHint))
      return `It needed ${count} from replicas, and got ${list}.`;
    if (answers.length >= quorum) return `It needed ${count}: ${list}.`;
    return `It needed ${count}, but only ${namesOf(answers)} answered.`;
  },
  newestWins: () => 'The newest version wins.',
  replicas: ({ node, replicas, quorum }) => {
    if (quorum === undefined && replicas.length > 0)
      return `In ${node}'s ring, the key belonged to ${listOf(replicas)}.`;
    const had = replicas.length === 0 ? 'no node' : `only ${listOf(replicas)}`;
    const needed = quorum === undefined ? '' : `It needed ${pluralize(quorum, 'answer')}, but `;
    return `${needed}${node} had ${had} on its ring.`;
  },
  holders: ({ nodes }) =>
    nodes.length === 0 ? 'No node had the key.' : `The key was stored on ${listOf(nodes)}.`,
  notAsked: ({ node, nodes }) => `${node} did not ask ${listOf(nodes)}.`,
  deleted: () => 'The key had been deleted, or had expired.',
  messagesLost: ({ nodes }) => `The network lost a message to or from ${listOf(nodes)}.`,
  linksCut: ({ nodes }) => `A cut link dropped a message to or from ${listOf(nodes)}.`,
  late: ({ nodes, observer }) => `${were(nodes)} running, but did not answer ${observer} in time.`,
  timedOut: ({ ticks }, { scenario }) =>
    `They were reachable, but it took longer than the limit of ${formatDuration(ticks, scenario.tickMicros)}.`,
  abandoned: ({ start }) => `Its ${nameOperation(start)} will get no answer.`,

  repaired: ({ by, from, to }) =>
    ({
      read: `A read through ${from} found that ${to} lacked the newest version (read repair).`,
      sync: `${from} and ${to} compared their keys, and ${to} lacked this version (anti-entropy).`,
      stream: `${to} is fetching the token ranges that it must store from their replicas (streaming).`,
      hint: `${to} had missed a write, which ${from} kept for it (hinted handoff).`,
      offer: `${from} offered the key to its replicas, and ${to} lacked this version.`,
    })[by],
  moved: (claim, run) => {
    const { observer, node, from, to } = claim;
    const role = to.includes(node) ? 'is now' : 'is no longer';
    const rank = to.length === 1 ? 'the first node' : `among the first ${to.length} nodes`;
    const rule = run.scenario.cluster.zones ? 'a replica' : `${rank} clockwise from the key`;
    const origin = from.length === 0 ? '' : ` from ${listOf(from)}`;
    return `${describeHappening(claim, run)} In ${observer}'s ring, ${node} ${role} ${rule}, so the key moves${origin} to ${listOf(to)}.`;
  },
  offeredAgain: (claim, run) =>
    `${describeHappening(claim, run)} Such a replica may have missed writes or lost data, so it is offered its keys again.`,

  message: ({ sent }, { scenario }) => `${sent.node} ${describePurpose(sent, scenario)}.`,
  contents: ({ sent }, { scenario }) => {
    const contents = describeContents(sent, scenario);
    return contents === '' ? '' : `It carries ${contents}.`;
  },
  lost: () => 'The network loses it.',
  dropped: ({ to, reason, state }) => {
    if (reason === 'nobody there') return `It is dropped: ${to} ${ABSENCES[state]}.`;
    return `It is dropped: ${reason === 'cut' ? 'the link is cut' : reason}.`;
  },
  undelivered: () => 'It is not handled before the run ends.',
  arrives: ({ to, time, effects, isTableKnown }, run) =>
    effects.length > 0
      ? `At ${timeOf(time, run)}, ${to} will ${describeEffects(effects)}.`
      : `It will arrive at ${timeOf(time, run)}${isTableKnown ? `, and change nothing in ${to}'s table` : ''}.`,
};

/** Returns an empty string if the claim has nothing to tell. */
export function sentenceOf<K extends keyof Claims>(claim: Claim<K>, run: RunRecord): string {
  return SENTENCES[claim.kind](claim, run);
}

function describeHappening({ event, members }: Happening, run: RunRecord): string {
  return `At ${timeOf(event.time, run)}, ${plainWords(event, run, listOf(members))}.`;
}

function describeAnswer({ values, refusal, isHint }: Answer, isRead: boolean): string {
  if (refusal === 'wrong epoch') return 'a refusal (the rings differ)';
  if (refusal !== undefined) return `a refusal (${refusal})`;
  if (!isRead) return isHint ? 'a hint, which does not count,' : 'OK';
  if (values.length > 1) return `the siblings ${listOf(values.map(quoteValue))}`;
  return values.length === 0 ? 'no value' : quoteValue(values[0]);
}

function namesOf(answers: readonly Answer[]): string {
  return listOf(answers.map(({ node }) => node));
}

function were(nodes: readonly string[]): string {
  return `${listOf(nodes)} ${nodes.length === 1 ? 'was' : 'were'}`;
}

function timeOf(tick: number, { scenario }: RunRecord): string {
  return formatTime(tick, scenario.tickMicros);
}
