/** Looks for the problem of a check, or for an exception, in reruns. */

import { withoutFate } from '../../analysis/checks/store/stale-reads';
import type { RunRecord } from '../../history/run';
import { isExplainable } from '../../history/verdict';
import { CRASH, crashOf, identityKey } from '../../run/failure-identity';
import type { Task, TrialRequest } from '../../run/task';
import { offerTrial, runTrial, type Trial } from '../../run/trial';
import { traitsOfCheck } from '../../scenario/model/check-traits';
import type { Expectation } from '../../scenario/model/expectation';
import { UnsupportedError } from '../../simulation/execution-context';
import type { JudgedCheck } from '../trace/judge-check';
import { type Failure, type Rerun, THROWN } from './reruns';

/** These checks compare a figure with a limit, and their reason states that figure. */
const WITH_FIGURE = [
  'availability',
  'messageLoad',
  'falseSuspicions',
  'detectionTime',
  'disseminationTime',
];
const EVENT_IDS = /\bevent \d+/g;
const TIMES = /\btick \d+|\b[\d.]+ ([mu]?s|min)\b/g;

/** Leaving out any step shifts the IDs of events, and often shifts times a little. */
function roughly(text: string): string {
  const inTenths = (seconds: string) => String(Math.floor(10 * Number(seconds)));
  return withoutFate(text)
    .replace(EVENT_IDS, '')
    .replace(/\b[\d.]+(?= s\b)/g, inTenths);
}

function withoutTimes(text: string): string {
  return withoutFate(text).replace(EVENT_IDS, '').replace(TIMES, '');
}

/** Whether a check fails at one moment, whatever happens afterward. */
function isMomentary(expectation: Expectation): boolean {
  if (expectation.check === 'noFalseRemovals') return !expectation.atMost;
  return expectation.check === 'outcome' || traitsOfCheck(expectation.check)!.property === 'safety';
}

/** Returns undefined unless the check has found a problem, and a changed run can be checked. */
export function failureOfCheck(judged: JudgedCheck): Failure | undefined {
  const { verdict, run, problems, expectation, evidenceTicks } = judged;
  const { check } = verdict;
  const canRerun = run.scenario.cluster.recorded === undefined && check !== 'assertion';
  if (!(isExplainable(verdict) && canRerun)) return undefined;
  const kind = identityKey({ check, ...problems[0]! });
  const { tick, description } = problems[0]!;
  const cited = tick === undefined ? evidenceTicks : [tick];
  const ticks = isMomentary(expectation) && verdict.verdict === 'fail' ? cited : [];

  function rerunOf(trial: Trial): Rerun {
    if (trial.verdict === undefined) return THROWN;
    const { verdict: result, reason } = trial.verdict;
    // A problem that is still pending counts only if it was pending in the original run too.
    const pending = result === verdict.verdict ? trial.pending!.map(identityKey) : [];
    return {
      verdict: result,
      reason,
      failures: [...trial.failures.map(identityKey), ...pending.filter((each) => each === kind)],
      isOriginal: roughly(reason).startsWith(roughly(description)),
      hasOriginal: withoutTimes(reason).includes(withoutTimes(description)),
      executed: trial.run?.plan.faults,
    };
  }

  return {
    run,
    kind,
    subject: 'check',
    hasFigure: WITH_FIGURE.includes(check),
    ticks: ticks.length === 0 ? [] : [...new Set([ticks[0]!, Math.max(...ticks)])],
    judge: judgeWith([expectation], rerunOf),
  };
}

/** @param tick when the run threw the error */
export function failureOfCrash(run: RunRecord, error: unknown, tick: number): Failure {
  const kind = identityKey(crashOf(error));
  const rerunOf = ({ failures: [first] }: Trial): Rerun =>
    first?.check === CRASH
      ? { ...THROWN, failures: [identityKey(first)], isOriginal: true }
      : { verdict: 'pass', reason: 'the run ends normally', failures: [], isOriginal: false };
  const judge = judgeWith([], rerunOf);
  return { run, kind, subject: 'run', hasFigure: false, ticks: [tick], judge };
}

function judgeWith(
  checks: readonly Expectation[],
  rerunOf: (trial: Trial) => Rerun,
): Failure['judge'] {
  const withChecks = (variant: TrialRequest) => ({ ...variant, checks });
  return function* (variant, upcoming): Task<Rerun> {
    const request = withChecks(variant);
    const offered = yield* offerTrial(request, () => Iterator.from(upcoming()).map(withChecks));
    try {
      return rerunOf(offered ?? (yield* runTrial(request)));
    } catch (error) {
      if (error instanceof UnsupportedError) return THROWN;
      throw error;
    }
  };
}
