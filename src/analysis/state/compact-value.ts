import { abbreviatePadding } from '../../scenario/values/value-padding';

/** Up to this length, a value takes less memory than what a tracker keeps about its write. */
const KEPT_LENGTH_MAX = 256;

/**
 * Returns the form in which to remember a value that only identifies a write. With its padding,
 * every write of a run would stay in memory. Reports show both forms alike.
 */
export function compactValue<T>(value: T): T | string {
  const isLong = typeof value === 'string' && value.length > KEPT_LENGTH_MAX;
  return isLong ? abbreviatePadding(value) : value;
}
