/** Parses the expiry arguments of SET, SETEX and PSETEX. */

import { CommandError, parseInteger } from './command';

/** EX and PX are relative (seconds and milliseconds); EXAT and PXAT are Unix timestamps. */
export type ExpiryOption = 'ex' | 'px' | 'exat' | 'pxat';

export function isExpiryOption(arg: string): arg is ExpiryOption {
  return arg === 'ex' || arg === 'px' || arg === 'exat' || arg === 'pxat';
}

/**
 * Returns the expiry time in Unix milliseconds.
 * @param command command name for the error message
 */
export function parseExpiry(option: ExpiryOption, arg: Buffer, command: string): number {
  const isInSeconds = option === 'ex' || option === 'exat';
  const given = parseInteger(arg) * (isInSeconds ? 1000 : 1);
  const base = option === 'ex' || option === 'px' ? Date.now() : 0;
  if (given <= 0 || given > Number.MAX_SAFE_INTEGER - base) {
    throw new CommandError(`ERR invalid expire time in '${command}' command`);
  }
  return base + given;
}
