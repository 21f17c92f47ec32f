/**
 * A fast entry point for `./Application FILE.conf...` without flags, which the course's grading
 * scripts run many times. Its bundle omits the argument parser and all commands except `run`.
 */

import { DEFAULT_SEED } from '../io/default-seed';
import { runCommand, SAVE_NOTHING } from './commands/run/run';
import { runForExitCode } from './exit-code';
import { handleWriteErrors } from './terminal/terminal';
import { NO_PLUGINS } from '../scenario/builder/plugins';

function runFiles(files: string[]): Promise<number> {
  return runCommand({
    files,
    seed: DEFAULT_SEED,
    seeds: undefined,
    part: undefined,
    out: '.',
    quiet: false,
    json: false,
    paths: {},
    plugins: NO_PLUGINS,
    saveOptions: SAVE_NOTHING,
  });
}

handleWriteErrors();
void runForExitCode(process.argv.slice(2), runFiles).then((code) => {
  process.exitCode = code;
});
