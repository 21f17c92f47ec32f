import { InputError, shown } from '../scenario/input-error';

/**
 * Parses the value of an integer flag.
 * @throws InputError unless the value is an integer from `min` to `max`
 */
export function wholeFlag(flag: string, word: string, min: number, max: number): number {
  const number = /^[0-9]{1,15}$/.test(word) ? Number(word) : NaN;
  if (number >= min && number <= max) return number;
  throw new InputError(flag, `must be an integer from ${min} to ${max}, got ${shown(word)}`);
}
