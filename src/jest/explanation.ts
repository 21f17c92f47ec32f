/**
 * Builds the end of a matcher's failure message: either an explanation of the failure, or a command
 * that prints one.
 */

import { writeFileSync } from 'node:fs';
import { ReactorError } from '../simulation/execution-context';
import { expecting, recordedViewerRun, renderViewerHtml, whyNotShown } from '../io/viewer-html';
import { type CheckToExplain, explainRun, explanationOf, runPasses } from '../run/explain-run';
import { describeMistakes } from '../course/mistakes/describe-mistakes';
import { withoutConsole } from '../simulation/leak-guard';
import { replayScenario, replayUntil } from '../history/replay-scenario';
import { matcherLogOf } from '../search/assertion';
import { causeOf } from '../search/cause';
import { hasStory } from '../analysis/explain/story/story';
import { asRecorded, type ObservedRun } from './observation';
import { MESSAGE_LINES_MAX } from '../api/search/seeds';
import { type RunningTest, testCommand } from '../api/search/test-command';
import { formatExplanation } from '../analysis/explain/format-explanation';
import { explainCause } from '../analysis/explain/explain-check';
import type { Expectation } from '../scenario/model/expectation';
import { drive } from '../run/drive';
import { recorded } from '../run/sources/recorded';
import { simulated } from '../run/sources/simulated';
import { analyze, wholeRun } from '../run/sources/source';
import type { SeededScenario } from '../scenario/model/seeding';
import { seedVariable } from './test-seeds';

/**
 * The environment variable that requests an explanation. Its value is `yes`, an event id, or the
 * name of an `.html` file to write the viewer to.
 */
const VARIABLE = 'RINGSIM_EXPLAIN';
const PAGE = 'run.html';
/** If this variable is `no`, a message does not rerun the seed to find the cause. */
const RERUNS_VARIABLE = 'RINGSIM_RERUNS';

/**
 * Returns the lines that end a failure message: the explanation if `RINGSIM_EXPLAIN` is set,
 * otherwise the commands that request one.
 * @param what the event id or the check to explain, or undefined if there is nothing to explain
 */
export function explanationLines(
  running: RunningTest,
  run: ObservedRun,
  what: number | CheckToExplain | undefined,
): readonly string[] {
  const setting = process.env[VARIABLE] ?? '';
  // A search adds its own explanation and commands.
  if (setting === '' && matcherLogOf(run)) return [];
  const reruns = process.env[RERUNS_VARIABLE] !== 'no';
  if (setting === '') {
    const summary = typeof what === 'object' ? summaryLines(run, what.expectation, reruns) : [];
    return [...summary, ...commandsFor(running, run, what !== undefined)];
  }
  if (setting.endsWith('.html'))
    return [writePage(setting, run, typeof what === 'object' ? what.expectation : undefined)];
  const id = /^[0-9]{1,9}$/.test(setting) ? Number(setting) : undefined;
  const explained = id ?? what;
  if (explained === undefined) return [];
  const history = asRecorded(run)?.history;
  const explanation = history
    ? drive(analyze(recorded(history), explanationOf(run.scenario, explained)))
    : withoutConsole(() => explainRun(run.record(), run.now, explained, reruns));
  return formatExplanation(explanation, run.scenario, VARIABLE);
}

/** Returns the faults that a failed check needs and, for a plug-in, the steps that led to it. */
function summaryLines(run: ObservedRun, expectation: Expectation, reruns: boolean): string[] {
  if (asRecorded(run)) return [];
  const replayed = replayUntil(run.record(), run.now);
  const scenario = { ...replayed, expect: [expectation], expectFailure: [] };
  const seeded = { scenario, seed: run.seed };
  const { check } = expectation;
  const needs = reruns
    ? withoutConsole(() => runPasses(seeded, explainCause(scenario, check)))
    : [];
  const cause = formatExplanation(needs, scenario);
  const linesTaken = MESSAGE_LINES_MAX + cause.length;
  const story = hasStory(scenario, check) ? causeOf(seeded, { check, linesTaken }) : [];
  return [cause, story].flatMap((lines) => (lines.length === 0 ? [] : [...lines, '']));
}

/** Returns, for each test of the course that lost points, what the student's code did and where. */
export function mistakeLines(run: ObservedRun, tests: readonly string[]): string[][] {
  const scenario = replayScenario(run.record());
  return withoutConsole(() =>
    runPasses({ scenario, seed: run.seed }, describeMistakes(scenario, tests)),
  );
}

function commandsFor(running: RunningTest, run: ObservedRun, isExplained: boolean): string[] {
  const commandWith = (value: string) =>
    testCommand({ [VARIABLE]: value, ...seedVariable(run.seed, running) }, running);
  const isShown = whyNotShown(run.scenario) === undefined;
  if (!isExplained) return isShown ? [`View: ${commandWith(PAGE)}`] : [];
  const page = `View: run the same command with ${VARIABLE}=${PAGE}`;
  return [`Explain: ${commandWith('yes')}`, ...(isShown ? [page] : [])];
}

/**
 * Writes the HTML viewer for a run, and returns a message that says whether the write succeeded.
 * @param failed the matcher's check, which the page explains although the scenario may not list it
 */
function writePage(file: string, run: ObservedRun, failed: Expectation | undefined): string {
  const why = whyNotShown(run.scenario);
  if (why !== undefined) return `Cannot write ${file}: ${run.scenario.name} ${why}`;
  // Show an unfinished run only up to its current time.
  const replayed = replayUntil(run.record(), Math.max(1, run.now));
  const { expect, expectFailure } = replayed;
  const listed = [...expect, ...expectFailure].map((each) => JSON.stringify(each));
  const isNew = failed !== undefined && !listed.includes(JSON.stringify(failed));
  const scenario = isNew ? { ...replayed, expect: [failed, ...expect] } : replayed;
  try {
    const real = asRecorded(run);
    if (real === undefined) writeFileSync(file, renderRerun({ scenario, seed: run.seed }));
    else {
      const html = renderViewerHtml(recordedViewerRun(real.window(), real.gaps));
      writeFileSync(file, html, { mode: 0o600 });
    }
  } catch (error) {
    // Do not throw, which would hide the matcher's own message.
    return `Cannot write ${file}: ${(error as Error).message}`;
  }
  return `Wrote ${file}. Open it in a browser to view the run.`;
}

/** The page runs a scenario that has the test's steps and ends now, so that gives the fingerprint. */
function renderRerun(seeded: SeededScenario): string {
  const source = simulated(seeded, { survives: (error) => error instanceof ReactorError });
  return renderViewerHtml(expecting(seeded, drive(source(wholeRun())).run));
}
