/** Confirmation for commands that can lose data. */

import { createInterface } from 'node:readline';
import { InputError } from '../../common/input-error';
import { printProse } from './terminal';

/** The `--yes` flag, which skips the confirmation prompt. */
export const YES_FLAG = {
  type: 'boolean',
  default: false,
  describe: 'Skip the confirmation prompt',
} as const;

/**
 * Prints data loss warnings and asks the operator to type "yes", unless `--yes` was given. Call
 * this before changing any data.
 * @param warnings paragraphs to print, wrapped to the output width
 * @throws InputError (exit code 2) unless the operator confirms
 */
export async function confirm(warnings: readonly string[], hasYesFlag: boolean): Promise<void> {
  for (const warning of warnings) printProse(warning);
  if (hasYesFlag) return;
  // Prompt only if stdout is also a terminal. Otherwise the operator has not seen the warnings.
  const isInteractive = process.stdout.isTTY && process.stdin.isTTY;
  if (isInteractive && (await prompt('Type "yes" to proceed: ')) === 'yes') return;
  throw new InputError('not confirmed', 'nothing was changed; to proceed, run again with --yes');
}

/** Asks a question on the terminal. Resolves with the answer, or undefined at the end of input. */
async function prompt(question: string): Promise<string | undefined> {
  process.stdout.write(question);
  const lines = createInterface({ input: process.stdin });
  try {
    for await (const line of lines) return line.trim();
    return undefined;
  } finally {
    lines.close();
  }
}
