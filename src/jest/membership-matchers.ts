/** Matchers for cluster membership: joins, removals and false removals. */

import type { MatcherContext, MatcherResult } from './matcher';
import { MemberHistory } from '../analysis/checks/membership/member-history';
import { settleTicksOf } from '../analysis/measures/settle-time';
import { ViewTracker } from '../analysis/checks/membership/view-tracker';
import { runAsWritten } from '../api/simulation/create-simulation';
import { replayScenario } from '../history/replay-scenario';
import { nodeName } from '../host/base/address';
import {
  addressOf,
  formatRunDuration,
  formatRunTime,
  names,
  type ObservedRun,
  requireRun,
  ticksWithin,
} from './observation';
import { type By, formatSeen, ObserverSelection } from './observers';
import { type MatcherFinding, isEmpty, buildResult } from './result';
import { evaluateCheck, findCheckToExplain } from './evaluate-check';
import type { TicksOrDuration } from '../scenario/values/ticks';
import { isRecord, requireOptions } from '../api/require-options';
import { asRecorded } from '../api/view-run';

/** Bounds the time that a longer replay adds, as a multiple of the run's length. */
const EXTENSION_MAX = 10;

const TOO_SHORT = 'undecided: the run ended before the time limit; make it longer';

/** Options that select which nodes must observe a join or a removal, and how soon. */
export interface Observers {
  /**
   * Which nodes must observe the change: `all` eligible nodes, `any` one of them, or the named
   * nodes. Defaults to `all`, or to `any` under `.not`. A node that failed before it saw the
   * change or missed its deadline is not eligible.
   */
  readonly by?: By;
  /**
   * Maximum time that an observer may take to see the change. For a join, the time is
   * measured from when both the observer and the joining node have started. For a removal, it is
   * measured from the node's failure.
   */
  readonly within?: TicksOrDuration;
}

export function toHaveJoined(
  this: MatcherContext,
  received: unknown,
  first?: string | Observers,
  second?: Observers,
): MatcherResult {
  const run = requireRun(received, 'toHaveJoined');
  const [node, observers = {}] =
    isRecord(first) && second === undefined
      ? [undefined, first]
      : [first as string | undefined, second];
  requireOptions(observers, ['by', 'within']);
  const finding = decide(this, run, observers, (each) =>
    node === undefined
      ? checkAllJoined(each, observers)
      : checkJoined(each, node, observers, this.isNot === true),
  );
  const args = [node, isEmpty(observers) ? undefined : observers];
  const toExplain = () => {
    if (this.isNot === true) return undefined;
    const about = node === undefined ? undefined : addressOf(node, run);
    return findCheckToExplain({ check: 'viewsAgree' }, run, about);
  };
  return buildResult(this, run, 'toHaveJoined', args, { ...finding, toExplain });
}

function checkAllJoined(run: ObservedRun, observers: Observers): MatcherFinding {
  const started = run.events.where({ kind: 'started' }).map(({ node }) => node);
  const findings = [...new Set(started)].map((node) => checkJoined(run, node, observers, false));
  const bad = findings.filter(({ pass }) => !pass);
  return {
    pass: findings.length > 0 && findings.every(({ pass }) => pass),
    code: 'not all joined',
    isUndecided: bad.length > 0 && bad.every(({ isUndecided }) => isUndecided),
    expected: `every started node to have joined the view of every other node${formatTimeLimit(ticksWithin(observers.within, run), run)}`,
    received:
      bad.length === 0
        ? ['all nodes joined']
        : bad.slice(0, 3).flatMap((finding) => finding.received),
  };
}

function checkJoined(
  run: ObservedRun,
  node: string,
  { by, within: limit }: Observers,
  isNot: boolean,
): MatcherFinding {
  const within = ticksWithin(limit, run);
  const subject = addressOf(node, run);
  const name = nodeName(subject);
  const { starts, hasPeers } = run.events.replayInto(new MemberHistory(subject));
  // The only node of a cluster joins its own view.
  const observers = new ObserverSelection(run, by, within, isNot, hasPeers ? subject : undefined);
  const { result, episode, seen, missing } = observers.judge(starts);
  return {
    ...result,
    code: episode === undefined ? 'never started' : 'started',
    ...observers.describe(`to have seen ${name} join${formatTimeLimit(within, run)}`),
    received: [
      episode === undefined
        ? `${name} never started`
        : `${name} started at ${formatRunTime(episode.startedAt, run)}`,
      seen.length === 0 ? 'no node saw it join' : `join seen by ${formatSeen(seen, run)}`,
      ...(missing.size === 0 ? [] : [`join not seen by ${names(missing)}`]),
    ],
  };
}

export function toHaveRemoved(
  this: MatcherContext,
  received: unknown,
  node: string,
  observers: Observers = {},
): MatcherResult {
  const run = requireRun(received, 'toHaveRemoved');
  if (isRecord(node))
    throw new TypeError(
      'toHaveRemoved needs a node; to check every failed node, use failedRemoved',
    );
  requireOptions(observers, ['by', 'within']);
  const finding = decide(this, run, observers, (each) =>
    checkRemoved(each, node, observers, this.isNot === true),
  );
  const args = [node, isEmpty(observers) ? undefined : observers];
  return buildResult(this, run, 'toHaveRemoved', args, finding);
}

function checkRemoved(
  run: ObservedRun,
  node: string,
  { by, within: limit }: Observers,
  isNot: boolean,
): MatcherFinding {
  const within = ticksWithin(limit, run);
  const subject = addressOf(node, run);
  const name = nodeName(subject);
  const { failures, removals } = run.events.replayInto(new MemberHistory(subject));
  // Without a deadline, the removal of a live node counts too, but none is required.
  const wholeRun = { startedAt: 0, endedAt: run.now, watches: removals };
  const observers = new ObserverSelection(run, by, within, isNot);
  const { result, episode, seen, late, missing } = observers.judge(
    within === undefined ? [...failures, wholeRun] : failures,
  );
  const failure = episode === wholeRun ? failures.at(-1) : episode;
  const isOpen = run.now < run.scenario.durationTicks && failure?.endedAt === Infinity;
  const isEarly = isOpen && !isNot && within === undefined && missing.size > 0;
  const isBack = failure !== undefined && failure.endedAt !== Infinity;
  return {
    ...result,
    code: `${failure === undefined ? 'never failed' : 'failed'}, ${missing.size > 0 ? 'kept' : 'removed'}`,
    failed: isNot ? undefined : subject,
    ...observers.describe(`to have removed ${name}${formatTimeLimit(within, run)}`),
    received: [
      failure === undefined
        ? `${name} did not fail`
        : `${name} failed at ${formatRunTime(failure.startedAt, run)}`,
      ...(isBack ? [`it restarted at ${formatRunTime(failure.endedAt, run)}`] : []),
      ...(seen.length === 0 ? [] : [`removed by ${formatSeen(seen, run)}`]),
      ...(seen.length === 0 && episode !== undefined ? ['no node removed it'] : []),
      ...(seen.length === 0 || missing.size === 0 ? [] : [`not removed by ${names(missing)}`]),
      ...(isEarly
        ? ['the simulation may need more time; wait first, for example with settle()']
        : []),
      ...(late.length === 0 ? [] : [`removed too late by ${formatSeen(late, run)}`]),
    ],
    toExplain: () => {
      if (!isNot && missing.size > 0) {
        return findCheckToExplain({ check: 'failedRemoved', withinTicks: 0 }, run, subject);
      }
      // The removal was unexpected or late, so explain the last removal event.
      return run.events.where({ kind: 'removed', member: name }).at(-1)?.id;
    },
  };
}

/** If the run ends before the time limit, a negated matcher passes only if it also does in a longer replay. */
function decide(
  { isNot }: MatcherContext,
  run: ObservedRun,
  { within }: Observers,
  check: (run: ObservedRun) => MatcherFinding,
): MatcherFinding {
  const finding = check(run);
  if (finding.isUndecided !== true) return finding;
  const undecided = { ...finding, received: [...finding.received, TOO_SHORT] };
  if (isNot !== true || asRecorded(run) !== undefined) return undecided;
  const durationTicks = run.now + Math.min(ticksWithin(within, run)!, EXTENSION_MAX * run.now);
  // Faults that have yet to start or end belong to the longer run.
  const replay = replayScenario(run.record(), run.scenario.faults);
  const longer = check(runAsWritten({ ...replay, durationTicks }, { seed: run.seed }));
  return longer.pass || longer.isUndecided === true
    ? undecided
    : { ...finding, isUndecided: false };
}

export function toHaveFalseRemovals(this: MatcherContext, received: unknown): MatcherResult {
  const run = requireRun(received, 'toHaveFalseRemovals');
  const expectation = { check: 'noFalseRemovals' } as const;
  const { verdict, reason } = evaluateCheck(expectation, run);
  const { falseRemovals, falseRemovalCount } = run.events.replayInto(
    new ViewTracker(settleTicksOf(run.scenario), asRecorded(run) !== undefined),
  );
  const shown = falseRemovals
    .slice(0, 5)
    .map(
      ({ time, observer, member }) =>
        `${nodeName(observer)} removed live node ${nodeName(member)} at ${formatRunTime(time, run)}`,
    );
  const more = falseRemovalCount > 5 ? [`and ${falseRemovalCount - 5} more`] : [];
  return buildResult(this, run, 'toHaveFalseRemovals', [], {
    pass: verdict === 'fail',
    isUndecided: verdict === 'unknown',
    expected: 'a live node to have been removed',
    negated: 'no live node to have been removed',
    received: { pass: [reason], unknown: [`undecided: ${reason}`], fail: [...shown, ...more] }[
      verdict
    ],
    checks: this.isNot === true ? [expectation] : [],
    toExplain: () => findCheckToExplain(expectation, run),
  });
}

function formatTimeLimit(within: number | undefined, run: ObservedRun): string {
  return within === undefined ? '' : ` within ${formatRunDuration(within, run)}`;
}
