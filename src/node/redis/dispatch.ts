/** Checks a request's authentication, transaction state and arity, then runs its command. */

import {
  type CommandCall,
  CommandError,
  arityError,
  errorReplyOf,
  excerptOf,
  hasArity,
  SHOWN_MAX,
} from './commands/command';
import { COMMANDS } from './commands/command-table';
import { unsupportedCommandError } from './commands/unsupported-commands';
import { error } from './protocol/reply';
import { transactionReply } from './commands/transactions';

const NO_AUTH_COMMANDS = ['auth', 'hello', 'quit'];
const NO_DATABASE =
  'ERR the last SELECT failed: only database 0 exists; remove the database number from the client URL or send SELECT 0';

/**
 * Replies to the request, either immediately or when its command completes.
 * @param rejection set if the parser rejected the request as too large
 */
export function dispatchRequest(call: CommandCall, rejection: string | undefined): void {
  const { name, session, respond } = call;
  if (!session.isAuthenticated && !NO_AUTH_COMMANDS.includes(name)) {
    respond(error('NOAUTH Authentication required.'));
    return;
  }
  const reply = transactionReply(name, session);
  if (reply !== undefined) {
    respond(reply);
    return;
  }
  try {
    if (rejection !== undefined) throw new CommandError(`ERR ${rejection}`);
    run(call);
  } catch (problem) {
    respond(errorReplyOf(problem));
  }
}

function run(call: CommandCall): void {
  const { name, args, session } = call;
  const command = COMMANDS.get(name);
  if (command === undefined)
    throw new CommandError(unsupportedCommandError(name) ?? unknownCommandError(args));
  const { group } = command;
  if (!hasArity(command, args)) {
    throw new CommandError(arityError(name));
  }
  if (session.hasFailedSelect && group !== 'connection' && group !== 'server') {
    throw new CommandError(NO_DATABASE);
  }
  command.run(call);
}

function unknownCommandError([name, ...rest]: readonly string[]): string {
  let shown = '';
  for (const word of rest) {
    if (shown.length >= SHOWN_MAX) break;
    shown += `'${excerptOf(word, SHOWN_MAX - shown.length)}' `;
  }
  const command = excerptOf(name ?? '');
  return `ERR unknown command '${command}', with args beginning with: ${shown}`;
}
