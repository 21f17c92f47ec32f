/** Turns the system calls of servers and clients into steps. */

import type { Address } from '../../../host/base/address';
import { formatSite } from '../../../runtime/process-types';
import { ownHeaders, valuesIn } from '../format/payload';
import type { CallDescriber, Fact } from '../story/describe-calls';
import { stackOf } from '../story/helpers';
import type { Act, SystemTrace, Turn } from '../story/system-trace';
import type { StoryStep } from '../story/types';
import type { TickLength } from '../times';
import { PLAIN_STEP } from './story';

/** A handler's result is sent by a line at most this far below the one that called the handler. */
const REPLY_LINES_MAX = 5;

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
  readonly replySites: ReturnType<typeof replySitesOf>;
}

export function episodesOf({ turns }: SystemTrace): Episode[] {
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

/** Returns the values that an episode received, sent or newly stored. */
export function valuesOf({ acts }: Episode, describer: CallDescriber): Set<string> {
  return new Set(
    acts.flatMap((act) => {
      const { name, data, message } = act;
      // Most words on the console are English, which a failure's message may share by chance.
      if (name.startsWith('std')) return valuesIn(data).filter((value) => /\d/.test(value));
      if (message === undefined) {
        const old = new Map<string, number>();
        for (const value of name === 'write' ? valuesIn(act.previous?.data ?? '') : [])
          old.set(value, (old.get(value) ?? 0) + 1);
        // A file that is rewritten has a new value if it has it more often than before.
        return valuesIn(data).filter(
          (value) => old.set(value, (old.get(value) ?? 0) - 1).get(value)! < 0,
        );
      }
      const payload = describer.payloadOf(message);
      // The first part of a path names a kind of request, and not a value.
      const path = payload.name.replace(/^[^/]*(\/[^/?]*)?/, '');
      return valuesIn(
        `${path} ${payload.body} ${ownHeaders(payload)
          .join()
          .replace(/[\w-]+:/g, '')}`,
      );
    }),
  );
}

export function describeEpisode(episode: Episode, context: ProgramContext): StoryStep {
  const { describer, nameOf } = context;
  const { turns, acts } = episode;
  const { id, time, node, kind, isRestart, losses = [] } = turns[0]!;
  const facts = describer.factsOf(acts);
  const source = sourceOf(episode, facts, context);
  const actions = [...losses.map((loss) => `lost ${loss}`), ...describer.locate(facts, source)];
  const inputs: Partial<Record<string, string>> = {
    clientStarted: isRestart ? 'restart' : 'start',
    timer: 'timer',
    stored: 'disk',
  };
  return {
    ...PLAIN_STEP,
    ...{ event: id, lastEvent: turns.at(-1)!.id, time, node: nameOf(node), source },
    input: describer.inputOf(acts) ?? inputs[kind] ?? 'network',
    briefInput: describer.inputOf(acts, true),
    role: acts.some(({ fault }) => fault) ? 'fault' : undefined,
    effects: actions,
    actions,
  };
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
    const { waits, lines } = turns.findLast((turn) => turn.lines.size > 0) ?? turns[0]!;
    return helpers.lineOf(waits[0]?.site ?? [...lines].at(-1));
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
