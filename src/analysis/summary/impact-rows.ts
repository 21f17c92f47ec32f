/** Formats the operations before, during and after the faults as a table of summary rows. */

import { formatShortPercent } from '../../common/percent';
import { formatDuration, formatTime } from '../../common/time-format';
import { type FaultImpact, type PeriodMeasures, PERIODS } from '../measures/fault-impact';

type Row = [name: string, value: string];

/** @param end the first tick that was not run */
export function impactRows(
  impact: FaultImpact,
  end: number,
  tickMicros: number | undefined,
): Row[] {
  const duration = (ticks?: number) =>
    ticks === undefined ? '-' : formatDuration(ticks, tickMicros);
  const cellsOf = (name: string, period: PeriodMeasures | undefined, when?: string) => {
    const { count = 0, answered = 0, unfinished = 0, p50, p99, max } = period ?? {};
    const share = count === 0 ? '0 of 0' : `${formatAnswered(answered, count)} of ${count}`;
    const notes = [when ?? [], unfinished === 0 ? [] : `${unfinished} unfinished`].flat();
    return [name, share, ...[p50, p99, max].map(duration), notes.join(', ')];
  };
  const { worstSecond } = impact;
  const table = [
    ['faults', 'answered', 'p50', 'p99', 'max', ''],
    ...PERIODS.flatMap((name) => {
      if (name === 'during')
        return [cellsOf('  during', impact.during, describeSpans(impact, end, tickMicros))];
      return impact[name] ? [cellsOf(`  ${name}`, impact[name])] : [];
    }),
    cellsOf('worst second', worstSecond, `at ${formatTime(worstSecond.from, tickMicros)}`),
  ];
  const widthOf = (column: number) => Math.max(...table.map((cells) => cells[column]!.length));
  return table.map(([name, ...cells]) => {
    const padded = cells.map((cell, i) => cell.padEnd(widthOf(i + 1)));
    return [name!, padded.join('  ').trimEnd()];
  });
}

/** Rounds down, so that availability is never overstated. */
export function formatAnswered(answered: number, count: number): string {
  return formatShortPercent(answered / count, 1, Math.floor);
}

function describeSpans(
  { spans }: FaultImpact,
  end: number,
  tickMicros: number | undefined,
): string {
  const ticks = spans.reduce((sum, { from, until }) => sum + until - from, 0);
  if (spans.length > 1) return `${formatDuration(ticks, tickMicros)} in ${spans.length} spans`;
  const { from, until } = spans[0]!;
  const start = formatTime(from, tickMicros);
  return until === end ? `from ${start} on` : `${start} to ${formatTime(until, tickMicros)}`;
}
