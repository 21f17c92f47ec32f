/**
 * Draws the steps of a story as SVG, for the viewer and for `explain --svg`. Each step is a row, and
 * an arrow leads to it from the step that sent its input.
 */

import { timeOf, type TickLength } from '../../analysis/explain/times';
import { formatSource } from '../../analysis/explain/story/format-source';
import { outcomeOf } from '../../analysis/explain/story/format-story';
import type { StoryStep } from '../../analysis/explain/story/types';
import { escapeControlCharacters } from '../../common/input-error';
import { wordsOf, wrapWords } from '../../common/word-wrap';

/** An SVG element as plain data. A string is always text. */
export interface Shape {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string | number>>;
  readonly content: readonly (Shape | string)[];
}

/** Sizes in pixels. */
const [WIDTH, LINE, CHARACTER] = [800, 17, 7.2];
/** The rows of a short story share the spare height of the screen, which untangles its arrows. */
const PADDING = { min: 4, max: 14, total: 150 };
const LANES = { left: 130, widthMax: 200, gapMax: 76 };
/** Half the width of a node's label, at which arrows end. */
const RADIUS = 16;
const LINES_MAX = 4;
const SOURCE_MAX = 24;
/** In a longer story, the steps that led to the failure least directly are faded. */
const CLEAR_STEPS_MAX = 20;

/** @param widthOf returns the number of columns that a text takes; by default, its length */
export function drawStory(
  steps: readonly StoryStep[],
  ticks: TickLength,
  widthOf = (text: string) => text.length,
) {
  const nodes = [...new Set(steps.flatMap(({ node }) => node || []))].sort(
    (a, b) => a.charCodeAt(0) - b.charCodeAt(0) || Number(a.slice(1)) - Number(b.slice(1)),
  );
  const gap = Math.min(LANES.gapMax, LANES.widthMax / (nodes.length - 1 || 1));
  const xOf = (node: string) => LANES.left + nodes.indexOf(node) * gap;
  const left = xOf(nodes.at(-1)!) + 3 * RADIUS;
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
  const padding = Math.max(PADDING.min, Math.min(PADDING.max, PADDING.total / steps.length));
  const far = steps.map(({ distance }) => distance).sort((a, b) => a - b)[CLEAR_STEPS_MAX];
  const middles: number[] = [];
  let height = 0;
  const rows = steps.map((step, i) => {
    const { node, cause, time } = step;
    const [input, outcome] = [wrap(step.input), wrap(outcomeOf(step))];
    const spans = outcome.map((line) => element('tspan', { class: 'outcome' }, line));
    const isShort = wrap(`${step.input} ⇒ ${outcomeOf(step)}`).length === 1 && spans.length > 0;
    const lines = isShort ? [[`${input[0]!} ⇒ `, spans[0]!]] : [...input, ...spans].map((l) => [l]);
    const box = { y: height, width: WIDTH, height: lines.length * LINE + 2 * padding };
    const y = (middles[i] = height + padding + LINE / 2);
    height += box.height;
    const margin = (x: number, text: string) => element('text', { x, y, class: 'margin' }, text);
    const look = step.isFault
      ? 'injected'
      : step.distance >= Math.max(1, far ?? Infinity)
        ? 'faded'
        : '';
    return element(
      'g',
      { class: `row ${look}` },
      element('rect', box),
      margin(28, String(i + 1)),
      margin(LANES.left - 2 * RADIUS, time === steps[i - 1]?.time ? '' : timeOf(time, ticks)),
      ...(cause === undefined
        ? []
        : [
            element('path', {
              d: arrow(xOf(steps[cause]!.node), middles[cause]! + 4, xOf(node), y - 3),
            }),
          ]),
      ...lines.map((line, n) => element('text', { x: left, y: y + n * LINE }, ...line)),
      margin(WIDTH - CHARACTER, sources[i]!),
    );
  });
  const lifelines = nodes.map((node) =>
    element('line', { x1: xOf(node), x2: xOf(node), y2: height }),
  );
  // The labels come last, so that no arrow crosses them.
  const labels = steps.flatMap(({ node }, i) => {
    const [x, y] = [xOf(node), middles[i]!];
    const box = { x: x - RADIUS, y: y - LINE / 2, width: 2 * RADIUS, height: LINE, rx: 8 };
    const label = [element('rect', box), element('text', { x, y }, node)];
    return node === '' ? [] : [element('g', { class: 'node' }, ...label)];
  });
  const viewBox = `0 0 ${WIDTH} ${height}`;
  return {
    picture: element('svg', { class: 'steps', viewBox }, ...lifelines, ...rows, ...labels),
    height,
  };
}

function element(
  name: string,
  attributes: Shape['attributes'],
  ...content: Shape['content']
): Shape {
  return { name, attributes, content };
}

/** A message from a node to itself loops to the right of its line. */
function arrow(x1: number, y1: number, x2: number, y2: number): string {
  const [leaves, arrives] = [Math.sign(x2 - x1) || 1, Math.sign(x1 - x2) || 1];
  const bend = x1 === x2 ? x1 + 2.5 * RADIUS : (x1 + x2) / 2;
  const curve = `M${x1 + leaves * RADIUS} ${y1}C${bend} ${y1} ${bend} ${y2} ${x2 + arrives * RADIUS} ${y2}`;
  return `${curve}m${arrives * 6} -4l${arrives * -6} 4l${arrives * 6} 4`;
}
