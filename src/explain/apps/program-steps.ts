/** Turns the system calls of servers and clients into steps. */

import type { Address } from '../../host/base/address';
import { formatSite, type SourceSite } from '../../runtime/process-types';
import { wordsIn } from '../format/payload';
import { type CallDescriber, type Fact, isReply } from '../story/describe-calls';
import { formatSource, isInPackage } from '../render/format-source';
import { type Marks, marksOf, mishapMark, mishapOf } from '../story/passing-runs';
import type { Observation } from '../story/select-steps';
import { stackOf } from '../story/helpers';
import type { ProgramSources } from '../story/program-sources';
import { type Act, isSameLine, type SystemTrace, type Turn } from '../story/system-trace';
import type { Source, StoryStep } from '../model/story';
import type { TickLength } from '../format/times';
import { type EventStep, PLAIN_STEP } from './event-steps';

/** A handler's result is sent by a line at most this far below the one that called the handler. */
const REPLY_LINES_MAX = 5;
/** With its input, a step of this many characters fills three lines of a report. */
const STEP_WIDTH = 165;
/** How much a fact matters: as a fault, an error, for a value of the failure, or as a reply or write. */
const RANK = { fault: 16, error: 6, value: 3, commit: 2 };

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
  readonly sources: ProgramSources;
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
 * @param stuck the turns in which a hang or a race began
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
    const text = describeEpisode(episode, context);
    const marks = unusualOf(marksOf(turns));
    const hasInput = text.briefInput !== undefined || acts.some(isReply);
    const isRecovery = turns[0]!.isRestart === true;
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
      text,
      episode,
      marks,
      hasInput,
      commits,
      isRecovery,
      isSilent,
      key,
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
      text,
      shape,
      isRecovery,
      isRedundant: false,
      hasInput: call !== undefined,
      key: call?.key === '' ? undefined : call?.key,
      values: new Set(call?.values),
      isWrite: call?.isWrite === true,
      commits: call?.isWrite === true,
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
  // A step is placed at its fault, if it has one.
  const located = facts.filter(({ act }) => act.site !== undefined && act.name !== 'stdout');
  const first = located.find(({ act }) => act.fault !== undefined) ?? located[0];
  const source = sourceOf(episode, first?.act, context);
  const caller = first && libraryCallerOf(first.act, source, context);
  const lost = losses.map((loss) => `lost ${loss}`);
  const textsOf = (some: readonly Fact[]) => [
    ...lost,
    ...describer
      .locate(some, source)
      .map((text, i) =>
        caller && some[i] === first ? `${text} (called from ${formatSource(caller)})` : text,
      ),
    ...(some.length < facts.length ? [`${facts.length - some.length} more`] : []),
  ];
  const inputs: Partial<Record<string, string>> = {
    clientStarted: isRestart ? 'restart' : 'start',
    timer: 'timer',
    stored: 'disk',
  };
  const input = describer.inputOf(acts) ?? inputs[kind] ?? 'network';
  const rankOf = (fact: Fact) => rankOfFact(fact, describer.values);
  const top = Math.max(...facts.map(rankOf));
  const main = mainFacts(facts, STEP_WIDTH - input.length, rankOf);
  const atLeast = (rank: number) => textsOf(main.filter((fact) => rankOf(fact) >= rank));
  return {
    ...PLAIN_STEP,
    event: id,
    lastEvent: turns.at(-1)!.id,
    time,
    node: nameOf(node),
    source,
    input,
    briefInput: describer.inputOf(acts, true),
    role: acts.some(({ fault }) => fault) ? 'fault' : undefined,
    effects: textsOf(main),
    briefEffects: [atLeast(Math.min(top, RANK.value)), atLeast(Math.min(top, RANK.fault))],
    actions: textsOf(facts),
  };
}

function rankOfFact({ act, text }: Fact, values: readonly string[]): number {
  return (
    RANK.fault * Number(act.fault !== undefined) +
    RANK.error * Number(mishapOf(act) !== undefined) +
    RANK.value * Number(wordsIn(text).some((word) => values.includes(word))) +
    RANK.commit * (Number(isReply(act) || act.name === 'write') - Number(act.name === 'stdout'))
  );
}

/** Keeps the facts that fit, by their rank. */
function mainFacts(facts: readonly Fact[], width: number, rankOf: (fact: Fact) => number): Fact[] {
  const kept = facts
    .toSorted((a, b) => rankOf(b) - rankOf(a))
    .filter(
      ({ text, act }, i) => (width -= text.length + 2) >= 0 || i === 0 || act.fault !== undefined,
    );
  return facts.filter((fact) => kept.includes(fact));
}

/** If an act's line is in a file that serves as a library, returns the line that called into it. */
function libraryCallerOf(act: Act, line: Source | undefined, { trace, sources }: ProgramContext) {
  // The caller of a reply or of a socket's error has merely started the server.
  const isOrdered = act.args !== undefined || (act.name === 'send' && act.isRequest !== false);
  const stack = isOrdered ? trace.helpers.withinHandler(act.site) : [];
  const index = stack.findIndex((each) => isSameLine(each, line));
  const caller = index < 0 ? undefined : stack.slice(index).find(({ file }) => file !== line!.file);
  return caller && trace.helpers.isCaller(caller) && sources.imports(caller, line!)
    ? caller
    : undefined;
}

/** Returns the last line that a turn ran in the functions that a line called. */
export function calleeOf({ lines }: Turn, site: Source): SourceSite | undefined {
  const isInside = (line: SourceSite) =>
    !isSameLine(line, site) && line.callers?.some((each) => isSameLine(each, site)) === true;
  return [...lines].findLast(isInside);
}

/** Chooses the line of an action, or else the line at which the program stopped. */
function sourceOf(
  { turns }: Episode,
  act: Act | undefined,
  { trace, replySites, sources }: ProgramContext,
) {
  const { helpers } = trace;
  if (act === undefined) {
    const turn = turns.findLast(({ lines }) => lines.size > 0) ?? turns[0]!;
    const wait = turn.waits[0]?.site;
    // A library that waits for the callback of its user has decided nothing.
    const callee = wait && calleeOf(turn, wait);
    if (callee && callee.file !== wait.file && !sources.imports(wait, callee))
      return stackOf(callee)[0];
    return helpers.lineOf(wait ?? [...turn.branches, ...turn.lines].at(-1));
  }
  const line = helpers.lineOf(act.site)!;
  if (!isAnswer(act) || replySites.get(act.turn.node)!.size > 1) return line;
  // One line sends every reply, so it passes on what a handler, called there or above, has returned.
  const returned = [...act.turn.lines].findLast(({ callers: [caller] = [] }) => {
    const gap = caller?.file === line.file ? line.line - caller.line : -1;
    return gap >= 0 && gap <= REPLY_LINES_MAX;
  });
  // That function may only dispatch the request.
  return helpers.lineOf(returned && (calleeOf(act.turn, returned) ?? returned)) ?? line;
}

/** Whether an act begins a server's reply, in HTTP or in a protocol of its own. */
function isAnswer(act: Act): boolean {
  return (
    isReply(act) || (act.isRequest === false && act.message !== undefined && !act.message.framing)
  );
}

/** Returns the lines at which each machine sends replies. */
export function replySitesOf({ turns, helpers }: SystemTrace): Map<Address, Set<string>> {
  const sites = new Map<Address, Set<string>>();
  for (const { node, acts } of turns.values())
    for (const { site } of acts.filter(isAnswer))
      sites.set(node, (sites.get(node) ?? new Set<string>()).add(formatSite(helpers.lineOf(site))));
  return sites;
}
