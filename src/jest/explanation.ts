/**
 * Builds the end of a matcher's failure message: either an explanation of the failure, or a command
 * that prints one.
 */

import { CauseFinder } from '../explain/cause/cause-finder';
import { failureOfCheck } from '../explain/cause/check-failure';
import type { Failure } from '../explain/cause/reruns';
import { explainCause } from '../explain/explain-failure';
import { formatBrief, SCREEN_LINES } from '../explain/render/brief';
import { formatExplanation } from '../explain/render/format-explanation';
import { judgeCheck, type JudgedCheck } from '../explain/trace/judge-check';
import { tableLines } from '../explain/table/explain-by-table';
import { hasPlugins } from '../scenario/model/under-test';
import { hasStory } from '../explain/story/story';
import { MESSAGE_LINES_MAX } from '../api/search/seeds';
import type { RunningTest } from '../api/search/test-command';
import { CallSites } from '../api/simulation/call-sites';
import { asRecorded, EXPLAIN_VARIABLE, explainingCommand, PAGE, viewLines } from '../api/view-run';
import { describeMistakes } from '../explain/course/describe-mistakes';
import { replayScenario, replayUntil } from '../history/replay-scenario';
import { whyNotShown } from '../outputs/viewer-html';
import { drive } from '../run/drive';
import { type CheckToExplain, explainRun, explanationOf, runPasses } from '../explain/explain-run';
import { recorded } from '../run/sources/recorded';
import { analyze } from '../run/sources/source';
import type { Expectation } from '../scenario/model/expectation';
import type { SeededScenario } from '../scenario/model/seeding';
import { matcherLogOf } from '../search/runs/assertion';
import { causeOf } from '../search/report/cause';
import { withoutConsole } from '../simulation/leak-guard';
import type { Judgment, Rejudge } from './matcher';
import { CannotJudgeError, matcherFailure } from './matcher-failure';
import type { ObservedRun } from './observation';

/** If this variable is `no`, a message does not rerun the seed to find the cause. */
const RERUNS_VARIABLE = 'RINGSIM_RERUNS';
/** The value of `RINGSIM_EXPLAIN` that does what `explain --full` does. */
const FULL = 'full';

interface FailedMatcher {
  /** The event id or the check to explain, or undefined if there is nothing to explain. */
  readonly what: number | CheckToExplain | undefined;
  /** Whether a check asserts the same as the matcher, and not only something related. */
  readonly isCheck: boolean;
  readonly judgment: Judgment;
  readonly rejudge: Rejudge | undefined;
}

/**
 * Returns the lines that end a failure message: the cause, and then the explanation if
 * `RINGSIM_EXPLAIN` is set, or else the commands that request one.
 */
export function explanationLines(
  running: RunningTest,
  run: ObservedRun,
  failed: FailedMatcher,
): readonly string[] {
  const { what } = failed;
  const expectation = typeof what === 'object' ? what.expectation : undefined;
  const setting = process.env[EXPLAIN_VARIABLE] ?? '';
  // A search adds its own explanation and commands.
  if (setting === '' && matcherLogOf(run)) return [];
  if (setting.endsWith('.html')) return viewLines(run, running, expectation);
  const reruns = process.env[RERUNS_VARIABLE] !== 'no';
  if (setting === '') {
    const cause = reruns ? causeLines(run, failed) : [];
    const story = expectation
      ? storyLines(run, expectation, cause.length)
      : eventTable(run, what, cause.length);
    return [...paragraphs(cause, story), ...commandsFor(running, run, what !== undefined)];
  }
  const isEvent = /^[0-9]{1,9}$/.test(setting);
  const explained = isEvent ? Number(setting) : what;
  // The explanation of a check begins with its cause.
  const cause = reruns && typeof explained !== 'object' ? causeLines(run, failed) : [];
  if (explained === undefined) return cause;
  const history = asRecorded(run)?.history;
  const explanation = history
    ? drive(analyze(recorded(history), explanationOf(run.scenario, explained)))
    : withoutConsole(() => explainRun(run.record(), run.now, explained, reruns));
  if (setting === FULL || isEvent)
    return [
      ...paragraphs(cause),
      ...formatExplanation(explanation, run.scenario, EXPLAIN_VARIABLE),
    ];
  const hint = `${EXPLAIN_VARIABLE}=${FULL} prints all the evidence.`;
  const room = SCREEN_LINES - paragraphs(cause, [hint]).length;
  return [
    ...paragraphs(cause, formatBrief(explanation, run.scenario, room, EXPLAIN_VARIABLE)),
    hint,
  ];
}

function paragraphs(...all: (readonly string[])[]): string[] {
  return all.flatMap((lines) => (lines.length === 0 ? [] : [...lines, '']));
}

/** Returns a scenario that replays the run, with one check or none. */
function replayOf(run: ObservedRun, expectation?: Expectation): SeededScenario {
  const replayed = replayUntil(run.record(), run.now);
  const expect = expectation ? [expectation] : replayed.expect;
  return { scenario: { ...replayed, expect, expectFailure: [] }, seed: run.seed };
}

/** Returns the faults that a failure needs, or nothing if reruns cannot tell. */
function causeLines(run: ObservedRun, failed: FailedMatcher): string[] {
  if (asRecorded(run) || run.now === 0) return [];
  try {
    return withoutConsole(() => {
      const [failure, judged] = failureOf(run, failed);
      if (failure === undefined) return [];
      const sites = CallSites.of(run);
      const finder = new CauseFinder({ ...failure, siteOf: sites?.find.bind(sites) });
      // It is no news that a test without faults does not fail because of one.
      if (judged === undefined && finder.all.length === 0 && !finder.steps.hasPremise) return [];
      const explanation = runPasses(failure.run, explainCause(finder));
      return formatExplanation(explanation, failure.run.scenario);
    });
  } catch (error) {
    if (error instanceof CannotJudgeError) return [];
    throw error;
  }
}

function failureOf(
  run: ObservedRun,
  { what, isCheck, judgment, rejudge }: FailedMatcher,
): [failure?: Failure | undefined, judged?: JudgedCheck | undefined] {
  if (isCheck && typeof what === 'object') {
    const seeded = replayOf(run, what.expectation);
    const [judged] = runPasses(seeded, judgeCheck(seeded.scenario, what.expectation.check));
    return [judged && failureOfCheck(judged), judged];
  }
  if (judgment.verdict !== 'fail' || rejudge === undefined) return [];
  return [matcherFailure(run, replayOf(run).scenario, judgment, rejudge)];
}

/** Returns the steps that led a plug-in to fail a check. */
function storyLines(run: ObservedRun, expectation: Expectation, linesAbove: number) {
  const { check } = expectation;
  if (asRecorded(run) || !hasStory(run.scenario, check)) return [];
  return causeOf(replayOf(run, expectation), { check, linesTaken: MESSAGE_LINES_MAX + linesAbove });
}

/** Returns the table of the key or member of the event that a matcher cites, if a plug-in keeps it. */
function eventTable(run: ObservedRun, event: FailedMatcher['what'], linesAbove: number): string[] {
  if (typeof event !== 'number' || asRecorded(run) || !hasPlugins(run.scenario.cluster)) return [];
  const seeded = replayOf(run);
  const room = SCREEN_LINES - MESSAGE_LINES_MAX - linesAbove;
  return withoutConsole(() =>
    runPasses(seeded, tableLines(seeded.scenario, { evidence: [event] }, room)),
  );
}

/** Returns, for each test of the course that lost points, what the student's code did and where. */
export function mistakeLines(run: ObservedRun, tests: readonly string[]): string[][] {
  const scenario = replayScenario(run.record());
  return withoutConsole(() =>
    runPasses({ scenario, seed: run.seed }, describeMistakes(scenario, tests)),
  );
}

function commandsFor(running: RunningTest, run: ObservedRun, isExplained: boolean): string[] {
  if (!isExplained) return viewLines(run, running);
  const page = `View: run the same command with ${EXPLAIN_VARIABLE}=${PAGE}`;
  const isShown = whyNotShown(run.scenario) === undefined;
  return [`Explain: ${explainingCommand('yes', run.seed, running)}`, ...(isShown ? [page] : [])];
}
