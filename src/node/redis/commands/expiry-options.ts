/** Parses the expiry times of SET, GETEX, EXPIRE and their variants. */

import type { Change } from '../../../hash-table/data/change';
import { CommandError, parseInt64 } from './command';

/** EX and PX are relative (seconds and milliseconds); EXAT and PXAT are Unix timestamps. */
export type ExpiryOption = 'ex' | 'px' | 'exat' | 'pxat';

export type Expiry = Pick<Change, 'expiry' | 'time'>;

/**
 * @param command the command name for the error message
 * @param minMs the lowest valid time. A negative time becomes 0, which has already passed.
 */
export function parseExpiry(
  option: ExpiryOption,
  arg: string,
  command: string,
  now: number,
  minMs = 1n,
): Expiry {
  const isInSeconds = option === 'ex' || option === 'exat';
  const isRelative = option === 'ex' || option === 'px';
  const ms = parseInt64(arg) * (isInSeconds ? 1000n : 1n);
  if (ms < minMs || ms > Number.MAX_SAFE_INTEGER - (isRelative ? now : 0))
    throw new CommandError(`ERR invalid expire time in '${command}' command`);
  return { expiry: isRelative ? 'after' : 'at', time: Math.max(Number(ms), 0) };
}

/** Returns the expiry time in Unix milliseconds, or undefined if there is none. */
export function expiryTimeOf({ expiry, time }: Expiry, now: number): number | undefined {
  if (expiry === 'after') return now + time;
  return expiry === 'at' ? time : undefined;
}
