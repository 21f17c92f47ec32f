/** Keeps the cause, what happened and how within the first screen of an explanation. */

import { formatExplanation } from './format-explanation';
import type { TickLength } from '../format/times';
import { type AnySection, type Explanation, headline } from '../model/types';

const LINES_MAX = 15;
export const SENTENCE_END = /(?<=\.) (?=\S)/;

/**
 * Moves what does not fit to a section of its own. Explainers put the most important reason first.
 * @param summary the headlines, and the sections with the role `cause`
 */
export function fitFirstScreen(
  needs: AnySection,
  summary: Explanation,
  ticks: TickLength,
): Explanation {
  const how = summary.findIndex((section) => section.role !== 'headline' || section.why !== '');
  const section = summary[how];
  const before = [needs, ...summary.slice(0, how)];
  const fits = (last: AnySection) =>
    formatExplanation([...before, last], ticks).length <= LINES_MAX;
  if (section === undefined || fits(section)) return [needs, ...summary];
  const splits = splitsOf(section);
  const parts = splits.findLast(([first]) => fits(first)) ?? splits[0] ?? [section];
  return [...before, ...parts, ...summary.slice(how + 1)];
}

/** Returns each way to divide a section in two, with the shortest first part first. */
function splitsOf(section: AnySection): (readonly [AnySection, AnySection])[] {
  if (section.role === 'headline') {
    const what = section.text.slice(0, -section.why.length).trimEnd();
    return halvesOf(section.why.split(SENTENCE_END)).map(([first, rest]) => [
      headline(what, first.join(' ')),
      { role: 'cause', lines: [rest.join(' ')] },
    ]);
  }
  if (!('lines' in section)) return [];
  return halvesOf(section.lines).map(([first, rest]) => [
    { ...section, lines: first },
    { role: 'cause', title: 'Further reasons', lines: rest },
  ]);
}

function halvesOf<T>(items: readonly T[]): (readonly [T[], T[]])[] {
  return items.slice(1).map((_, i) => [items.slice(0, i + 1), items.slice(i + 1)]);
}
