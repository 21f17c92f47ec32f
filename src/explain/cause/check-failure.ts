/** Looks for the problem of a check in reruns. */

import { isExplainable, type Problem } from '../../history/verdict';
import type { SeededScenario } from '../../scenario/model/seeding';
import { Expectations } from '../../analysis/checks/expectations';
import type { JudgedCheck } from '../judge-check';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import { CauseFinder, type Failure, type Rerun, THROWN } from './cause-finder';

/** These checks compare a figure with a limit, and their reason states that figure. */
const WITH_FIGURE = [
  'availability',
  'messageLoad',
  'falseSuspicions',
  'detectionTime',
  'disseminationTime',
];

/** Returns undefined unless the check has found a problem, and a changed run can be checked. */
export function causeFinderOf(
  judged: JudgedCheck,
  siteOf?: Failure['siteOf'],
): CauseFinder | undefined {
  const { verdict, run, problems } = judged;
  const canRerun = run.scenario.cluster.recorded === undefined && verdict.check !== 'assertion';
  if (!(isExplainable(verdict) && canRerun)) return undefined;
  return new CauseFinder({
    run,
    kind: kindOf(problems[0]!),
    subject: 'check',
    hasFigure: WITH_FIGURE.includes(verdict.check),
    judge: judge.bind(undefined, judged),
    siteOf,
  });
}

function* judge(original: JudgedCheck, variant: SeededScenario): Task<Rerun> {
  const expect = [original.expectation];
  const checks = new Expectations({ ...variant.scenario, expect, expectFailure: [] });
  const rerun = yield* replay({ sinks: checks.sinks, isEnough: () => false, variant });
  if (rerun.hasThrown === true) return THROWN;
  const [result, problems] = checks.evaluate(rerun)[0]!;
  const { verdict, reason } = result.verdict;
  const kinds = problems.map(kindOf);
  // A problem that is still pending counts only if it was pending in the original run too.
  const own = kindOf(original.problems[0]!);
  const pending = verdict === original.verdict.verdict ? kinds.filter((each) => each === own) : [];
  return { verdict, reason, failures: verdict === 'fail' ? kinds : pending };
}

function kindOf({ code, site }: Problem): string {
  return JSON.stringify([code, site]);
}
