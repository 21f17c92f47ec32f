/** Fits an explanation on one screen: the cause, what happened, the advice and one picture. */

import { isClient, parseAddress } from '../../host/base/address';
import type { Scenario } from '../../scenario/model/scenario';
import { renderDiagram } from '../diagram/text';
import { abridge } from '../format/abridge';
import { cutText } from '../format/state-diff';
import {
  type AnySection,
  type Diagram,
  type Explanation,
  listsOf,
  sectionOf,
} from '../model/types';
import { SENTENCE_END } from '../model/repeats';
import { formatExplanation } from './format-explanation';
import { formatStoryBody } from './format-story';
import { formatTable } from './format-table';

/** The height of a screen, including what a command prints around the explanation. */
export const SCREEN_LINES = 40;
/** The text is shortened to leave the user's steps or table this many lines. Other pictures get what is left. */
const STEPS_LINES = 12;
const TEXT_LINES_MIN = 4;
const PICTURE_LINES_MIN = 6;
/** More columns are too narrow for their marks. */
const COLUMNS_MAX = 5;
/** A smaller diagram, or one of a single host, shows nothing that the text has not said. */
const DIAGRAM_ROWS_MIN = 3;
const SENTENCE_MAX = 400;

/** @param variable the environment variable that replaces the `--event` flag in tests */
export function formatBrief(
  explanation: Explanation,
  scenario: Scenario,
  linesMax: number,
  variable?: string,
): string[] {
  const format = (sections: Explanation) => formatExplanation(sections, scenario, variable);
  const picture = pictureOf(explanation);
  const draw = (room: number): string[] => {
    if (picture === undefined) return [];
    if (picture.role === 'table') return formatTable(picture, scenario, room);
    if (picture.role === 'steps') return formatStoryBody(picture.story, scenario, room);
    if (picture.role === 'diagram') return renderDiagram(picture, room);
    return shortened([picture], room, format);
  };
  const isUsers = picture?.role === 'steps' || picture?.role === 'table';
  const reserved = isUsers ? Math.min(STEPS_LINES, draw(linesMax).length) + 1 : 0;
  const textLines = Math.max(linesMax - reserved, TEXT_LINES_MIN);
  const text = shortened(explanation.filter(isText), textLines, format);
  const room = linesMax - text.length - 1;
  const fits = draw(linesMax).length <= room || room >= PICTURE_LINES_MIN;
  const drawn = fits ? abridge(draw(room), room) : [];
  return text.length > 0 && drawn.length > 0 ? [...text, '', ...drawn] : [...text, ...drawn];
}

function isText({ role }: AnySection): boolean {
  return role === 'needs' || role === 'headline' || role === 'cause' || role === 'cure';
}

function pictureOf(explanation: Explanation): AnySection | undefined {
  const table = sectionOf(explanation, 'table');
  if (table !== undefined) return table;
  const steps = sectionOf(explanation, 'steps');
  // The user looks for a line of their own code.
  if (steps !== undefined && steps.code !== 'built-in') {
    const hasCause = listsOf(explanation, 'needs').some(({ title }) => title !== undefined);
    return hasCause ? { ...steps, story: { ...steps.story, faults: undefined } } : steps;
  }
  const lists = listsOf(explanation, undefined, 'origin');
  const [chain] = listsOf(explanation, 'chain');
  const isUnexplained = sectionOf(explanation, 'headline')?.why === '';
  const diagram = sectionOf(explanation, 'diagram');
  const drawn = diagram && withoutRoutine(diagram);
  const rows = new Set(drawn?.marks.map(({ time }) => time)).size;
  return (
    lists.find(({ isPicture }) => isPicture) ??
    sectionOf(explanation, 'conflict') ??
    (isUnexplained ? chain : undefined) ??
    (rows >= DIAGRAM_ROWS_MIN && drawn!.nodes.length > 1 ? drawn : undefined) ??
    lists[0] ??
    chain ??
    listsOf(explanation, 'faults')[0]
  );
}

/** Keeps the rows and columns in which something mattered. */
function withoutRoutine(diagram: Diagram): Diagram {
  const notable = diagram.marks.filter(({ weight }) => weight > 1);
  const times = new Set(notable.map(({ time }) => time));
  const hosts = diagram.nodes.filter((name) => notable.some(({ node }) => node === name));
  const nodes = hosts.filter(
    (name) => hosts.length <= COLUMNS_MAX || !isClient(parseAddress(name)!),
  );
  return { ...diagram, nodes, marks: diagram.marks.filter(({ time }) => times.has(time)) };
}

/** Takes from the end of the longest section, because explainers put the main reason first. */
function shortened(
  sections: Explanation,
  linesMax: number,
  format: (sections: Explanation) => string[],
): string[] {
  const versions = sections.map(versionsOf);
  const heightOf = ([first]: AnySection[]) => format([first!]).length;
  for (;;) {
    const lines = format(versions.map(([first]) => first!));
    const [longest] = versions
      .filter(({ length }) => length > 1)
      .sort((a, b) => heightOf(b) - heightOf(a));
    if (lines.length <= linesMax || longest === undefined) return abridge(lines, linesMax);
    longest.shift();
  }
}

/** Returns a section, and then ever shorter forms of it. What reruns have shown stays whole. */
function versionsOf(section: AnySection): AnySection[] {
  if (section.role === 'headline') {
    const sentences = section.text.split(SENTENCE_END).map(cutSentence);
    return sentences.map((_, i) => {
      return { ...section, text: sentences.slice(0, sentences.length - i).join(' ') };
    });
  }
  if (!('lines' in section) || section.role === 'needs' || section.role === 'cure')
    return [section];
  const lines = section.lines.map((line) =>
    typeof line === 'string' ? line.split(SENTENCE_END).map(cutSentence).join(' ') : line,
  );
  const shorter = lines.slice(2).map((_, i) => ({
    ...section,
    lines: abridge(lines, lines.length - 1 - i),
  }));
  return [{ ...section, lines }, ...shorter];
}

/** A sentence can quote a message of the user's, of any length. */
export function cutSentence(sentence: string): string {
  return cutText(sentence, SENTENCE_MAX);
}
