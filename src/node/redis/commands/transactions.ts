/**
 * Rejects MULTI and every command up to the next EXEC or DISCARD. Clients pipeline transactions, so
 * if only MULTI were rejected, the remaining commands would run non-atomically.
 */

import { error, OK } from '../protocol/reply';
import type { ClientSession } from './client-session';

const MULTI_UNSUPPORTED =
  'ERR MULTI is not supported: keys are stored on different replicas, so transactions cannot be atomic. ' +
  'Commands are rejected until DISCARD or EXEC';
const IN_REJECTED_TRANSACTION =
  'ERR command not executed because MULTI was rejected; send DISCARD or EXEC to end the transaction';
const ABORTED = 'EXECABORT Transaction discarded because of previous errors.';
const ALWAYS_SERVED = ['quit', 'reset'];

/**
 * Returns the reply to a command that starts, ends or is part of a transaction, and otherwise
 * undefined.
 */
export function transactionReply(name: string, session: ClientSession): string | undefined {
  const { isWithinTransaction } = session;
  if (name === 'multi') {
    session.isWithinTransaction = true;
    return error(MULTI_UNSUPPORTED);
  }
  if (name === 'exec' || name === 'discard') {
    session.isWithinTransaction = false;
    if (!isWithinTransaction) return error(`ERR ${name.toUpperCase()} without MULTI`);
    return name === 'exec' ? error(ABORTED) : OK;
  }
  return isWithinTransaction && !ALWAYS_SERVED.includes(name)
    ? error(IN_REJECTED_TRANSACTION)
    : undefined;
}
