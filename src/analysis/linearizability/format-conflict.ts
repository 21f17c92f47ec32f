/** Lays out a conflict as a timeline, and renders the timeline as text. */

import { escapeControlCharacters } from '../../common/input-error';
import { WIDTH, wrapLine } from '../wrap-line';
import type { Conflict } from './conflict';
import type { HistoryOperation, Model } from './model';
import { formatValue } from './models/values';
import { hasKnownOutcome, outputOf } from './partition';

/** A conflict in a form that is ready to draw. Columns show the order of times, not their scale. */
export interface ConflictTimeline<Operation> {
  readonly title: string;
  readonly columns: number;
  /** One row per operation, ordered by call time. */
  readonly rows: readonly TimelineRow<Operation>[];
  /** Sentences to show below the rows. */
  readonly notes: readonly string[];
}

export interface TimelineRow<Operation> {
  readonly operation: Operation;
  readonly text: string;
  readonly isContext: boolean;
  /** The column of the call. */
  readonly from: number;
  /** The column of the response; undefined if the outcome is unknown. */
  readonly to: number | undefined;
}

type Describer<Input, Output> = Pick<Model<unknown, Input, Output>, 'describe'>;

const ROWS_MAX = 12;
/** The preferred width of the bars, in characters. */
const BARS_WIDTH = 24;

export function layOutConflict<Operation extends HistoryOperation>(
  describeOperation: (operation: Operation) => string,
  { key, operations, context, isMinimal }: Conflict<Operation>,
  formatTime: (time: number) => string,
): ConflictTimeline<Operation> {
  const shown = [...context, ...operations].slice(-ROWS_MAX);
  const ends = shown.filter(hasKnownOutcome).map(({ completedAt }) => completedAt!);
  const times = [...new Set([...shown.map(({ invokedAt }) => invokedAt), ...ends])];
  times.sort((a, b) => a - b);
  const rows = shown
    .sort((a, b) => a.invokedAt - b.invokedAt)
    .map((operation) => {
      const { client, invokedAt, completedAt } = operation;
      const isKnown = hasKnownOutcome(operation);
      const who = typeof client === 'number' ? `client ${client}` : client;
      const when = isKnown
        ? `${formatTime(invokedAt)} to ${formatTime(completedAt!)}`
        : `from ${formatTime(invokedAt)}, outcome unknown`;
      return {
        operation,
        text: `${who === undefined ? '' : `${who}: `}${describeOperation(operation)} (${when})`,
        isContext: context.includes(operation),
        from: times.indexOf(invokedAt),
        to: isKnown ? times.indexOf(completedAt!) : undefined,
      };
    });
  const omitted = operations.length + context.length - shown.length;
  const ofKey = key === undefined ? '' : ` on key ${formatValue(key)}`;
  return {
    title:
      operations.length === 1
        ? `No order of the operations${ofKey} explains this result:`
        : `No order of the operations${ofKey} explains these ${operations.length} results together:`,
    columns: times.length,
    rows,
    notes: [
      ...(omitted > 0 ? [`Not shown: ${omitted} more.`] : []),
      ...(isMinimal ? [] : ['The budget ran out, so a smaller conflict may exist.']),
    ],
  };
}

/**
 * Renders a conflict as lines of at most 80 columns, with one bar per operation.
 * @param formatTime formats the time of a call or a response
 */
export function formatConflict<Input, Output>(
  model: Pick<Model<unknown, Input, Output>, 'describe'>,
  conflict: Conflict<HistoryOperation<Input, Output>>,
  formatTime: (time: number) => string = String,
): string[] {
  return formatTimeline(layOutConflict((each) => describe(model, each), conflict, formatTime));
}

/** Like `formatConflict`, but as one sentence without bars. */
export function summarizeConflict<Input, Output>(
  model: Describer<Input, Output>,
  conflict: Conflict<HistoryOperation<Input, Output>>,
  formatTime: (time: number) => string,
): string {
  const { title, rows } = layOutConflict((each) => describe(model, each), conflict, formatTime);
  return `${title} ${rows.map(({ text }) => text).join('; ')}`;
}

export function formatTimeline({
  title,
  columns,
  rows,
  notes,
}: ConflictTimeline<unknown>): string[] {
  const scale = Math.max(1, Math.min(3, Math.floor(BARS_WIDTH / columns)));
  const width = (columns - 1) * scale + 3;
  const lines = rows.flatMap(({ text, isContext, from, to }) => {
    const start = from * scale;
    const end = to === undefined ? width - 1 : to * scale;
    const fill = (isContext ? '-' : '=').repeat(Math.max(0, end - start - 1));
    const [open, close] = isContext ? ['(', ')'] : ['[', ']'];
    const bar = start === end ? '|' : `${open}${fill}${to === undefined ? '>' : close}`;
    const left = `  ${' '.repeat(start)}${bar}`.padEnd(width + 3);
    // Wrap with a blank margin, so that continuation lines stay to the right of the bars.
    const [first, ...rest] = wrapLine(' '.repeat(left.length) + escapeControlCharacters(text));
    return [left + first!.slice(left.length, WIDTH), ...rest];
  });
  const legend = rows.some(({ isContext }) => isContext)
    ? ['[==] conflicts; (--) shows where a value came from.']
    : [];
  const wrap = (text: string) => wrapLine(escapeControlCharacters(text));
  return [...wrap(title), ...lines, ...[...legend, ...notes].flatMap(wrap)];
}

function describe<Input, Output>(
  model: Describer<Input, Output>,
  operation: HistoryOperation<Input, Output>,
): string {
  const input = operation.input;
  const output = outputOf(operation);
  const result = output === undefined ? '' : ` returned ${formatValue(output)}`;
  return model.describe?.(input, output) ?? `${formatValue(input)}${result}`;
}

/** The detail of a program's `linearizable` assertion if the checker ran out of budget. */
export const TOO_HARD = 'the history is too hard to check; use more keys';
