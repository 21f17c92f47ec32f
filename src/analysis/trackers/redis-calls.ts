/** Reads from the events of a program which key a Redis command needed, and why the store failed it. */

import type { AppCalled, AppServed } from '../../scenario/model/app-events';

/** The commands whose further arguments may be keys too. */
const MULTI_KEY = ['DEL', 'EXISTS', 'MGET', 'MSET', 'TOUCH', 'UNLINK', 'WATCH'];
/** The commands whose first argument is no key, although their event has it as one. */
const WITH_OPTION = ['FLUSHALL', 'FLUSHDB', 'MEMORY', 'OBJECT'];
/** The start of the replies of `error-replies.ts` that report a failure of the store. */
const STORE_ERROR = /^(UNAVAILABLE|UNKNOWN|PARTIAL|OOM) (the|these|too few) /;
const REASON = /(?:effect|be read|Cause): ([a-z ]+?)(?: \(|;|$)|^UNAVAILABLE (too few nodes)/;

/** The other calls are methods of `ringsim/client`. */
export function isRedisCall({ command }: AppCalled): boolean {
  return command === command.toUpperCase();
}

/** Returns undefined unless the command names exactly one key. */
export function keyOfCall({ command, key, args }: AppCalled): string | undefined {
  const hasSeveral = MULTI_KEY.includes(command) && args.length > 1;
  return key === '' || hasSeveral || WITH_OPTION.includes(command) ? undefined : key;
}

/**
 * Returns undefined for a normal reply, and for an error in the command itself. The reason is
 * `unreadable` if the event has abridged it.
 */
export function storeErrorOf({ isError, reply }: AppServed): string | undefined {
  if (!isError || !STORE_ERROR.test(reply)) return undefined;
  const [, reason, scanReason] = REASON.exec(reply) ?? [];
  return reason ?? scanReason ?? 'unreadable';
}
