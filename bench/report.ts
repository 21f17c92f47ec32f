/** Prints measurements as the Markdown tables of docs/internals/benchmarks.md. */

/** QUICK=1 only checks that a benchmark runs; its figures mean nothing. */
export const IS_QUICK = process.env['QUICK'] === '1';

export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)]!;
}

export function formatNumber(value: number, digits = 0): string {
  return value.toLocaleString('en-US', {
    minimumFractionDigits: digits,
    maximumFractionDigits: digits,
  });
}

export function printHeader(columns: readonly string[]): void {
  printRow(columns);
  console.log(`|${'---|'.repeat(columns.length)}`);
}

export function printRow(cells: readonly string[]): void {
  console.log(`| ${cells.join(' | ')} |`);
}
