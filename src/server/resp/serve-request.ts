/** Checks a request's authentication, transaction state and arity, then runs its command. */

import { type Call, CommandError, wrongNumber } from './command';
import { COMMANDS } from './commands';
import { refusalOfCommand } from './refused-commands';
import { error } from './reply';
import { transactionReply } from './transactions';

const SERVED_TO_ALL = ['auth', 'hello', 'quit'];
const NO_DATABASE =
  'ERR the last SELECT failed: only database 0 exists; remove the database number from the client URL or send SELECT 0';
/** Maximum length of the name, and of the arguments, quoted in an "unknown command" error. */
const SHOWN_MAX = 128;

/**
 * Replies to the request, either immediately or when its command completes.
 * @param rejection set if the parser rejected the request as too large
 */
export function serveRequest(call: Call, refusal: string | undefined): void {
  const { name, session, answer } = call;
  if (!session.isAuthenticated && !SERVED_TO_ALL.includes(name)) {
    answer(error('NOAUTH Authentication required.'));
    return;
  }
  const reply = transactionReply(name, session);
  if (reply !== undefined) {
    answer(reply);
    return;
  }
  try {
    if (refusal !== undefined) throw new CommandError(`ERR ${refusal}`);
    run(call);
  } catch (problem) {
    if (!(problem instanceof CommandError)) throw problem;
    answer(error(problem.message));
  }
}

function run(call: Call): void {
  const { name, words, session } = call;
  const command = COMMANDS.get(name);
  if (command === undefined) throw new CommandError(refusalOfCommand(name) ?? unknown(words));
  const { arity, group } = command;
  if (arity < 0 ? words.length < -arity : words.length !== arity) {
    throw new CommandError(wrongNumber(name));
  }
  if (session.hasFailedSelect && group !== 'connection' && group !== 'server') {
    throw new CommandError(NO_DATABASE);
  }
  command.run(call);
}

function unknown([name, ...rest]: readonly Buffer[]): string {
  let shown = '';
  for (const word of rest) {
    if (shown.length >= SHOWN_MAX) break;
    shown += `'${word.toString('utf8', 0, SHOWN_MAX - shown.length)}' `;
  }
  const command = name?.toString('utf8', 0, SHOWN_MAX) ?? '';
  return `ERR unknown command '${command}', with args beginning with: ${shown}`;
}
