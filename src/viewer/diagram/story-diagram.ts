/**
 * Draws a sequence diagram as SVG, for the viewer and for `explain --svg`. Each host has a lane, and
 * each step a row.
 */

import { timeOf, type TickLength } from '../../explain/format/times';
import { formatSource } from '../../explain/render/format-source';
import { outcomeOf } from '../../explain/render/format-story';
import type { StoryStep } from '../../explain/model/story';
import { escapeControlCharacters } from '../../common/input-error';
import { pluralize } from '../../common/pluralize';
import { wordsOf, wrapWords } from '../../common/word-wrap';

/** An SVG element as plain data. A string is always text. */
export interface Shape {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string | number>>;
  readonly content: readonly (Shape | string)[];
}

export interface Row extends Pick<StoryStep, 'event' | 'time' | 'input' | 'source' | 'cause'> {
  /** The hosts on whose lanes the step happened. */
  readonly nodes: readonly string[];
  readonly outcome: string;
  readonly look?: 'fault' | 'failure' | 'faded' | undefined;
  /** A message that is drawn within the row, because no other row shows its sending. */
  readonly arrow?: Arrow | undefined;
  /** A full description, for the tooltip. */
  readonly title?: string;
}

export interface Arrow {
  readonly from: string;
  readonly to: string;
  readonly fate: 'arrived' | 'pending' | 'lost';
}

/** The rows in which a node was down or paused, or a fault was active. */
export interface Band {
  readonly kind: 'down' | 'paused' | 'fault';
  readonly node?: string;
  readonly from: number;
  readonly to: number;
}

export interface Sequence {
  readonly rows: readonly Row[];
  readonly bands?: readonly Band[];
  /** The number of steps that did not fit. */
  readonly omitted?: number;
}

/** Sizes in pixels. */
const WIDTH = 800;
const LINE = 17;
const CHARACTER = 7.2;
/** The rows of a short story share the spare height of the screen, which untangles curved arrows. */
const PADDING = { min: 4, max: 14, total: 150 };
const LANES = { left: 130, widthMax: 200, widthForArrows: 300, gapMax: 76 };
/** Half the width of a node's label, at which arrows end. */
const RADIUS = 16;
const LINES_MAX = 4;
const SOURCE_MAX = 24;
/** In a longer story, the steps that led to the failure least directly are faded. */
const CLEAR_STEPS_MAX = 20;
const LEGEND = {
  fault: 'The lanes are shaded while a fault is active.',
  down: 'A gray bar marks a node that is down.',
  paused: 'An amber bar marks a node that is paused.',
};

export function sequenceOfSteps(steps: readonly StoryStep[]): Sequence {
  const far = steps.map(({ distance }) => distance).sort((a, b) => a - b)[CLEAR_STEPS_MAX];
  const rows = steps.map((step): Row => {
    const { role, node, distance } = step;
    const faded = distance >= Math.max(1, far ?? Infinity) ? 'faded' : undefined;
    const look = role === 'fault' || role === 'failure' ? role : faded;
    return { ...step, nodes: node === '' ? [] : [node], outcome: outcomeOf(step), look };
  });
  return { rows };
}

/** @param widthOf returns the number of columns that a text takes; by default, its length */
export function drawSequence(
  { rows: steps, bands = [], omitted = 0 }: Sequence,
  ticks: TickLength,
  widthOf = (text: string) => text.length,
) {
  const ends = steps.flatMap(({ arrow }) => (arrow ? [arrow.from, arrow.to] : []));
  const nodes = [...new Set([...steps.flatMap((step) => step.nodes), ...ends])].sort(
    (a, b) => a.charCodeAt(0) - b.charCodeAt(0) || a.length - b.length || (a < b ? -1 : 1),
  );
  const width = ends.length > 0 ? LANES.widthForArrows : LANES.widthMax;
  const gap = Math.min(LANES.gapMax, width / (nodes.length - 1 || 1));
  const radiusOf = (node = '') => Math.max(RADIUS, (node.length * CHARACTER) / 2 + 4);
  const xOf = (node: string) =>
    LANES.left + radiusOf(nodes[0]) - RADIUS + nodes.indexOf(node) * gap;
  const left = xOf(nodes.at(-1)!) + radiusOf(nodes.at(-1)) + 2 * RADIUS;
  const sources = steps.map(({ source }) =>
    escapeControlCharacters(formatSource(source)).slice(-SOURCE_MAX),
  );
  const sourceWidth = Math.max(...sources.map(({ length }) => length)) + 2;
  const columns = Math.floor((WIDTH - left) / CHARACTER) - sourceWidth;
  const wrap = (text: string) => {
    const words = wordsOf(escapeControlCharacters(text));
    const lines = text === '' ? [] : wrapWords(words, columns, { widthOf, splitsLongWords: true });
    return lines.length > LINES_MAX ? [...lines.slice(0, LINES_MAX - 1), '…'] : lines;
  };
  const spare = ends.length > 0 ? 0 : PADDING.total / steps.length;
  const padding = Math.max(PADDING.min, Math.min(PADDING.max, spare));
  const middles: number[] = [];
  // The far end of an arrow has no label, so its lane needs a heading.
  const headings = ends.length > 0 ? nodes : [];
  const top = headings.length > 0 ? LINE : 0;
  let height = top;
  const rows = steps.map((step, i) => {
    const { cause, time, arrow, title } = step;
    const input = wrap(step.input);
    const outcome = wrap(step.outcome);
    const spans = outcome.map((line) => element('tspan', { class: 'outcome' }, line));
    const isShort = wrap(`${step.input} ⇒ ${step.outcome}`).length === 1 && spans.length > 0;
    const lines = isShort ? [[`${input[0]!} ⇒ `, spans[0]!]] : [...input, ...spans].map((l) => [l]);
    const box = { y: height, width: WIDTH, height: lines.length * LINE + 2 * padding };
    const y = (middles[i] = height + padding + LINE / 2);
    height += box.height;
    const margin = (x: number, text: string) => element('text', { x, y, class: 'margin' }, text);
    const xOfStep = ({ nodes: [node] }: Row) => xOf(node!);
    const path = arrow
      ? { class: arrow.fate, d: straightArrow(xOf(arrow.from), xOf(arrow.to), y, arrow.fate) }
      : cause !== undefined && {
          d: curvedArrow(xOfStep(steps[cause]!), middles[cause]! + 4, xOfStep(step), y - 3),
        };
    return element(
      'g',
      { class: `row ${step.look ?? ''}`, 'data-event': step.event },
      element(
        'rect',
        box,
        ...(title ? [element('title', {}, escapeControlCharacters(title))] : []),
      ),
      margin(28, String(i + 1)),
      margin(LANES.left - 2 * RADIUS, time === steps[i - 1]?.time ? '' : timeOf(time, ticks)),
      ...(path ? [element('path', path)] : []),
      ...lines.map((line, n) => element('text', { x: left, y: y + n * LINE }, ...line)),
      margin(WIDTH - CHARACTER, sources[i]!),
    );
  });
  const drawn = bands.filter(({ node }) => node === undefined || nodes.includes(node));
  const lanes = [
    ...drawn.map(({ kind, node, from, to }) => {
      const [x, end] = node ? [xOf(node) - 5, xOf(node) + 5] : [LANES.left - 24, left - 24];
      const y = middles[from]!;
      const box = { x, y, width: end - x, height: (middles[to] ?? height) - y };
      return element('rect', { ...box, class: `band ${kind}` });
    }),
    ...nodes.map((node) => element('line', { x1: xOf(node), x2: xOf(node), y1: top, y2: height })),
    ...headings.map((node) => element('text', { x: xOf(node), y: top / 2, class: 'lane' }, node)),
  ];
  // The labels come last, so that no arrow crosses them.
  const labels = steps.flatMap((step, i) =>
    step.nodes.map((node) => {
      const x = xOf(node);
      const y = middles[i]!;
      const half = radiusOf(node);
      const box = { x: x - half, y: y - LINE / 2, width: 2 * half, height: LINE, rx: 8 };
      return element('g', { class: 'node' }, element('rect', box), element('text', { x, y }, node));
    }),
  );
  const notes = [
    ...new Set(drawn.map(({ kind }) => LEGEND[kind])),
    ...(omitted > 0 ? [`Left out ${pluralize(omitted, 'less relevant step')}.`] : []),
  ].map((note) => element('text', { x: 8, y: (height += LINE) - LINE / 2, class: 'legend' }, note));
  const attributes = { class: 'steps', viewBox: `0 0 ${WIDTH} ${height}` };
  return { picture: element('svg', attributes, ...lanes, ...rows, ...labels, ...notes), height };
}

function element(
  name: string,
  attributes: Shape['attributes'],
  ...content: Shape['content']
): Shape {
  return { name, attributes, content };
}

/** A message that did not arrive stops short of its receiver, with a cross if it never will. */
function straightArrow(from: number, to: number, y: number, fate: Arrow['fate']): string {
  const side = Math.sign(to - from);
  const [start, end] = fate === 'arrived' ? [0, RADIUS] : [RADIUS, RADIUS / 2];
  const line = `M${from + side * start} ${y}H${to - side * end}`;
  return line + (fate === 'lost' ? 'm-4 -4l8 8m0 -8l-8 8' : arrowhead(-side));
}

/** A message from a node to itself loops to the right of its line. */
function curvedArrow(x1: number, y1: number, x2: number, y2: number): string {
  const leaves = Math.sign(x2 - x1) || 1;
  const arrives = Math.sign(x1 - x2) || 1;
  const bend = x1 === x2 ? x1 + 2.5 * RADIUS : (x1 + x2) / 2;
  const curve = `M${x1 + leaves * RADIUS} ${y1}C${bend} ${y1} ${bend} ${y2} ${x2 + arrives * RADIUS} ${y2}`;
  return curve + arrowhead(arrives);
}

/** @param side the direction, along x, from which the arrow comes */
function arrowhead(side: number): string {
  return `m${side * 6} -4l${side * -6} 4l${side * 6} 4`;
}
