/**
 * Formats shares as percentages. A share gets as many decimals as it needs to differ from 0% and
 * 100%, so that those mean "none" and "all", and 99.9% can be told from 99.996%.
 */

type Rounding = (value: number) => number;

/** More digits than these are floating-point error. */
const DIGITS_MAX = 12;

/** Formats a fraction with at least `decimals` decimals, for a column: `50.0%`. */
export function formatFixedPercent(share: number, decimals = 1, round?: Rounding): string {
  const percent = Number((100 * share).toPrecision(DIGITS_MAX));
  const shown = Math.max(decimals, decimalsOf(percent));
  const scale = Number(`1e${shown}`);
  const scaled = Number((percent * scale).toPrecision(DIGITS_MAX));
  return `${((round ?? Math.round)(scaled) / scale).toFixed(shown)}%`;
}

/** The same without trailing zeros: `50%`. */
export function formatShortPercent(share: number, decimals = 1, round?: Rounding): string {
  return formatFixedPercent(share, decimals, round).replace(/\.0*%|(\.\d*?)0+%/, '$1%');
}

/** Formats a fraction with up to `digits` significant digits: `0.012%`. */
export function formatPercent(share: number, digits = 6): string {
  return `${roundPercent(100 * share, digits)}%`;
}

/** Rounds a number to `digits` significant digits, or to more if it is just below 100. */
export function roundPercent(percent: number, digits: number): number {
  const needed = percent > 99 && percent < 100 ? 2 + decimalsOf(percent) : 0;
  return Number(percent.toPrecision(Math.max(digits, Math.min(needed, DIGITS_MAX))));
}

/** Returns the position of the first significant decimal of the distance to 0 or 100. */
function decimalsOf(percent: number): number {
  const distance = Math.min(percent, Number((100 - percent).toFixed(DIGITS_MAX - 2)));
  return distance > 0 ? Math.max(0, -Number(distance.toExponential().split('e')[1])) : 0;
}
