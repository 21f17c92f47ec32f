/** Prepares the table of a failure's key or member for the page, in the words of the text report. */

import { quoteValue } from '../../common/quote-value';
import { type TickLength, timeOf } from '../../explain/format/times';
import type { Source } from '../../explain/model/story';
import type { Cell, Table } from '../../explain/model/table';
import { columnsOf, describeRow } from '../../explain/render/format-table';

export interface SubjectRow {
  /** IDs of the row's first and last event. */
  readonly event: number;
  readonly lastEvent: number;
  readonly time: string;
  readonly text: string;
  readonly cells: readonly { text: string; state: Cell['state']; isReplica: boolean }[];
  /** The lines that the text cites, those of the effects first. */
  readonly sources: readonly Source[];
  /** Whether the failure cites the row. */
  readonly isCited: boolean;
  /** Whether it is among the most direct rows, which a short report prints. */
  readonly isNear: boolean;
}

export interface SubjectTable extends Pick<Table, 'subject' | 'focus' | 'nodes' | 'omitted'> {
  readonly rows: readonly SubjectRow[];
  readonly omittedNodes: number;
}

const COLUMNS_MAX = 10;
const NEAR_ROWS = 14;

export function subjectTableOf(table: Table, ticks: TickLength): SubjectTable {
  const wanted = columnsOf(table, table.rows);
  const columns = wanted.slice(0, COLUMNS_MAX).sort((a, b) => a - b);
  const near = table.rows
    .toReversed()
    .sort((a, b) => a.distance - b.distance)
    .slice(0, NEAR_ROWS);
  const rows = table.rows.map((row): SubjectRow => {
    const { event, lastEvent, effects, origin, replicas } = row;
    const cells = columns.map((i) => {
      const cell = row.cells[i]!;
      return {
        text: textOf(cell),
        state: cell.state,
        isReplica: replicas.includes(table.nodes[i]!),
      };
    });
    const sources = [...effects.flatMap(({ stack }) => stack), ...(origin?.stack ?? [])];
    const text = describeRow(row).join('').trim();
    return {
      event,
      lastEvent,
      time: timeOf(row.time, ticks),
      text,
      cells,
      sources,
      isCited: row.distance === 0,
      isNear: near.includes(row),
    };
  });
  const { subject, focus, omitted } = table;
  const nodes = columns.map((i) => table.nodes[i]!);
  return { subject, focus, nodes, rows, omitted, omittedNodes: wanted.length - columns.length };
}

function textOf(cell: Cell): string {
  if (cell.state === 'value') return quoteValue(cell.value);
  return cell.state === 'absent' ? '–' : cell.state === 'tombstone' ? 'deleted' : cell.state;
}
