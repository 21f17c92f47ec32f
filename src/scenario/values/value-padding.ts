/** The padding that brings the workload's values to `valueSize`. */

export const PADDING = 'x';
const LONG_PADDING = /x{10,}/g;

/** Writes `v1.2x(996 times)`, as `quoteValue` would. Different values stay different. */
export function abbreviatePadding(value: string): string {
  return value.replace(LONG_PADDING, ({ length }) => `${PADDING}(${length} times)`);
}

/** Reverses `abbreviatePadding`. */
export function restorePadding(value: string): string {
  return value.replace(/x\((\d+) times\)/g, (_, count: string) => PADDING.repeat(Number(count)));
}
