/** Joins items into an English list: `a, b and c`. */
export function joinWithAnd(parts: readonly string[]): string {
  return joinWith('and', parts);
}

/** Formats alternatives as `a, b or c`. */
export function formatChoices(words: readonly unknown[]): string {
  return joinWith('or', words);
}

function joinWith(conjunction: string, parts: readonly unknown[]): string {
  const last = parts.slice(-1).join('');
  return parts.length < 2 ? last : `${parts.slice(0, -1).join(', ')} ${conjunction} ${last}`;
}

/** Joins at most `max` items. In a longer list, the last one counts the others: `a, b and 7 more`. */
export function joinAbridged(parts: readonly string[], max: number): string {
  if (parts.length <= max) return joinWithAnd(parts);
  return joinWithAnd([...parts.slice(0, max - 1), `${parts.length - max + 1} more`]);
}
