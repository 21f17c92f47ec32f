/**
 * A fast entry point for `./Application FILE.conf...`, which the course's grading scripts run many
 * times. Its bundle omits the argument parser and all commands except `run`, as well as the checks,
 * the production preset and apps.
 */

import { DEFAULT_SEED } from '../inputs/default-seed';
import { driveCourse } from '../run/async/drive-course';
import { CourseEvaluator } from '../run/course-evaluator';
import type { CourseScenario } from '../scenario/model/scenario';
import { runAndReport, type Runner } from './commands/run/run-and-report';
import { readScenarios } from './files/scenario-file';
import { runForExitCode } from './exit-code';
import { parseSeed } from './flags/seeds';
import { handleWriteErrors } from './terminal/terminal';
import { NO_PLUGINS } from '../scenario/builder/plugins';

/** The arguments that `Application` parses itself. */
interface CourseFlags {
  readonly files: readonly string[];
  readonly seed?: string;
  readonly out?: string;
  readonly quiet?: boolean;
  readonly json?: boolean;
}

const COURSE_RUNNER: Runner = {
  createEvaluator: (scenario, onEntry) => new CourseEvaluator(scenario as CourseScenario, onEntry),
  drive: driveCourse,
};

export async function main(flags: CourseFlags): Promise<void> {
  const { files, seed = DEFAULT_SEED, out = '.', quiet = false, json = false } = flags;
  handleWriteErrors();
  process.exitCode = await runForExitCode(process.argv.slice(2), () => {
    const parsed = { files, seed: parseSeed(seed), part: undefined, out, quiet, json, paths: {} };
    return runAndReport(readScenarios(files, undefined, NO_PLUGINS), parsed, COURSE_RUNNER);
  });
}
