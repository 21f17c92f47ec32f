/** Reports the errors of a command and maps them to exit codes. */

import { InputError, escapeControlCharacters } from '../common/input-error';
import { detectShell } from '../shell/detect-shell';
import { warn } from './terminal/terminal';

const BAD_INPUT = 2;
const INTERNAL_ERROR = 70;

/** Runs `action` for the given command-line arguments, and returns the exit code. */
export async function runForExitCode(
  args: string[],
  action: (args: string[]) => Promise<number>,
): Promise<number> {
  try {
    rejectUnquotableArguments(args);
    return await action(args);
  } catch (error) {
    if (error instanceof InputError) {
      for (const line of error.message.split('\n')) warn(line);
      return BAD_INPUT;
    }
    const message = error instanceof Error ? error.message : String(error);
    warn(
      `ringsim: internal error (please report it, and include the command that you ran): ${message}`,
    );
    return INTERNAL_ERROR;
  }
}

/**
 * Rejects arguments that contain control characters when the shell is cmd.exe. It cannot quote
 * them, so the replay commands that ringsim prints would not work.
 */
function rejectUnquotableArguments(args: readonly string[]): void {
  const word = args.find((each) => escapeControlCharacters(each) !== each);
  if (word === undefined || detectShell() !== 'cmd') return;
  throw new InputError(
    word,
    'the argument contains control characters, which cmd.exe cannot quote: use PowerShell',
  );
}
