import { InputError, quoteInput } from '../../common/input-error';

/**
 * Parses the value of an integer flag.
 * @throws InputError unless the value is an integer from `min` to `max`
 */
export function parseIntegerFlag(flag: string, text: string, min: number, max: number): number {
  const number = /^[0-9]{1,15}$/.test(text) ? Number(text) : NaN;
  if (number >= min && number <= max) return number;
  throw new InputError(flag, `must be an integer from ${min} to ${max}, got ${quoteInput(text)}`);
}
