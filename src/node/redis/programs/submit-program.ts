/** Sends a script or transaction to the store. */

import { programChange } from '../../data/program';
import { VALUE_BYTES_MAX } from '../../data/record';
import { changeCommand, type Command, type Result } from '../../requests/command';
import { CommandError } from '../commands/command';
import { mayWrite } from './command-keys';
import { programError, REPLY_TOO_LARGE } from '../commands/error-replies';
import { encodeProgram, type Program } from './program-encoding';

/** Routes a program that has no key. The program can neither read nor write this key. */
const NO_KEY = 'ringsim:no-key';
/** Covers the encoding of a word's length and its share of the command's. */
const WORD_OVERHEAD_BYTES = 24;
const HEADER_BYTES = 32;

/** Measures the program before it is encoded, because a short EVALSHA can stand for a long script. */
export function requireSmallProgram({ commands }: Program): void {
  const bytes = commands.flat().reduce((sum, { length }) => sum + length + WORD_OVERHEAD_BYTES, 0);
  if (bytes + HEADER_BYTES <= VALUE_BYTES_MAX) return;
  throw new CommandError(
    `ERR a script with its arguments, or a transaction's commands on one key, must not exceed ${VALUE_BYTES_MAX} bytes`,
  );
}

/** @param watch the token of a WATCH of the key */
export function programCommand(key: string | undefined, program: Program, watch?: string): Command {
  const isReadOnly = key === undefined || !program.commands.some(mayWrite);
  return changeCommand(key ?? NO_KEY, programChange(encodeProgram(program), isReadOnly, watch));
}

/** Returns the encoded reply, which is empty if a watched key has changed. */
export function programReply({ change }: Command, result: Result): string {
  const problem = programError(result, change.action === 'query');
  return problem ?? (result.status === 'too large' ? REPLY_TOO_LARGE : result.previous);
}
