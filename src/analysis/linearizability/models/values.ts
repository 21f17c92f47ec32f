/** Helpers shared by the built-in models. */

import { InputError } from '../../../common/input-error';
import { abbreviatePadding } from '../../../scenario/values/value-padding';

/** Longer values are shortened in the middle, because appended values differ at the end. */
const VALUE_LENGTH_MAX = 60;

export function formatValue(value: unknown): string {
  if (value === undefined || value === null) return 'nil';
  if (typeof value === 'string') return JSON.stringify(shorten(abbreviatePadding(value)));
  const text = JSON.stringify(value, (_, part: unknown) =>
    typeof part === 'bigint' ? String(part) : part,
  );
  return shorten(text);
}

function shorten(text: string): string {
  const half = VALUE_LENGTH_MAX / 2;
  return text.length <= VALUE_LENGTH_MAX ? text : `${text.slice(0, half)}...${text.slice(-half)}`;
}

/** Rejects an input that the model does not define, which only untyped code can pass. */
export function rejectInput(input: never, types: string): never {
  throw new InputError('input', `expected the type ${types}, but got ${formatValue(input)}`);
}
