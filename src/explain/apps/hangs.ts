/** Finds what servers and clients were still waiting for when a story ended. */

import { formatSite, NEAR_CALLERS, pathOf, type SourceSite } from '../../runtime/process-types';
import { formatSource, withSource } from '../render/format-source';
import { isReply } from '../story/describe-calls';
import { stackOf } from '../story/helpers';
import { marksOf, type PassingRuns, waitMark } from '../story/passing-runs';
import { isSameLine, type Turn } from '../story/system-trace';
import { timeOf } from '../format/times';
import { calleeOf, type ProgramContext } from './program-steps';

/** Anything that began more recently may just be in progress. */
const LONG_WAIT_TICKS = 1000;
const EACH_MAX = 2;

/** Something that had not ended when the story did, and the turn in which it began. */
export interface Hang {
  readonly turn: Turn;
  readonly text: string;
}

/** @param end the time at which the story ends */
export function hangsOf(end: number, context: ProgramContext, passing: PassingRuns): Hang[] {
  const { turns, boots } = context.trace;
  const current = [...turns.values()].filter(({ id, node }) => id >= (boots.get(node) ?? 0));
  const isOld = ({ turn }: Hang) => end - turn.time >= LONG_WAIT_TICKS;
  const [waits, requests, loops] = [stuckAwaits, openRequests, endedLoops].map((find) =>
    find(current, context, passing).filter(isOld).slice(0, EACH_MAX),
  );
  // A loop that waits has not ended.
  const ended = loops!.filter(({ turn }) => !turn.waits.some(({ isWaiting }) => isWaiting()));
  return [...waits!, ...ended, ...requests!];
}

function stuckAwaits(
  turns: readonly Turn[],
  context: ProgramContext,
  passing: PassingRuns,
): Hang[] {
  const all = turns.flatMap((turn) =>
    turn.waits.flatMap(({ site, isWaiting }) => (isWaiting() ? { turn, site } : [])),
  );
  const keyOf = (turn: Turn, site: SourceSite) => `${turn.node} ${formatSite(site)}`;
  // A function that awaits another one is not where the wait began.
  const outer = new Set(
    all.flatMap(({ turn, site }) =>
      [...pathOf(site, NEAR_CALLERS), ...context.trace.helpers.withinHandler(site)].flatMap(
        (each) => (isSameLine(each, site) ? [] : keyOf(turn, each)),
      ),
    ),
  );
  // Some waits last to the end of every run, so those that stand out come first.
  const isUsual = (site: SourceSite) => Number(passing.rarityOf(waitMark(site)) === undefined);
  const inner = all
    .filter(({ turn, site }) => !outer.has(keyOf(turn, site)))
    .sort((a, b) => isUsual(a.site) - isUsual(b.site));
  return firstOfEach(inner, ({ turn, site }) => keyOf(turn, site)).map(({ turn, site }) => {
    const [, caller] = stackOf(site);
    const lines = caller && context.trace.helpers.isCaller(caller) ? [site, caller] : [site];
    const where = [...new Set(lines.map(formatSource))].join(', called from ');
    // A function that returns a promise has no `await` of its own.
    const callee = calleeOf(turn, site);
    const after = callee
      ? ` The call at ${formatSource(site)} last ran ${formatSource(callee)}.`
      : '';
    return {
      turn,
      text: `${context.nameOf(turn.node)} has waited since ${timeOf(turn.time, context)} at ${where}.${after}`,
    };
  });
}

function openRequests(turns: readonly Turn[], context: ProgramContext): Hang[] {
  const { trace, describer, nameOf } = context;
  const open = turns.flatMap(({ acts }) =>
    acts.flatMap(({ name, message, fault }) =>
      name === 'send' && message?.isOpen === true && fault?.fault !== 'reset' ? message : [],
    ),
  );
  return firstOfEach(open, ({ origin, label }) => `${origin.node} ${label!}`).map((message) => {
    const { origin, send, receive, reply } = message;
    const request = withSource(
      `${describer.payloadOf(message).name} to ${send.target}`,
      trace.helpers.lineOf(send.site),
    );
    const fate = reply
      ? 'its reply did not arrive'
      : receive
        ? 'the server read it'
        : 'it was not read';
    return {
      turn: (receive ?? send).turn,
      text: `${nameOf(origin.node)} never got a reply to ${request}, sent at ${timeOf(origin.time, context)}; ${fate}.`,
    };
  });
}

/** Finds the servers that ran timers on their own, and have since done nothing but answer requests. */
function endedLoops(turns: readonly Turn[], context: ProgramContext, passing: PassingRuns): Hang[] {
  const { replySites, nameOf } = context;
  const serves = ({ acts }: Turn) =>
    acts.some(
      (act) =>
        isReply(act) ||
        act.name === 'accept' ||
        (act.name === 'receive' && !act.target.includes(':')),
    );
  const sendsOnTimer = ({ kind, acts }: Turn) =>
    kind === 'timer' && acts.some(({ name }) => name === 'send' || name === 'connect');
  return [...replySites.keys()].flatMap((node) => {
    const own = turns.filter(
      (turn) =>
        turn.node === node && turn.lines.size > 0 && turn.kind !== 'stored' && !serves(turn),
    );
    const turn = own.at(-1);
    if (turn === undefined || !own.some(sendsOnTimer)) return [];
    // Work that ends as it does in a passing run is simply done.
    if (!passing.isEmpty && ![...marksOf([turn]).keys()].some((mark) => passing.rarityOf(mark)))
      return [];
    return {
      turn,
      text: `${nameOf(node)} has only served requests since ${timeOf(turn.time, context)}, when its other work stopped at ${formatSource([...turn.lines].at(-1))}.`,
    };
  });
}

function firstOfEach<T>(items: readonly T[], keyOf: (item: T) => string): T[] {
  const firsts = new Map(items.toReversed().map((item) => [keyOf(item), item]));
  return items.filter((item) => firsts.get(keyOf(item)) === item);
}
