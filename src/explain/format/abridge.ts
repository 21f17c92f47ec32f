/** Shortens a list to at most `max` lines, by omitting lines from the middle. */
export function abridge<T>(lines: readonly T[], max: number): (T | string)[] {
  if (lines.length <= max) return [...lines];
  const first = Math.floor(max / 2);
  const last = max - first - 1;
  const omitted = `... ${lines.length - first - last} more`;
  return [...lines.slice(0, first), omitted, ...lines.slice(lines.length - last)];
}
