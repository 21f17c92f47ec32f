/** Parses the expiry arguments of SET, SETEX and PSETEX. */

import { CommandError, integerOf } from './command';

/** EX and PX are relative (seconds and milliseconds); EXAT and PXAT are Unix timestamps. */
export type ExpiryOption = 'ex' | 'px' | 'exat' | 'pxat';

export function isExpiryOption(word: string): word is ExpiryOption {
  return word === 'ex' || word === 'px' || word === 'exat' || word === 'pxat';
}

/**
 * Returns the expiry time in Unix milliseconds.
 * @param command command name for the error message
 */
export function expiryOf(option: ExpiryOption, word: Buffer, command: string): number {
  const isInSeconds = option === 'ex' || option === 'exat';
  const given = integerOf(word) * (isInSeconds ? 1000 : 1);
  const now = Date.now();
  if (given <= 0 || given > Number.MAX_SAFE_INTEGER - now) {
    throw new CommandError(`ERR invalid expire time in '${command}' command`);
  }
  return option === 'ex' || option === 'px' ? now + given : given;
}
