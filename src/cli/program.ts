/** Dispatches the command-line arguments and maps errors to exit codes. */

import { PROTOCOLS } from '../node/membership/protocols';
import { InputError, InputErrors, escapeControlCharacters } from '../common/input-error';
import { PROGRAM } from './process/program-name';
import { SAVE_NOTHING, runCommand } from './commands/run/run';
import { DEFAULT_SEED } from '../io/default-seed';
import { warn } from './terminal/terminal';
import { detectShell } from '../io/detect-shell';

const BAD_INPUT = 2;
const INTERNAL_ERROR = 70;

/** Runs the CLI and returns its exit code. */
export async function runProgram(args: string[]): Promise<number> {
  try {
    return await dispatch(args);
  } catch (error) {
    if (error instanceof InputError) {
      for (const line of error.message.split('\n')) warn(line);
      return BAD_INPUT;
    }
    const what = error instanceof Error ? error.message : String(error);
    warn(`ringsim: internal error, please report it with this command: ${what}`);
    return INTERNAL_ERROR;
  }
}

async function dispatch(args: string[]): Promise<number> {
  if (args.length === 0) throw new InputErrors(GETTING_STARTED);
  rejectUnquotableArguments(args);
  // Fast path for the course's graders, which run `.conf` files without flags: skip loading yargs.
  if (args.length > 0 && args.every((word) => word.endsWith('.conf') && !word.startsWith('-'))) {
    const plain = { seeds: undefined, part: undefined, out: '.', quiet: false, json: false };
    const protocols = { protocol: undefined, protocols: PROTOCOLS };
    const common = { ...plain, ...protocols, saveOptions: SAVE_NOTHING };
    return runCommand({ files: args, seed: DEFAULT_SEED, ...common });
  }
  const { parseArguments } = await import('./flags/parse-arguments.js');
  return parseArguments(args);
}

const GETTING_STARTED = [
  'ringsim simulates the cluster described by a scenario file.',
  `To run a bundled scenario: ${PROGRAM} testcases/create.conf`,
  `To create your own scenario and a test: ${PROGRAM} init`,
  `To list all commands: ${PROGRAM} --help`,
];

/**
 * Rejects arguments that cannot be quoted in a printed replay command: cmd.exe has no way to quote
 * control characters.
 */
function rejectUnquotableArguments(args: readonly string[]): void {
  const word = args.find((each) => escapeControlCharacters(each) !== each);
  if (word === undefined || detectShell() !== 'cmd') return;
  throw new InputError(
    word,
    'contains control characters, which cmd.exe cannot quote: use PowerShell',
  );
}
