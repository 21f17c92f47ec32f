/** Turns the system calls of servers and clients into steps. */

import type { Address } from '../../../host/base/address';
import { formatSite } from '../../../runtime/process-types';
import { wordsIn } from '../format/payload';
import type { CallDescriber, Fact } from '../story/describe-calls';
import { formatSource, isInPackage } from '../story/format-source';
import { type Marks, marksOf, mishapMark, mishapOf } from '../story/passing-runs';
import type { Observation } from '../story/select-steps';
import { stackOf } from '../story/helpers';
import type { Act, SystemTrace, Turn } from '../story/system-trace';
import type { StoryStep } from '../story/types';
import type { TickLength } from '../times';
import { type EventStep, PLAIN_STEP } from './event-steps';

/** A handler's result is sent by a line at most this far below the one that called the handler. */
const REPLY_LINES_MAX = 5;
/** With its input, a step of this many characters fills three lines of a report. */
const STEP_WIDTH = 165;

/** A turn, with the later ones that only continue it after a disk operation or a connect. */
export interface Episode {
  readonly turns: Turn[];
  readonly acts: Act[];
  /** The episode that sent its input, or that it continues after other work. */
  cause: Episode | undefined;
}

export interface ProgramContext extends TickLength {
  readonly trace: SystemTrace;
  readonly describer: CallDescriber;
  readonly nameOf: (host: Address) => string;
  readonly clients: readonly string[];
  readonly replySites: ReturnType<typeof replySitesOf>;
}

/** A step that a report may show. Its marks are only the unusual ones. */
export interface Candidate extends Omit<Observation<never>, 'step'> {
  readonly text: StoryStep;
  readonly episode?: Episode;
  /** What it asks for: a Redis key, or the path of an HTTP request. */
  readonly key: string | undefined;
  readonly isWrite: boolean;
  readonly isRecovery: boolean;
  /** Whether only the code that it ran tells of it. */
  readonly isSilent?: boolean;
  /** Whether it only passes a message on, or is a mere end of one, so that other steps say it all. */
  isRedundant: boolean;
}

/**
 * Returns the steps of a run, oldest first, without those in which nothing can be seen.
 * @param stuck the turns in which a hang began
 */
export function candidatesOf(
  events: readonly EventStep[],
  context: ProgramContext,
  unusualOf: (marks: Marks) => Marks,
  stuck: readonly Turn[],
): Candidate[] {
  const { trace, describer, clients } = context;
  const episodes = episodesOf(trace).flatMap((episode): Candidate | [] => {
    const { acts, turns } = episode;
    const [text, marks] = [describeEpisode(episode, context), unusualOf(marksOf(turns))];
    const [hasInput, isRecovery] = [
      text.briefInput !== undefined || acts.some(isReply),
      turns[0]!.isRestart === true,
    ];
    const isStuck = turns.some((turn) => stuck.includes(turn));
    const isSilent = text.actions.length === 0 && !hasInput && !isRecovery;
    if (isSilent && marks.size === 0 && !isStuck) return [];
    const facts = describer.factsOf(acts).flatMap(({ act }) => (act.name === 'stdout' ? [] : act));
    const commits = facts.some(
      (act) =>
        act.name === 'write' || (act.name === 'send' && clients.includes(describer.peerOf(act))),
    );
    const bodyOf = ({ message }: Act) => message && describer.payloadOf(message).body;
    const input = acts.find(({ name, message }) => name === 'receive' && message);
    const isRelay = facts.every(
      (act) =>
        act.name === 'send' &&
        input &&
        bodyOf(act) === bodyOf(input) &&
        isReply(act) === (input.message!.request !== undefined),
    );
    const request = acts.map(({ message }) => message?.request ?? message).find(Boolean);
    const [, method, key] = /^([A-Z]+) ([^?]*)/.exec(request?.label ?? '') ?? [];
    const isPlain =
      !isRecovery && ![...marks.values()].some((code) => code && !(isSilent && isInPackage(code)));
    return {
      ...{ text, episode, marks, hasInput, commits, isRecovery, isSilent, key },
      shape: `${formatSource(text.source)} ${method ?? ''} ${facts.map(({ name }) => name).join()}`,
      values: describer.valuesOf(acts),
      isWrite: method !== 'GET' && acts.some(isReply),
      isRedundant:
        isPlain && (clients.includes(text.node) ? facts.every((act) => !mishapOf(act)) : isRelay),
    };
  });
  const others = events.map((text): Candidate => {
    const { call, source, input, isMishap, isRecovery = false } = text;
    const shape = `${formatSource(source)} ${input.split(' ')[0]!}`;
    return {
      ...{ text, shape, isRecovery, isRedundant: false, hasInput: call !== undefined },
      ...{ key: call?.key === '' ? undefined : call?.key, values: new Set(call?.values) },
      ...{ isWrite: call?.isWrite === true, commits: call?.isWrite === true },
      marks: new Map(isMishap === true ? [[mishapMark(shape), undefined]] : []),
    };
  });
  return [...episodes, ...others].sort((a, b) => a.text.event - b.text.event);
}

function episodesOf({ turns }: SystemTrace): Episode[] {
  const byTurn = new Map<Turn | undefined, Episode>();
  const latest = new Map<Address, Episode>();
  for (const turn of turns.values()) {
    const { acts, kind, node, cause } = turn;
    const input = acts.find(({ name }) => name === 'receive')?.message;
    const connect = acts.find(({ previous }) => previous?.name === 'connect')?.previous;
    const continued = byTurn.get(
      kind === 'stored' ? turns.get(cause) : kind === 'delivered' ? connect?.turn : undefined,
    );
    const isJoined =
      input === undefined && continued !== undefined && continued === latest.get(node);
    const episode = isJoined
      ? continued
      : { turns: [], acts: [], cause: input ? byTurn.get(input.send.turn) : continued };
    episode.turns.push(turn);
    episode.acts.push(...acts);
    byTurn.set(turn, episode);
    if (acts.some(({ name }) => name !== 'accept')) latest.set(node, episode);
  }
  return [...new Set(byTurn.values())];
}

export function describeEpisode(episode: Episode, context: ProgramContext): StoryStep {
  const { describer, nameOf } = context;
  const { turns, acts } = episode;
  const { id, time, node, kind, isRestart, losses = [] } = turns[0]!;
  const facts = describer.factsOf(acts);
  const source = sourceOf(episode, facts, context);
  const lost = losses.map((loss) => `lost ${loss}`);
  const actions = [...lost, ...describer.locate(facts, source)];
  const inputs: Partial<Record<string, string>> = {
    clientStarted: isRestart ? 'restart' : 'start',
    timer: 'timer',
    stored: 'disk',
  };
  const input = describer.inputOf(acts) ?? inputs[kind] ?? 'network';
  const main = mainFacts(facts, STEP_WIDTH - input.length, describer.values);
  const more = facts.length > main.length ? [`${facts.length - main.length} more`] : [];
  return {
    ...PLAIN_STEP,
    ...{ event: id, lastEvent: turns.at(-1)!.id, time, node: nameOf(node), source },
    input,
    briefInput: describer.inputOf(acts, true),
    role: acts.some(({ fault }) => fault) ? 'fault' : undefined,
    effects: [...lost, ...describer.locate(main, source), ...more],
    actions,
  };
}

/** Keeps the facts that fit: first errors, then replies and writes, and last the console. */
function mainFacts(facts: readonly Fact[], width: number, values: readonly string[]): Fact[] {
  const rankOf = ({ act, text }: Fact) =>
    4 * Number(act.fault !== undefined || mishapOf(act) !== undefined) +
    2 * Number(isReply(act) || act.name === 'write') +
    Number(wordsIn(text).some((word) => values.includes(word))) -
    2 * Number(act.name === 'stdout');
  const kept = facts
    .toSorted((a, b) => rankOf(b) - rankOf(a))
    .filter(
      ({ text, act }, i) => (width -= text.length + 2) >= 0 || i === 0 || act.fault !== undefined,
    );
  return facts.filter((fact) => kept.includes(fact));
}

/** Chooses the line of the first action, or else the line at which the program stopped. */
function sourceOf(
  { turns }: Episode,
  facts: readonly Fact[],
  { trace, replySites }: ProgramContext,
) {
  const { helpers } = trace;
  const act = facts.find(({ act }) => act.site !== undefined && act.name !== 'stdout')?.act;
  if (act === undefined) {
    const { waits, lines, branches } = turns.findLast((turn) => turn.lines.size > 0) ?? turns[0]!;
    return helpers.lineOf(waits[0]?.site ?? [...branches, ...lines].at(-1));
  }
  const line = helpers.lineOf(act.site)!;
  if (!isReply(act) || replySites.get(act.turn.node)!.size > 1) return line;
  // One line sends every reply, so it passes on what a handler, called just above, has returned.
  const returned = [...act.turn.lines].findLast(({ callers: [caller] = [] }) => {
    const gap = caller?.file === line.file ? line.line - caller.line : 0;
    return gap > 0 && gap <= REPLY_LINES_MAX;
  });
  return stackOf(returned)[0] ?? line;
}

export function isReply({ name, message }: Act): boolean {
  return name === 'send' && /^\d/.test(message?.label ?? '');
}

/** Returns the lines at which each machine sends HTTP responses. */
export function replySitesOf({ turns, helpers }: SystemTrace): Map<Address, Set<string>> {
  const sites = new Map<Address, Set<string>>();
  for (const { node, acts } of turns.values())
    for (const { site } of acts.filter(isReply))
      sites.set(node, (sites.get(node) ?? new Set<string>()).add(formatSite(helpers.lineOf(site))));
  return sites;
}
