/** Runs the CLI with the given arguments and returns its exit code. */

import { InputErrors } from '../common/input-error';
import { limitHandlerTime, LIMITS_MS } from '../watchdog/handler-time-limit';
import { runForExitCode } from './exit-code';
import { parseArguments } from './parse-arguments';
import { CLI_NAME } from './terminal/cli-name';

const GETTING_STARTED = [
  'ringsim simulates the cluster described by a scenario file.',
  `To run a bundled scenario: ${CLI_NAME} testcases/create.conf`,
  `To create a starter scenario and a test, run: ${CLI_NAME} init`,
  `To list all commands: ${CLI_NAME} --help`,
];

export function runCommandLine(args: string[]): Promise<number> {
  limitHandlerTime(LIMITS_MS.command);
  return runForExitCode(args, () => {
    if (args.length === 0) throw new InputErrors(GETTING_STARTED);
    return parseArguments(args);
  });
}
