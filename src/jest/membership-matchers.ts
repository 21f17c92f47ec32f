/** Matchers for cluster membership: joins, removals and false removals. */

import type { MatcherContext, MatcherResult } from './matcher';
import { JoinTracker } from '../analysis/checks/membership/join-tracker';
import { RemovalTracker } from '../analysis/checks/membership/removal-tracker';
import { ViewTracker } from '../analysis/checks/membership/view-tracker';
import { runAsWritten } from '../application/run-scenario';
import { replayScenario } from '../history/replay-scenario';
import { nodeName } from '../host/base/address';
import {
  addressOf,
  asRecorded,
  formatRunDuration,
  formatRunTime,
  names,
  type ObservedRun,
  requireRun,
  ticksWithin,
  requireOptions,
} from './observation';
import { checkObservers, type By, formatNodeTimes } from './observers';
import { type MatcherFinding, isEmpty, buildResult } from './result';
import { findCheckToExplain } from './evaluate-check';
import type { TicksOrDuration } from '../scenario/parts/ticks';

/** Bounds the time that a longer replay adds, as a multiple of the run's length. */
const EXTENSION_MAX = 10;

/** Options that select which nodes must observe a join or a removal, and how soon. */
export interface Observers {
  /**
   * Which nodes must observe the change: `all` eligible nodes, `any` one of them, or the named
   * nodes. Defaults to `all`, or to `any` under `.not`. Nodes that have since failed are not
   * eligible.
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
  node?: string,
  observers: Observers = {},
): MatcherResult {
  const run = requireRun(received, 'toHaveJoined');
  requireOptions(observers, ['by', 'within']);
  const finding = decide(this, run, observers, (each) =>
    node === undefined
      ? checkAllJoined(each, observers)
      : checkJoined(each, node, observers, this.isNot === true),
  );
  const args = node === undefined ? [] : [node, isEmpty(observers) ? undefined : observers];
  const toExplain = () => {
    if (this.isNot === true) return undefined;
    const about = node === undefined ? undefined : addressOf(node, run);
    return findCheckToExplain({ check: 'viewsAgree', withinTicks: 0 }, run, about);
  };
  return buildResult(this, run, 'toHaveJoined', args, { ...finding, toExplain });
}

function checkAllJoined(run: ObservedRun, observers: Observers): MatcherFinding {
  const started = run.events.where({ kind: 'started' }).map(({ node }) => node);
  const findings = [...new Set(started)].map((node) => checkJoined(run, node, observers, false));
  const bad = findings.filter(({ pass }) => !pass);
  return {
    pass: findings.length > 0 && findings.every(({ pass }) => pass),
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
  const joining = run.events.replayInto(new JoinTracker(subject));
  const { startedAt, failedAt, others, joinedAt } = joining;
  const eligible = [...others].filter(([, start]) => failedAt === undefined || start < failedAt);
  // If no other node could have seen the join, check the membership view of the node itself.
  const observerNodes = eligible.length === 0 ? [subject] : eligible.map(([other]) => other);
  const from = (other: number) => Math.max(startedAt ?? 0, others.get(other) ?? 0);
  const inTime = (other: number) => {
    const time = joinedAt.get(other);
    return time !== undefined && (within === undefined || time - from(other) <= within);
  };
  const hasTimeLeft = (other: number) =>
    startedAt !== undefined && within !== undefined && from(other) + within > run.now;
  const { pass, isUndecided, who, whoNegated } = checkObservers(
    by ?? (isNot ? 'any' : 'all'),
    run,
    observerNodes,
    inTime,
    hasTimeLeft,
  );
  const missing = observerNodes.filter((other) => !joinedAt.has(other));
  const claim = `to have seen ${name} join${formatTimeLimit(within, run)}`;
  return {
    pass: startedAt !== undefined && pass,
    isUndecided,
    expected: `${who} ${claim}`,
    negated: `${whoNegated} ${claim}`,
    received: [
      startedAt === undefined
        ? `${name} never started`
        : `${name} started at ${formatRunTime(startedAt, run)}`,
      joinedAt.size === 0
        ? 'no node saw it join'
        : `join seen by ${formatNodeTimes(joinedAt, run)}`,
      ...(missing.length === 0 ? [] : [`join not seen by ${names(missing)}`]),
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
  const removal = run.events.replayInto(new RemovalTracker(subject));
  const { failedAt, observers: all, removedAt } = removal;
  const inTime = (other: number) => {
    const time = removedAt.get(other);
    if (time === undefined || within === undefined) return time !== undefined;
    return failedAt !== undefined && time - failedAt <= within;
  };
  const hasTimeLeft = () =>
    failedAt !== undefined && within !== undefined && failedAt + within > run.now;
  // Under `.not`, `by` defaults to `any`, so the assertion is that no node removed the member.
  const { pass, isUndecided, who, whoNegated } = checkObservers(
    by ?? (isNot ? 'any' : 'all'),
    run,
    all,
    inTime,
    hasTimeLeft,
  );
  const name = nodeName(subject);
  const missing = [...all].filter((other) => !removedAt.has(other));
  const late = [...removedAt].filter(([other]) => all.has(other) && !inTime(other));
  const claim = `to have removed ${name}${formatTimeLimit(within, run)}`;
  return {
    pass,
    isUndecided,
    expected: `${who} ${claim}`,
    negated: `${whoNegated} ${claim}`,
    received: [
      failedAt === undefined
        ? `${name} did not fail`
        : `${name} failed at ${formatRunTime(failedAt, run)}`,
      removedAt.size === 0 ? 'no node removed it' : `removed by ${formatNodeTimes(removedAt, run)}`,
      ...(missing.length === 0 ? [] : [`not removed by ${names(missing)}`]),
      ...(late.length === 0 ? [] : [`removed too late by ${formatNodeTimes(late, run)}`]),
    ],
    toExplain: () => {
      if (!isNot && missing.length > 0) {
        return findCheckToExplain({ check: 'failedRemoved', withinTicks: 0 }, run, subject);
      }
      // The removal was unexpected or late, so explain the last removal event.
      const removals = run.events.where({ kind: 'removed' });
      return removals.findLast(({ member }) => member === name)?.id;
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
  if (isNot !== true || finding.isUndecided !== true || asRecorded(run) !== undefined)
    return finding;
  const durationTicks = run.now + Math.min(ticksWithin(within, run)!, EXTENSION_MAX * run.now);
  const longer = check(
    runAsWritten({ ...replayScenario(run.record()), durationTicks }, { seed: run.seed }),
  );
  return { ...finding, isUndecided: longer.pass || longer.isUndecided === true };
}

export function toHaveFalseRemovals(this: MatcherContext, received: unknown): MatcherResult {
  const run = requireRun(received, 'toHaveFalseRemovals');
  const { falseRemovals, falseRemovalCount } = run.events.replayInto(new ViewTracker());
  const shown = falseRemovals
    .slice(0, 5)
    .map(
      ({ time, observer, member }) =>
        `${nodeName(observer)} removed live node ${nodeName(member)} at ${formatRunTime(time, run)}`,
    );
  const more = falseRemovalCount > 5 ? [`and ${falseRemovalCount - 5} more`] : [];
  return buildResult(this, run, 'toHaveFalseRemovals', [], {
    pass: falseRemovalCount > 0,
    expected: 'a live node to have been removed',
    negated: 'no live node to have been removed',
    received: falseRemovalCount === 0 ? ['no live node was removed'] : [...shown, ...more],
    checks: this.isNot === true ? [{ check: 'noFalseRemovals' }] : [],
    toExplain: () => findCheckToExplain({ check: 'noFalseRemovals' }, run),
  });
}

function formatTimeLimit(within: number | undefined, run: ObservedRun): string {
  return within === undefined ? '' : ` within ${formatRunDuration(within, run)}`;
}
