/** Random choices for fault generation. */

import type { Stream } from '../../simulation/random';

/** Returns a log-uniformly distributed random integer from `low` (at least 1) to `high`. */
export function logUniform(draw: Stream, low: number, high: number): number {
  const doublings = [];
  for (let least = low; least <= high; least *= 2) doublings.push(least);
  const least = oneOf(draw, doublings);
  return draw.integer(least, Math.min(2 * least - 1, high));
}

export function oneOf<T>(draw: Stream, choices: readonly T[]): T {
  return choices[draw.below(choices.length)]!;
}

/** Returns up to `count` distinct elements of `choices`, picked at random. */
export function someOf<T>(draw: Stream, choices: readonly T[], count: number): T[] {
  const left = [...choices];
  return Array.from(
    { length: Math.min(count, left.length) },
    () => left.splice(draw.below(left.length), 1)[0]!,
  );
}
