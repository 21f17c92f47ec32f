/** Renders an explanation as text of 80 columns. */

import { escapeControlCharacters } from '../../common/input-error';
import { formatTimeline } from '../../analysis/linearizability/format-conflict';
import { renderDiagram } from '../diagram/text';
import { formatStoryInFull } from './format-story';
import { formatTable } from './format-table';
import { type AnySection, type Explanation, type Line, sectionOf } from '../model/types';
import { type TickLength, timeOf } from '../format/times';
import { wrapLine } from '../../analysis/wrap-line';

const EVENT_FLAG = '--event';

/** @param variable the environment variable that replaces the `--event` flag in tests */
export function formatExplanation(
  explanation: Explanation,
  ticks: TickLength,
  variable?: string,
): string[] {
  // The steps list the handler calls behind the event, so the causal chain is redundant.
  const hasSteps = sectionOf(explanation, 'steps')?.story.steps.length;
  return explanation
    .filter(({ role }) => role !== 'chain' || !hasSteps)
    .map((section) => formatSection(section, ticks, variable))
    .flatMap((lines) => (lines.length === 0 ? [] : ['', ...lines]))
    .slice(1);
}

/** Returns the sections for `explain --json`. Sentences are not wrapped, unlike tables and diagrams. */
export function sectionsAsData(explanation: Explanation, ticks: TickLength) {
  return explanation.flatMap((section) => {
    const { role = 'evidence' } = section;
    if (section.role === 'headline') return { role, lines: [section.text] };
    const isList = 'lines' in section;
    const lines = isList
      ? section.lines.map((line) => formatLine(line, ticks))
      : formatSection(section, ticks);
    return lines.length === 0 ? [] : { role, title: isList ? section.title : undefined, lines };
  });
}

/** Formats a line without wrapping it. */
export function formatLine(line: Line, ticks: TickLength): string {
  if (typeof line === 'string') return line;
  if ('before' in line) return `${line.before}${EVENT_FLAG} ${line.event ?? 'ID'}${line.after}`;
  return `${timeOf(line.time, ticks).padEnd(10)} event ${String(line.id).padEnd(6)} ${line.text}`;
}

function formatSection(section: AnySection, ticks: TickLength, variable?: string): string[] {
  if (section.role === 'headline') return wrap(section.text);
  if (section.role === 'conflict') return formatTimeline(section);
  if (section.role === 'diagram') return renderDiagram(section);
  if (section.role === 'table') return formatTable(section, ticks);
  if (section.role === 'steps') return formatStoryInFull(section.story, ticks);
  const { title, lines } = section;
  const indent = title === undefined ? '' : '  ';
  const body = lines.flatMap((line) => {
    const rows = wrap(indent + formatLine(line, ticks));
    if (variable === undefined || typeof line === 'string' || !('before' in line)) return rows;
    // The variable takes the flag's place, so lines break at the same words as in a terminal.
    const head = wrap(indent + line.before + EVENT_FLAG);
    const start = head.pop()!;
    const rest = rows[head.length]!.slice(start.length);
    const value = line.event === undefined || rest === '' ? rest : `=${rest.slice(1)}`;
    return rows.with(head.length, start.slice(0, -EVENT_FLAG.length) + variable + value);
  });
  return title === undefined || body.length === 0 ? body : [...wrap(`${title}:`), ...body];
}

function wrap(text: string): string[] {
  return wrapLine(escapeControlCharacters(text));
}
