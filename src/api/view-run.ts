/** Opens the run of a failed test in the viewer, or says how to. */

import type { Observation } from '../application/run';
import { replayUntil } from '../history/replay-scenario';
import { expecting, recordedViewerRun, renderViewer, whyNotShown } from '../outputs/viewer-html';
import { drive } from '../run/drive';
import type { RecordedRun } from '../run/recorded-run';
import { simulated } from '../run/sources/simulated';
import { wholeRun } from '../run/sources/source';
import type { Expectation } from '../scenario/model/expectation';
import type { Scenario } from '../scenario/model/scenario';
import type { SeededScenario } from '../scenario/model/seeding';
import { ReactorError } from '../simulation/execution-context';
import { callingTest, seedVariable } from './search/seeds';
import { type RunningTest, testCommand, testRunner } from './search/test-command';
import { PAGE_FORMAT } from '../outputs/output-formats';
import { writeOutput } from '../outputs/overwrite-rule';
import { outputMode, SECRETS_VARIABLE, testIncludesSecrets } from '../outputs/secrets/run-secrets';

/**
 * The environment variable that requests an explanation. Its value is `yes`, an event id, or the
 * name of an `.html` file to write the viewer to.
 */
export const EXPLAIN_VARIABLE = 'RINGSIM_EXPLAIN';
export const PAGE = 'run.html';

/** A simulation or a recording. It may be finished or still in progress. */
export interface ViewedRun extends Observation {
  readonly scenario: Scenario;
  readonly seed: string;
}

type RecordedSource = Pick<RecordedRun, 'gaps' | 'history' | 'window'>;

/** Returns the run if it comes from recordings instead of a simulation. */
export function asRecorded(run: ViewedRun): RecordedSource | undefined {
  return run.scenario.cluster.recorded && (run as ViewedRun & RecordedSource);
}

/** Returns the command that repeats a test with a value of `EXPLAIN_VARIABLE`. */
export function explainingCommand(value: string, seed: string, running: RunningTest): string {
  return testCommand({ [EXPLAIN_VARIABLE]: value, ...seedVariable(seed, running) }, running);
}

/**
 * Writes the page if the environment asks for one, and otherwise returns the command that does.
 * @param failed the matcher's check, which the page explains although the scenario may not list it
 */
export function viewLines(
  run: ViewedRun,
  running = callingTest(testRunner.running()),
  failed?: Expectation,
): string[] {
  const setting = process.env[EXPLAIN_VARIABLE] ?? '';
  if (setting.endsWith('.html')) return [writePage(setting, run, failed)];
  if (whyNotShown(run.scenario) !== undefined) return [];
  return [`View: ${explainingCommand(PAGE, run.seed, running)}`];
}

/** Returns a message that says whether the write succeeded. */
function writePage(file: string, run: ViewedRun, failed: Expectation | undefined): string {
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
    const shown = real
      ? recordedViewerRun(real.window(), real.gaps)
      : rerun({ scenario, seed: run.seed });
    const includesSecrets = testIncludesSecrets();
    const { html } = renderViewer([shown], includesSecrets, `${SECRETS_VARIABLE}=yes`);
    const mode = outputMode(includesSecrets || real !== undefined);
    writeOutput(EXPLAIN_VARIABLE, file, PAGE_FORMAT, html, mode);
  } catch (error) {
    // Do not throw, which would hide the test's own failure.
    return `Cannot write ${file}: ${(error as Error).message}`;
  }
  return `Wrote ${file}. Open it in a browser to view the run.`;
}

/** The page runs a scenario that has the test's steps and ends now, so that gives the fingerprint. */
function rerun(seeded: SeededScenario) {
  const source = simulated(seeded, { survives: (error) => error instanceof ReactorError });
  return expecting(seeded, drive(source(wholeRun())).run);
}
