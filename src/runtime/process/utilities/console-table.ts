/** The text of `console.table`. */

import { inspect } from './util';

const cell = (value: unknown) => inspect(value, { depth: 0 });
const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null;

/** Returns the heading, followed by the rows. */
function cellsOf(data: object, given: readonly string[] | undefined): string[][] {
  if (data instanceof Map || data instanceof Set) {
    const isMap = data instanceof Map;
    const rows = [...data.entries()].map((pair, i) => [
      `${i}`,
      ...pair.slice(isMap ? 0 : 1).map(cell),
    ]);
    return [['(iteration index)', ...(isMap ? ['Key'] : []), 'Values'], ...rows];
  }
  const entries: [string, unknown][] = Object.entries(data);
  const records = entries.map(([, row]) => row).filter(isRecord);
  const columns = Object.keys(
    Object.fromEntries((given ?? records.flatMap(Object.keys)).map((name) => [name, true])),
  );
  const hasValues = given === undefined && records.length < entries.length;
  const rows = entries.map(([index, row]) => [
    index,
    ...columns.map((name) => (isRecord(row) && Object.hasOwn(row, name) ? cell(row[name]) : '')),
    ...(hasValues ? [isRecord(row) ? '' : cell(row)] : []),
  ]);
  return [['(index)', ...columns, ...(hasValues ? ['Values'] : [])], ...rows];
}

export function table(data: object, columns?: readonly string[]): string {
  const cells = cellsOf(data, columns);
  const widths = cells[0]!.map((_, i) =>
    cells.reduce((max, row) => Math.max(max, row[i]!.length), 0),
  );
  const rule = ([left, middle, right]: string) =>
    left! + widths.map((width) => '─'.repeat(width + 2)).join(middle) + right!;
  const [heading, ...rows] = cells.map(
    (row) => `│ ${row.map((text, i) => text.padEnd(widths[i]!)).join(' │ ')} │`,
  );
  return [rule('┌┬┐'), heading, rule('├┼┤'), ...rows, rule('└┴┘')].join('\n');
}
