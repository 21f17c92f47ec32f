/** Sends a script or transaction to the store. */

import { procedureChange } from '../../../hash-table/data/procedure';
import { VALUE_BYTES_MAX } from '../../../hash-table/data/record';
import { changeCommand, type Command, type Result } from '../../../hash-table/requests/command';
import { CommandError } from '../commands/command';
import { mayWrite } from './command-keys';
import { procedureError, REPLY_TOO_LARGE } from '../commands/error-replies';
import { encodeProcedure, type Procedure } from './procedure-encoding';

/** Routes a procedure that has no key. The procedure can neither read nor write this key. */
const NO_KEY = 'ringsim:no-key';
/** Covers the encoding of a word's length and its share of the command's. */
const WORD_OVERHEAD_BYTES = 24;
const HEADER_BYTES = 32;

/** Measures the procedure before it is encoded, because a short EVALSHA can stand for a long script. */
export function requireSmallProcedure({ commands }: Procedure): void {
  const bytes = commands.flat().reduce((sum, { length }) => sum + length + WORD_OVERHEAD_BYTES, 0);
  if (bytes + HEADER_BYTES <= VALUE_BYTES_MAX) return;
  throw new CommandError(
    `ERR a script with its arguments, or a transaction's commands on one key, must not exceed ${VALUE_BYTES_MAX} bytes`,
  );
}

/** @param watch the token of a WATCH of the key */
export function procedureCommand(
  key: string | undefined,
  procedure: Procedure,
  watch?: string,
): Command {
  const isReadOnly = key === undefined || !procedure.commands.some(mayWrite);
  return changeCommand(
    key ?? NO_KEY,
    procedureChange(encodeProcedure(procedure), isReadOnly, watch),
  );
}

/** Returns the encoded reply, which is empty if a watched key has changed. */
export function procedureReply({ change }: Command, result: Result): string {
  const problem = procedureError(result, change.action === 'query');
  return problem ?? (result.status === 'too large' ? REPLY_TOO_LARGE : result.previous);
}
