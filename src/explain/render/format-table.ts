/** Renders the table of a key or a member as text of 80 columns. */

import { WIDTH, wrapLine } from '../../analysis/wrap-line';
import { escapeControlCharacters } from '../../common/input-error';
import { joinWithAnd } from '../../common/join-with-and';
import { pluralize } from '../../common/pluralize';
import { quoteValue } from '../../common/quote-value';
import { wrapWords } from '../../common/word-wrap';
import { listNames } from '../format/abridge';
import { cutText } from '../format/state-diff';
import { type TickLength, timeOf } from '../format/times';
import type { Cell, Stack, Table, TableRow } from '../model/table';
import { formatSource } from './format-source';

/** The time and the cells leave the rest of a line to the text. */
const CELLS_WIDTH_MAX = 44;
const FRAMES = { effect: 3, origin: 2 };
const GAP = '...';
const NAMES_MAX = 4;
const VALUE_WIDTH_MAX = 30;
/** The content of a row's message counts as a row of its own, which is farther away. */
const distanceOfContent = ({ distance }: TableRow) => 1.5 * distance + 0.9;
const WORDS: Readonly<Record<Exclude<Cell['state'], 'value'>, string>> = {
  down: 'down',
  absent: '.',
  recovering: 'boot',
  tombstone: 'DEL',
  alive: 'up',
  suspected: 'susp',
  removed: 'gone',
  left: 'left',
};
const LEGEND = {
  absent: 'nothing',
  tombstone: 'tombstone',
  recovering: 'reading its disk',
  suspected: 'suspected',
  removed: 'removed',
};

/** @param linesMax the most distant rows and contents are left out until the text has at most this many lines */
export function formatTable(table: Table, ticks: TickLength, linesMax = Infinity): string[] {
  const parts = table.rows
    .toReversed()
    .flatMap((row) => [
      { row, isContent: false, distance: row.distance },
      ...(row.content ? [{ row, isContent: true, distance: distanceOfContent(row) }] : []),
    ])
    .sort((a, b) => a.distance - b.distance)
    .slice(0, 2 * linesMax);
  for (; ; parts.pop()) {
    const has = (row: TableRow, isContent: boolean) =>
      parts.some((part) => part.row === row && part.isContent === isContent);
    const rows = table.rows
      .filter((row) => has(row, false))
      .map((row) => (has(row, true) ? row : { ...row, content: undefined }));
    const lines = formatRows(table, rows, ticks);
    if (lines.length <= linesMax || parts.length <= 1) return lines;
  }
}

function formatRows(table: Table, rows: readonly TableRow[], ticks: TickLength): string[] {
  const labels = new Map<string, string>();
  const times = rows.map(({ time }) => timeOf(time, ticks));
  const timeWidth = Math.max(0, ...times.map(({ length }) => length));
  const wanted = columnsOf(table, rows);
  const columns = new Map<number, string[]>();
  let width = timeWidth + 1;
  for (const i of wanted) {
    const node = table.nodes[i]!;
    const before = new Set(labels.keys());
    const texts = rows.map(
      ({ cells, replicas }) => labelOf(cells[i]!, labels) + (replicas.includes(node) ? '*' : ''),
    );
    const own = 1 + Math.max(node.length, ...texts.map(({ length }) => length));
    if (width + own > CELLS_WIDTH_MAX) {
      for (const value of labels.keys()) if (!before.has(value)) labels.delete(value);
      break;
    }
    width += own;
    columns.set(
      i,
      [node, ...texts].map((text) => text.padEnd(own)),
    );
  }
  const ordered = [...columns].sort(([a], [b]) => a - b);
  const left = (time: string, line: number) =>
    `${time.padStart(timeWidth)}  ${ordered.map(([, texts]) => texts[line]).join('')}`;
  const leftOut = table.omitted + table.rows.length - rows.length;
  const body = rows.flatMap((row, i) => {
    const head = left(times[i]!, i + 1);
    const [first, ...rest] = describeRow(row, WIDTH - head.length - 2).map(escapeControlCharacters);
    const indent = ' '.repeat(head.length + 2);
    const lines = wrapWords([head + first!, ...rest], WIDTH, { indent, splitsLongWords: true });
    // Without the mark, the row would seem to have made the changes of the rows that are left out.
    const isAfterGap =
      leftOut > 0 &&
      ordered.some(([j]) => {
        const isActing = row.kind !== 'lost' && row.nodes.includes(table.nodes[j]!);
        return (
          !isActing &&
          JSON.stringify(row.cells[j]) !== JSON.stringify((rows[i - 1] ?? row).cells[j])
        );
      });
    return isAfterGap ? [GAP.padStart(timeWidth), ...lines] : lines;
  });
  const states = new Set(rows.flatMap(({ cells }) => ordered.map(([i]) => cells[i]!.state)));
  const legend = [
    ...(rows.some(({ replicas }) => replicas.length > 0)
      ? ["* = replica in the acting node's view"]
      : []),
    ...Object.entries(LEGEND).flatMap(([state, meaning]) =>
      states.has(state as keyof typeof LEGEND)
        ? `${WORDS[state as keyof typeof LEGEND]} = ${meaning}`
        : [],
    ),
    ...Array.from(
      labels,
      ([value, label]) => `${label} = ${cutText(quoteValue(value), VALUE_WIDTH_MAX)}`,
    ),
  ];
  const omissions = [
    [leftOut, 'less direct row'] as const,
    [wanted.length - columns.size, 'column'] as const,
  ].flatMap(([count, noun]) => (count > 0 ? pluralize(count, noun) : []));
  const { kind, name } = table.subject;
  const subject =
    kind === 'key' ? `Key ${cutText(quoteValue(name), VALUE_WIDTH_MAX)}` : `${name} in each view`;
  const title = `${subject}${legend.length > 0 ? ` (${legend.join('; ')})` : ''}:`;
  return [
    ...wrapLine(escapeControlCharacters(title)),
    ...(columns.size > 0 ? [left('', 0)] : []),
    ...body,
    ...(omissions.length > 0 ? [`Left out ${joinWithAnd(omissions)}.`] : []),
  ].map((line) => line.trimEnd());
}

/** Returns the indexes of the nodes that the failure names, and then of those in the nearest rows. */
export function columnsOf({ nodes, focus, subject }: Table, rows: readonly TableRow[]): number[] {
  const nearest = rows.toSorted((a, b) => a.distance - b.distance || b.event - a.event);
  const holds = ({ state }: Cell) =>
    state !== 'absent' && state !== 'down' && state !== 'recovering';
  const holders = (row: TableRow) => nodes.filter((_, i) => holds(row.cells[i]!));
  const all = new Set(nearest.flatMap((row) => [...row.replicas, ...holders(row)]));
  // A coordinator that never has the key would only add a column of dots.
  const named = [
    ...focus,
    ...nearest.flatMap((row) => (row.kind === 'fault' ? [] : row.nodes)),
  ].filter((node) => all.has(node) || (subject.kind === 'member' && focus.includes(node)));
  return Array.from(new Set([...named, ...all]), (node) => nodes.indexOf(node)).filter(
    (i) => i >= 0,
  );
}

/** A value that is long, or could be mistaken for a state, gets a number. */
function labelOf(cell: Cell, labels: Map<string, string>): string {
  if (cell.state !== 'value') return WORDS[cell.state];
  const { value } = cell;
  if (/^[\w:-]{1,7}$/.test(value) && !Object.values(WORDS).includes(value)) return value;
  if (!labels.has(value)) labels.set(value, `#${labels.size + 1}`);
  return labels.get(value)!;
}

/** Returns the text of a row in the pieces between which a line may break. */
export function describeRow(row: TableRow, room = Infinity): string[] {
  const { kind, nodes, input, receivers, content, origin, notes, effects } = row;
  if (kind === 'end') return ['the state that failed'];
  const results = effects.flatMap(({ text, stack }, i) => {
    const words = [`${i === 0 && input !== '' ? '⇒ ' : ''}${text}`, ...cite(stack, FRAMES.effect)];
    return i < effects.length - 1 ? words.with(-1, `${words.at(-1)!};`) : words;
  });
  const who = nodes.length > 0 ? `${listNames(nodes, NAMES_MAX)}: ` : '';
  const to = receivers.length > 0 ? ` to ${receivers.join(', ')}` : '';
  const phrases = [
    who + input + to + describeOrigin(row),
    ...cite(origin?.stack ?? [], FRAMES.origin),
    notes.length > 0 ? `[${notes.join('; ')}]` : '',
    ...(content?.split(/(?<=,) /) ?? []),
    ...results,
  ];
  return phrases
    .filter((phrase) => phrase !== '')
    .flatMap((phrase) => (phrase.length <= room ? phrase : phrase.split(' ')))
    .map((phrase) => `${phrase.trimEnd()} `);
}

/** Names the handler that sent a row's message or set its timer. */
function describeOrigin({ kind, input, origin }: TableRow): string {
  const { handler = '' } = origin ?? {};
  if (handler === '' || (kind !== 'lost' && handler === input)) return '';
  return kind === 'lost' || input === 'timer' ? ` from ${handler}` : `'s ${handler}`;
}

/** Formats a line and its callers: `(store.js:150<138)`. */
function cite(stack: Stack, framesMax: number): string[] {
  const frames = stack.slice(0, framesMax).map((source, i) => {
    return source.file === stack[i - 1]?.file ? String(source.line) : formatSource(source);
  });
  return frames.length > 0 ? [`(${frames.join('<')})`] : [];
}
