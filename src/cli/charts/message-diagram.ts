/**
 * Draws a space-time diagram as SVG: a vertical line per host, an arrow per message and a row per
 * relevant tick.
 */

import { scaleBand, scaleLinear } from 'd3-scale';
import { gridOf, type Row } from '../../analysis/explain/diagram/grid';
import { escapeControlCharacters } from '../../common/input-error';
import { element, type Markup } from './markup';
import { ARROW_STYLE, drawArrows, type DiagramMessage, type DiagramLayout } from './message-arrows';
import { truncateText } from './text-wrap';
import {
  type DiagramMark,
  type Drawing,
  SIGNS,
  spellOut,
} from '../../analysis/explain/diagram/model';
import { pluralize } from '../../common/pluralize';

/** The x coordinate of the first host's line. The time labels are to its left. */
const FIRST_HOST = 104;
const ROW = 32;
const ROWS_MAX = 25;
/** Upper bound on the width of a label character, in pixels. */
const CHAR_WIDTH = 7.8;
/** Distance from a host's line to its label, which leaves room for an arrowhead. */
const LABEL_OFFSET = 15;

export const DIAGRAM_STYLE = `
.tick { fill: var(--muted); font-variant-numeric: tabular-nums; }
.host { font-weight: 600; text-anchor: middle; }
.label { paint-order: stroke; stroke: var(--paper); stroke-width: 6px; stroke-linejoin: round; }
.fault { fill: var(--bad); }
.told { fill: var(--accent); font-weight: 600; }
.life { stroke: var(--muted); stroke-width: 1.5; }
.paused { stroke-dasharray: 2 5; }
.event { fill: var(--ink); }
${ARROW_STYLE}`;

/** The left, top and right edges of the diagram. The bottom edge depends on the number of rows. */
interface Frame {
  readonly left: number;
  readonly top: number;
  readonly right: number;
}

export function messageDiagram(
  drawing: Drawing,
  frame: Frame,
): { readonly markup: readonly Markup[]; readonly bottom: number } {
  const { nodes, marks, unit, rows, omitted } = gridOf(drawing, () => ROWS_MAX);
  const ticks = rows.map(({ tick }) => tick);
  const layout = new Scales(nodes, ticks, frame);
  const ids = new Set(rows.flatMap(({ cells }) => cells.flat()).map(({ message }) => message?.id));
  // Search the hidden rows too, because a message sent in a visible row may arrive in a hidden one.
  const messages = messagesIn(marks, nodes).filter(({ id }) => ids.has(id));
  const notes = [
    ...(messages.some(({ fate }) => fate === 'under way')
      ? ['Dashed arrows show messages that are still in flight.']
      : []),
    ...(omitted > 0 ? [`${pluralize(omitted, 'row')} omitted.`] : []),
  ];
  const tickAt = (y: number, text: string) => {
    return element('text', { x: frame.left, y, class: 'tick' }, text);
  };
  return {
    markup: [
      ...nodes.flatMap((node) => drawLifeline(node, ticks, drawing, layout)),
      ...drawArrows(messages, layout),
      tickAt(frame.top - 8, unit),
      ...rows.flatMap((row) => [
        tickAt(layout.y(row.tick) + 4, row.time),
        ...drawLabels(row, layout),
      ]),
      ...(notes.length > 0 ? [tickAt(layout.bottom + 22, notes.join(' '))] : []),
    ],
    bottom: layout.bottom + (notes.length > 0 ? 26 : 0),
  };
}

class Scales implements DiagramLayout {
  readonly bottom: number;
  readonly x: (node: string) => number;
  /**
   * Maps a tick to a y coordinate, interpolating between rows if the tick has no row of its own.
   */
  readonly y: (tick: number) => number;

  constructor(
    readonly nodes: readonly string[],
    ticks: readonly number[],
    readonly frame: Frame,
  ) {
    const { top, right } = frame;
    this.bottom = top + (ticks.length + 1) * ROW;
    const columns = scaleBand(nodes, [FIRST_HOST, right]);
    this.x = (node) => columns(node)!;
    const rows = ticks.map((_, i) => top + (i + 1) * ROW);
    this.y = scaleLinear(
      [ticks[0]! - 1, ...ticks, ticks.at(-1)! + 1],
      [top + ROW / 2, ...rows, this.bottom],
    ).clamp(true);
  }
}

/** Draws a host's line: solid while it is up, dotted while paused and absent while down. */
function drawLifeline(
  node: string,
  ticks: readonly number[],
  { stateAt }: Drawing,
  layout: Scales,
): Markup[] {
  const x = layout.x(node);
  const { top } = layout.frame;
  const ends = [top, ...ticks.map((tick) => layout.y(tick)), layout.bottom];
  const states = [ticks[0]! - 1, ...ticks].map((tick) => stateAt(node, tick));
  const lines = states.flatMap((state, i) => {
    if (state === 'down') return [];
    const line = { x1: x, y1: ends[i]!, x2: x, y2: ends[i + 1]! };
    return [element('line', { ...line, class: state === 'up' ? 'life' : 'life paused' })];
  });
  return [element('text', { x, y: top - 8, class: 'host' }, node), ...lines];
}

/**
 * Returns each message between the displayed hosts once. If a message has both an in-flight entry
 * and a later entry for its delivery or loss, the later entry is used.
 */
function messagesIn(marks: readonly DiagramMark[], nodes: readonly string[]): DiagramMessage[] {
  const messages = new Map<number, DiagramMessage>();
  for (const { message } of marks) {
    if (message === undefined || !isArrow(message, nodes)) continue;
    const known = messages.get(message.id);
    if (known === undefined || known.fate === 'under way') messages.set(message.id, message);
  }
  return [...messages.values()];
}

function isArrow({ from, to }: DiagramMessage, nodes: readonly string[]): boolean {
  return from !== to && nodes.includes(from) && nodes.includes(to);
}

/** Draws the labels of one row. Each label is truncated so that it does not overlap the next. */
function drawLabels({ tick, cells }: Row, layout: Scales): Markup[] {
  const { nodes, frame } = layout;
  const y = layout.y(tick);
  const labels: Markup[] = [];
  let end = frame.right;
  for (const here of cells.toReversed()) {
    if (here.length === 0) continue;
    const x = layout.x(here[0]!.node);
    labels.push(element('circle', { cx: x, cy: y, r: 3.5, class: 'event' }));
    // Omit labels for messages that are drawn as arrows or that a host sent to itself.
    const labeled = here.filter(({ message }) => {
      return message === undefined || (message.from !== message.to && !isArrow(message, nodes));
    });
    const { text, look } = labelMarks(labeled);
    if (text === '') continue;
    const words = truncateText(
      escapeControlCharacters(text),
      Math.floor((end - x - LABEL_OFFSET) / CHAR_WIDTH),
    );
    labels.push(element('text', { x: x + LABEL_OFFSET, y: y - 7, class: `label ${look}` }, words));
    end = x - LABEL_OFFSET;
  }
  return labels;
}

/** Joins the labels of a cell. A timer is named only if nothing else happened. */
function labelMarks(marks: readonly DiagramMark[]): { text: string; look: string } {
  const results = marks.filter(({ sign }) => sign === 'result').map(({ text }) => text);
  const significant = marks.filter(({ sign, text }) =>
    sign === undefined ? !results.includes(text) : sign !== 'timer',
  );
  const isFault = marks.some(({ sign }) => sign !== undefined && SIGNS[sign].isFault === true);
  return {
    text: [...new Set((significant.length > 0 ? significant : marks).map(spellOut))].join(', '),
    look: isFault ? 'fault' : results.length > 0 ? 'told' : 'plain',
  };
}
