/** Prints measurements as the Markdown tables of docs/internals/benchmarks.md. */

/** QUICK=1 only checks that a benchmark runs; its figures mean nothing. */
export const IS_QUICK = process.env['QUICK'] === '1';

export const ROUNDS = IS_QUICK ? 1 : 3;

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (values.length - 1) / 2;
  return (sorted[Math.floor(middle)]! + sorted[Math.ceil(middle)]!) / 2;
}

/** Merges the results of several rounds, which differ only in their numbers, into one with ranges. */
export function withRanges(results: readonly string[]): string {
  const rounds = results.map((result) => result.split(/(\d+(?:[.,]\d+)*)/));
  const valueOf = (figure: string) => Number(figure.replaceAll(',', ''));
  const parts = rounds[0]!.map((_, i) => {
    const figures = [...new Set(rounds.map((round) => round[i]!))];
    figures.sort((a, b) => valueOf(a) - valueOf(b));
    return figures.length === 1 ? figures[0]! : `${figures[0]!}–${figures.at(-1)!}`;
  });
  return parts.join('');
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
