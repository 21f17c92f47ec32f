/**
 * A fast entry point for `./Application FILE.conf...`, which the course's grading scripts run many
 * times. Its bundle omits the argument parser and all commands except `run`.
 */

import { DEFAULT_SEED } from '../io/default-seed';
import { runCommand, SAVE_NOTHING } from './commands/run/run';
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

export async function main(flags: CourseFlags): Promise<void> {
  const { files, seed = DEFAULT_SEED, out = '.', quiet = false, json = false } = flags;
  handleWriteErrors();
  process.exitCode = await runForExitCode(process.argv.slice(2), () =>
    runCommand({
      files,
      seed: parseSeed(seed),
      seeds: undefined,
      part: undefined,
      out,
      quiet,
      json,
      paths: {},
      plugins: NO_PLUGINS,
      saveOptions: SAVE_NOTHING,
    }),
  );
}
