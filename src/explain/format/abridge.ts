import { joinAbridged } from '../../common/join-with-and';

/** Lists names, such as `n1, n2, n3`. If there are more than `max`, it counts the last ones. */
export function listNames(names: readonly string[], max: number): string {
  return names.length <= max ? names.join(', ') : joinAbridged(names, max);
}

/** Shortens a list to at most `max` lines, by omitting lines from the middle. */
export function abridge<T>(lines: readonly T[], max: number): (T | string)[] {
  if (lines.length <= max) return [...lines];
  const first = Math.floor(max / 2);
  const last = max - first - 1;
  const omitted = `... ${lines.length - first - last} more`;
  return [...lines.slice(0, first), omitted, ...lines.slice(lines.length - last)];
}
