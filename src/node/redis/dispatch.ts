/** Checks a request's authentication, transaction state and arity, then runs its command. */

import {
  type CommandCall,
  type RespCommand,
  CommandError,
  arityError,
  errorReplyOf,
  excerptOf,
  hasArity,
  SHOWN_MAX,
} from './commands/command';
import { COMMANDS } from './command-table';
import { unsupportedCommandError } from './commands/unsupported-commands';
import { error } from './protocol/reply';
import {
  execReply,
  queueInTransaction,
  rejectImplicitTransaction,
} from './procedures/transactions';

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
  // As in Redis, a command that cannot be queued aborts its transaction; one that runs at once does not.
  let command;
  try {
    command = findCommand(call, rejection);
    if (queueInTransaction(call)) return;
  } catch (problem) {
    reject(call, errorReplyOf(problem));
    return;
  }
  try {
    rejectImplicitTransaction(call);
    command.run(call);
  } catch (problem) {
    respond(errorReplyOf(problem));
  }
}

function reject({ name, args, session, respond }: CommandCall, reply: string): void {
  if (session.transaction !== undefined) session.transaction.hasFailed = true;
  else if (name === 'watch' && args.length > 1) session.watch = 'failed';
  if (name === 'exec') session.endTransaction();
  respond(name === 'exec' ? execReply(reply) : reply);
}

function findCommand(call: CommandCall, rejection: string | undefined): RespCommand {
  if (rejection !== undefined) throw new CommandError(`ERR ${rejection}`);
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
  return command;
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
