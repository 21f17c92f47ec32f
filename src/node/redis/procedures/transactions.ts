/** MULTI, EXEC, DISCARD, WATCH and UNWATCH. */

import { WATCH } from '../../../hash-table/data/procedure';
import { changeCommand } from '../../../hash-table/requests/command';
import { array, nullArray, OK, simple } from '../protocol/reply';
import { requestBytes } from '../protocol/request-parser';
import type { Transaction, Watch } from '../commands/client-session';
import {
  type CommandCall,
  CommandError,
  errorReplyOf,
  parseKey,
  parseKeyword,
  type RespCommand,
} from '../commands/command';
import { keysOf } from './command-keys';
import { DATA_COMMANDS } from '../commands/data-commands';
import { procedureError } from '../commands/error-replies';
import { execPerKey } from './per-key-transaction';
import type { Procedure, Words } from './procedure-encoding';
import { isScriptCall } from './script-call';
import { scriptKeyOf, scriptsOf, withSource } from './script-commands';
import { procedureCommand, procedureReply, requireSmallProcedure } from './submit-procedure';

const QUEUE_BYTES_MAX = 16_777_216;
const NEVER_QUEUED = ['multi', 'exec', 'discard', 'watch', 'quit', 'reset'];
const DISCARDED = 'EXECABORT Transaction discarded because of';
const ALLOW_SEVERAL_KEYS =
  'To allow atomicity per key, set cluster.redis.multiKeyTransactions, or start the proxy with --multi-key-transactions';
const SEVERAL_KEYS = `${DISCARDED} several keys: a transaction is atomic on only one key. ${ALLOW_SEVERAL_KEYS}`;
const MSET_OF_SEVERAL_KEYS = `ERR MSET of several keys is not supported: it is atomic on only one key. ${ALLOW_SEVERAL_KEYS}`;
const ONE_WATCHED_KEY =
  'ERR WATCH supports only one key at a time, because different keys are stored on different replicas';

/** Within a transaction, queues the command and returns true, unless it must run at once. */
export function queueInTransaction({ name, args, session, server, respond }: CommandCall): boolean {
  const { transaction } = session;
  if (transaction === undefined || NEVER_QUEUED.includes(name)) return false;
  const keys = keysOf(args);
  keys.forEach(parseKey);
  if (isScriptCall(args)) {
    scriptsOf(server);
    scriptKeyOf(keys);
  } else if (!DATA_COMMANDS.has(name) && name !== 'unwatch') {
    throw new CommandError(`ERR ${name.toUpperCase()} is not allowed inside a transaction`);
  }
  const bytes = transaction.bytes + requestBytes({ args });
  if (bytes > QUEUE_BYTES_MAX)
    throw new CommandError(`ERR the transaction exceeds ${QUEUE_BYTES_MAX} bytes; split it`);
  transaction.bytes = bytes;
  transaction.commands.push(args);
  respond(simple('QUEUED'));
  return true;
}

/** Clients use MSET as a transaction of SETs, so it needs the same setting. */
export function rejectImplicitTransaction({ name, args, server }: CommandCall): void {
  if (
    name === 'mset' &&
    !server.multiKeyTransactions &&
    new Set(keysOf(args).map(parseKey)).size > 1
  )
    throw new CommandError(MSET_OF_SEVERAL_KEYS);
}

function multi({ session, respond }: CommandCall): void {
  if (session.transaction !== undefined)
    throw new CommandError('ERR MULTI calls can not be nested');
  session.transaction = { commands: [], bytes: 0, hasFailed: false };
  respond(OK);
}

function endTransaction({ name, session }: CommandCall): [Transaction, Watch | undefined] {
  const { transaction, watch } = session;
  if (transaction === undefined) throw new CommandError(`ERR ${name.toUpperCase()} without MULTI`);
  session.endTransaction();
  return [transaction, watch];
}

function discard(call: CommandCall): void {
  endTransaction(call);
  call.respond(OK);
}

/** Clients recognize a rejected transaction by the prefix EXECABORT, whatever the cause. */
export function execReply(reply: string): string {
  return reply.replace(/^-ERR/, `-${DISCARDED}:`);
}

function exec(call: CommandCall): void {
  const [transaction, watch] = endTransaction(call);
  const respond = (reply: string) => {
    call.respond(execReply(reply));
  };
  try {
    commit(transaction, watch, { ...call, respond });
  } catch (problem) {
    respond(errorReplyOf(problem));
  }
}

function commit(transaction: Transaction, watch: Watch | undefined, call: CommandCall): void {
  const { protocol, server, store, hold, respond } = call;
  if (transaction.hasFailed) throw new CommandError(`${DISCARDED} previous errors.`);
  if (watch === 'failed') throw new CommandError(`${DISCARDED} a failed WATCH.`);
  const keys = new Set(transaction.commands.flatMap(keysOf).map(parseKey));
  if (watch !== undefined && keys.add(watch.key).size > 1)
    throw new CommandError(`${DISCARDED} a key other than the watched one: WATCH guards one key`);
  if (keys.size > 1 && !server.multiKeyTransactions) throw new CommandError(SEVERAL_KEYS);
  if (transaction.commands.length === 0 && watch === undefined) {
    respond(array([]));
    return;
  }
  const commands = transaction.commands.map((words) => resolveScript(words, call));
  hold(transaction.bytes);
  if (keys.size > 1) {
    execPerKey(commands, call);
    return;
  }
  const procedure: Procedure = { kind: 'transaction', protocol, commands };
  requireSmallProcedure(procedure);
  const command = procedureCommand([...keys][0], procedure, watch?.token);
  store.submit(command, (result) => {
    respond(procedureReply(command, result) || nullArray(protocol));
  });
}

function resolveScript(words: Words, { server }: CommandCall): Words {
  if (!isScriptCall(words)) return words;
  if (!parseKeyword(words[0]).includes('sha')) scriptsOf(server).add(words[1]!);
  return withSource(words, scriptsOf(server));
}

/** A WATCH that fails aborts the next EXEC, because the client may have pipelined that already. */
function watch({ args, session, store, respond }: CommandCall): void {
  if (session.transaction !== undefined)
    throw new CommandError('ERR WATCH inside MULTI is not allowed');
  const earlier = session.watch;
  session.watch = 'failed';
  const keys = new Set(args.slice(1).map(parseKey));
  if (typeof earlier === 'object') keys.add(earlier.key);
  if (keys.size > 1) throw new CommandError(ONE_WATCHED_KEY);
  if (earlier !== undefined) {
    session.watch = earlier;
    respond(OK);
    return;
  }
  const [key = ''] = keys;
  store.submitBlocking(changeCommand(key, WATCH), (result) => {
    if (result.outcome === 'ok') session.watch = { key, token: result.number };
    respond(procedureError(result, true) ?? OK);
  });
}

function unwatch({ session, respond }: CommandCall): void {
  session.watch = undefined;
  respond(OK);
}

export const TRANSACTION_COMMANDS: readonly RespCommand[] = [
  { name: 'multi', arity: 1, summary: 'Starts a transaction.', run: multi },
  { name: 'exec', arity: 1, summary: 'Runs the queued commands atomically on one key.', run: exec },
  { name: 'discard', arity: 1, summary: 'Discards the queued commands.', run: discard },
  { name: 'watch', arity: -2, summary: 'Makes the next EXEC fail if a key changes.', run: watch },
  { name: 'unwatch', arity: 1, summary: 'Stops watching the key.', run: unwatch },
].map((command) => ({ ...command, group: 'transactions' }));
