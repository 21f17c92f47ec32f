/** Reruns a failed seed with subsets of its fault steps, in stages that each return what they found. */

import { FEW_STEPS, follow, reduceSteps } from '../../run/reduce';
import { pause, type ProgressBar, type Task } from '../../run/task';
import type { FaultStep } from '../../scenario/model/fault-plan';
import { except, type Ids, type Rerun, Reruns } from './reruns';

/** Without some of many steps, the same failure tends to come a little earlier or later. */
const SLACK = 1.1;
/** The parts of the budget after which the optional stages end. */
const SPENT_MAX = { keepingOriginal: 0.4, singleSteps: 0.8 };
/** A cause with more steps is hard to follow, so a simpler one is worth more reruns. */
const CLEAR_STEPS = 4;

/** The part of the run that leads up to the failure. */
interface Prelude {
  /** The steps that began before the failure. */
  readonly early: Ids;
  /** The tick by which the failure has shown, if reruns can end there. */
  readonly until?: number | undefined;
}

export interface Findings extends Prelude {
  readonly reruns: Reruns;
  /** The minimal sets of steps that give the failure. */
  readonly causes: readonly Ids[];
  /** Whether no further cause is looked for. */
  readonly isComplete: boolean;
  /** A later or different failure once every cause is gone, with a minimal set of steps that gives it. */
  readonly next?: { readonly reason: string; readonly steps: Ids } | undefined;
}

interface Context {
  readonly reruns: Reruns;
  readonly bar: ProgressBar;
}

type Search = Context & Prelude;

/** What a rerun must show, if not just a problem of the original kind. */
interface Goal {
  readonly kind?: string;
  readonly needsOriginal?: boolean;
  readonly isOver?: () => boolean;
  /** The sets to try next if this one does not fail. */
  readonly upcoming?: () => Iterable<Ids>;
}

export function noFindings(reruns: Reruns): Findings {
  const early = begunBy(reruns, reruns.failure.run.scenario.durationTicks);
  return { reruns, early, causes: [], isComplete: false };
}

/**
 * @param report receives the findings after each stage, because the reruns may stop at any time
 * @throws ExhaustedError once the reruns have used up their budget
 */
export function* searchCause(given: Context, report: (found: Findings) => void): Task<void> {
  const reruns = yield* keepPremises(given);
  const { all, isFew, failure } = reruns;
  const context = { ...given, reruns };
  const prelude = { reruns, ...(yield* findPrelude(context)) };
  const search = { ...context, ...prelude };
  const reportCauses = (causes: readonly Ids[]) => {
    report({ ...prelude, causes, isComplete: false });
  };
  reportCauses([]);
  const first = yield* findFirstCause(search);
  const causes = isFew ? yield* findAllCauses(search, first, reportCauses) : [first];
  const found = { ...prelude, causes, isComplete: true };
  report(found);
  if (!isFew) return;
  yield* leaveOutEach(search, failure.hasFigure ? all : causes[0]!);
  report({ ...found, next: yield* findNextFailure(search, causes) });
}

/** False if a short rerun has shown that these steps do not fail as early as the original run. */
export function isInTime({ reruns, early, until }: Findings | Search, kept: Ids): boolean {
  const short = reruns.known(
    kept.filter((id) => early.includes(id)),
    until,
  );
  return short === undefined || reruns.shows(short);
}

function begunBy({ all, steps }: Reruns, tick: number): Ids {
  return all.filter((id) => (steps.startOf(id) ?? Infinity) <= tick);
}

/**
 * A check may rely on a step, such as one that plants the key to be read. The run then fails without
 * any step, but for another reason, and passes once it has those premises.
 */
function* keepPremises(context: Context): Task<Reruns> {
  const { failure, steps, all } = context.reruns;
  const setup = steps.setupAmong(all).slice(0, Math.min(FEW_STEPS, all.length - 1));
  const verdictWith = function* (kept: Ids) {
    return (yield* rerunOf(context, kept)).verdict;
  };
  if (setup.length === 0 || (yield* verdictWith([])) !== 'fail') return context.reruns;
  for (const premises of setup.map((_, i) => setup.slice(0, i + 1)))
    if ((yield* verdictWith(premises)) === 'pass')
      return new Reruns(failure, steps, except(all, premises), premises);
  return context.reruns;
}

/** A check cites events, but only a rerun shows that it has failed by then. */
function* findPrelude(context: Context): Task<Prelude> {
  const { reruns } = context;
  const { run, ticks } = reruns.failure;
  for (const tick of ticks) {
    const early = begunBy(reruns, tick);
    const end = Math.floor(reruns.isFew ? tick : SLACK * tick) + 1;
    const until = Math.min(end, run.scenario.durationTicks);
    if (yield* fails(context, early, until)) return { early, until };
  }
  return { early: begunBy(reruns, run.scenario.durationTicks) };
}

function* findFirstCause(search: Search): Task<Ids> {
  const found = yield* minimalSubset(search, yield* keepOriginal(search));
  const isClear = search.reruns.isFew || found.length <= CLEAR_STEPS;
  return isClear ? found : ((yield* findSingleStep(search)) ?? found);
}

/** Many faults can cause many problems of one kind, and the user has asked about the first. */
function* keepOriginal(search: Search): Task<Ids> {
  const { early, until, reruns } = search;
  if (reruns.isFew || until === undefined || !reruns.known(early, until)!.isOriginal) return early;
  const isOver = () => reruns.spent >= SPENT_MAX.keepingOriginal;
  const found = yield* reduce(search, early, until, { isOver, needsOriginal: true });
  return isOver() ? reruns.smallestFailing : found;
}

function* findSingleStep(search: Search): Task<Ids | undefined> {
  const sets = search.early.map((id) => [id]).reverse();
  for (const [i, kept] of sets.entries()) {
    if (search.reruns.spent >= SPENT_MAX.singleSteps) break;
    if (yield* failsInTime(search, kept, { upcoming: () => sets.slice(i + 1) })) return kept;
  }
  return undefined;
}

/**
 * Short reruns are cheap, and lead to the cause of this failure and not of a later one. But a step
 * that only delays the failure would seem needed, so whole reruns have the last word.
 */
function* minimalSubset(search: Search, failing: Ids): Task<Ids> {
  const { until, reruns } = search;
  const short = until === undefined ? failing : yield* reduce(search, failing, until);
  for (const ids of [short, failing])
    if (ids.length === reruns.all.length || (yield* fails(search, ids)))
      return yield* reduce(search, ids);
  return yield* reduce(search, reruns.all);
}

function* findAllCauses(search: Search, first: Ids, report: (causes: readonly Ids[]) => void) {
  let causes = [first];
  for (;;) {
    report(causes);
    const failing = yield* findUnexplainedSet(search, causes);
    if (failing === undefined) break;
    causes = [...causes, yield* minimalSubset(search, failing)];
  }
  if (causes.length === 1) return causes;
  // Leaving out a step can give another one an effect that it did not have in this run. A set that
  // fails only for that reason lacks a step that the whole scenario needs in order to fail.
  const needed: string[] = [];
  for (const step of new Set(causes.flat()))
    if (!(yield* fails(search, except(search.early, [step]), search.until))) needed.push(step);
  const actual = causes.filter((cause) => except(needed, cause).length === 0);
  return actual.length > 0 ? actual : causes;
}

/** Returns a set of steps that gives the failure, although it contains none of the known causes. */
function* findUnexplainedSet(search: Search, causes: readonly Ids[]): Task<Ids | undefined> {
  const blamed = [...new Set(causes.flat())];
  for (const removed of [...blamed.map((step) => [step]), blamed]) {
    const kept = except(search.early, removed);
    if (causes.some((cause) => except(cause, kept).length === 0)) continue;
    if (yield* failsInTime(search, kept)) return kept;
  }
  return undefined;
}

function* leaveOutEach(context: Context, steps: Ids): Task<void> {
  const sets = steps.map((step) => except(context.reruns.all, [step]));
  for (const [i, kept] of sets.entries())
    yield* fails(context, kept, undefined, { upcoming: () => sets.slice(i + 1) });
}

/** A step that is not needed would seem harmless, although it breaks the check too. */
function* findNextFailure(search: Search, causes: readonly Ids[]): Task<Findings['next']> {
  const { reruns } = search;
  const rest = except(reruns.all, causes.flat());
  if (rest.length === reruns.all.length) return undefined;
  const isSame = (yield* fails(search, rest)) && isInTime(search, rest);
  const [kind] = reruns.known(rest)!.failures;
  if (kind === undefined || isSame) return undefined;
  const steps = yield* reduce(search, rest, undefined, { kind });
  return { reason: reruns.known(steps)!.reason, steps };
}

function* reduce(context: Context, failing: Ids, until?: number, goal: Goal = {}): Task<Ids> {
  const { steps } = context.reruns;
  const idsOf = (some: readonly FaultStep[]) => some.map(({ id }) => id);
  const startOf = ({ id }: FaultStep) => steps.startOf(id) ?? Number.MAX_VALUE;
  const begin = () => reduceSteps(steps.written(failing), startOf);
  const ask = (some: readonly FaultStep[], later: () => Iterable<readonly FaultStep[]>) =>
    fails(context, idsOf(some), until, {
      ...goal,
      upcoming: () => Iterator.from(later()).map(idsOf),
    });
  return idsOf(yield* follow(begin, ask, goal.isOver));
}

/** Whether both the short and the whole run with only these steps fail. */
function* failsInTime(search: Search, kept: Ids, goal?: Goal): Task<boolean> {
  return (yield* fails(search, kept, search.until, goal)) && (yield* fails(search, kept));
}

/** Whether the run with only these steps fails. */
function* fails(context: Context, kept: Ids, until?: number, goal: Goal = {}): Task<boolean> {
  const rerun = yield* rerunOf(context, kept, until, goal);
  return (
    context.reruns.shows(rerun, goal.kind) && (rerun.isOriginal || goal.needsOriginal !== true)
  );
}

function* rerunOf({ reruns, bar }: Context, kept: Ids, until?: number, goal?: Goal): Task<Rerun> {
  const known = reruns.known(kept, until);
  if (known !== undefined) return known;
  yield* pause(bar, reruns.all.length - reruns.smallestFailing.length);
  return yield* reruns.run(kept, until, goal?.upcoming);
}
