/** Runs the CLI with the given arguments and returns its exit code. */

import { InputErrors } from '../common/input-error';
import { runForExitCode } from './exit-code';
import { parseArguments } from './flags/parse-arguments';
import { PROGRAM } from './process/program-name';

const GETTING_STARTED = [
  'ringsim simulates the cluster described by a scenario file.',
  `To run a bundled scenario: ${PROGRAM} testcases/create.conf`,
  `To create a starter scenario and a test, run: ${PROGRAM} init`,
  `To list all commands: ${PROGRAM} --help`,
];

export function runProgram(args: string[]): Promise<number> {
  return runForExitCode(args, () => {
    if (args.length === 0) throw new InputErrors(GETTING_STARTED);
    return parseArguments(args);
  });
}
