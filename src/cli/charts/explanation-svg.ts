/** Renders an explanation as SVG: a headline, a sequence diagram, and the evidence below it. */

import columnsOf from 'string-width';
import { type Explanation, type Line, listsOf, sectionOf } from '../../explain/model/types';
import { escapeControlCharacters } from '../../common/input-error';
import { withSource } from '../../explain/render/format-source';
import { formatRead } from '../../explain/render/format-story';
import { formatStuck } from '../../explain/render/stuck-text';
import type { Story } from '../../explain/model/story';
import type { Task } from '../../run/task';
import { wordsOf, wrapWords } from '../../common/word-wrap';
import {
  drawSequence,
  type Sequence,
  sequenceOfSteps,
  type Shape,
} from '../../viewer/diagram/story-diagram';
import { sequenceOf } from '../../viewer/worker/sequence';
import { type Content, element, type Markup } from '../../charts/markup';
import { type TickLength, timeOf } from '../../explain/format/times';
import { formatLine } from '../../explain/render/format-explanation';
import { readViewerAsset } from '../../outputs/viewer-html';

const WIDTH = 800;
const MARGIN = 24;

/** Vertical space between sections, in pixels. */
const GAP = 14;
/** Indent of an event's description, in pixels. It leaves room for the event's time and ID. */
const DESCRIPTION_INDENT = 196;

/** Maximum character width and line height of each text style, in pixels. */
const TEXT_STYLES = {
  title: { character: 9.8, line: 22 },
  muted: { character: 7.8, line: 20 },
  plain: { character: 7.8, line: 20 },
} as const;

const STYLE = `
text { fill: var(--ink); font: 13px system-ui, sans-serif; }
.title { font-size: 15px; font-weight: 600; }
.muted { fill: var(--muted); font-variant-numeric: tabular-nums; }
.paper { fill: var(--paper); stroke: var(--line); }
`;

/**
 * Renders an explanation as a standalone SVG document. Returns undefined if it has no diagram.
 * @param about a one-line description of the run
 * @param verdict what failed, for the last row if no event shows it
 */
export function* renderExplanationSvg(
  explanation: Explanation,
  ticks: TickLength,
  about: string,
  verdict: string,
): Task<string | undefined> {
  const told = sectionOf(explanation, 'steps');
  if (told && told.code !== 'built-in') return renderStorySvg(told.story, ticks, about);
  const sequence = yield* sequenceOf(explanation, verdict);
  if (sequence === undefined) return undefined;
  const title = sectionOf(explanation, 'headline')!.text;
  const text = new TextFlow(MARGIN);
  const head = [text.add(about, 'muted'), text.add(title, 'title'), text.draw(sequence, ticks)];
  const body = listsOf(explanation, 'needs', 'faults', 'state', 'chain').map(
    ({ title: name, lines }) => {
      text.bottom += GAP;
      const heading = name === undefined ? [] : text.add(`${name}:`, 'muted');
      return [heading, lines.map((line) => text.addLine(line, ticks))];
    },
  );
  return renderSvg(title, text.bottom, [head, body]);
}

/** Renders a failure of user code, with the same steps as the terminal and the viewer. */
export function renderStorySvg(story: Story, ticks: TickLength, about: string): string {
  const text = new TextFlow(MARGIN);
  const title = withSource(story.headline, story.source);
  const head = [
    text.add(about, 'muted'),
    text.add(title, 'title'),
    story.reads.map((read) => text.add(formatRead(read), 'plain')),
    text.draw(sequenceOfSteps(story.steps), ticks),
  ];
  const stuck = story.stuck ? formatStuck(story.stuck, ticks) : [];
  const tail = stuck.map((line) => text.add(line, 'plain', MARGIN + (line.search(/\S/) * GAP) / 2));
  return renderSvg(title, text.bottom, [head, tail]);
}

function toMarkup(shape: Shape | string): Content {
  if (typeof shape === 'string') return shape;
  return element(shape.name, shape.attributes, shape.content.map(toMarkup));
}

function renderSvg(title: string, bottom: number, content: Content): string {
  const height = bottom + MARGIN;
  const size = { width: WIDTH, height, viewBox: `0 0 ${WIDTH} ${height}` };
  const box = { x: 0.5, y: 0.5, width: WIDTH - 1, height: height - 1, rx: 8 };
  const svg = element(
    'svg',
    { xmlns: 'http://www.w3.org/2000/svg', ...size, role: 'img' },
    element('title', {}, escapeControlCharacters(title)),
    element('style', {}, readViewerAsset('colours.css') + STYLE + readViewerAsset('steps.css')),
    element('rect', { ...box, class: 'paper' }),
    content,
  );
  return `${svg.source}\n`;
}

/** Lays out wrapped paragraphs from top to bottom. */
class TextFlow {
  constructor(public bottom: number) {}

  add(text: string, look: keyof typeof TEXT_STYLES, x = MARGIN): Markup[] {
    const { character, line } = TEXT_STYLES[look];
    const columns = Math.floor((WIDTH - MARGIN - x) / character);
    const words = wordsOf(escapeControlCharacters(text).trimEnd());
    return wrapWords(words, columns, { widthOf: columnsOf, splitsLongWords: true }).map((part) => {
      this.bottom += line;
      return element('text', { x, y: this.bottom - 6, class: look }, part);
    });
  }

  draw(sequence: Sequence, ticks: TickLength): Markup {
    const { picture, height } = drawSequence(sequence, ticks, columnsOf);
    const y = this.bottom + GAP;
    this.bottom = y + height + GAP;
    return element('svg', { y, height }, toMarkup(picture));
  }

  /** Adds a line. Its time and event ID, if any, are placed in a separate column. */
  addLine(line: Line, ticks: TickLength): Markup[] {
    if (typeof line === 'string' || 'before' in line)
      return this.add(formatLine(line, ticks), 'plain');
    const { bottom } = this;
    const when = this.add(`${timeOf(line.time, ticks)}, event ${line.id}`, 'muted');
    this.bottom = bottom;
    return [...when, ...this.add(line.text, 'plain', MARGIN + DESCRIPTION_INDENT)];
  }
}
