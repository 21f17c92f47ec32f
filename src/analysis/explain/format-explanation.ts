/** Renders an explanation as text of 80 columns. */

import { escapeControlCharacters } from '../../common/input-error';
import { pluralize } from '../../common/pluralize';
import { wordsOf, wrapWords } from '../../common/word-wrap';
import { formatTimeline } from '../linearizability/format-conflict';
import { renderDiagram } from './diagram/text';
import {
  type AnySection,
  type AppCalls,
  type Explanation,
  type Line,
  listsOf,
  type Section,
  type StoryStep,
} from './types';
import { type TickLength, timeOf } from './times';
import { WIDTH, wrapLine } from '../wrap-line';

const EVENT_FLAG = '--event';
const SOURCE_WIDTH_MAX = 24;

/** @param variable the environment variable that replaces the `--event` flag in tests */
export function formatExplanation(
  explanation: Explanation,
  ticks: TickLength,
  variable?: string,
): string[] {
  // The steps list the handler calls behind the event, so the causal chain is redundant.
  const hasSteps = listsOf(explanation, 'steps').length > 0;
  return explanation
    .filter(({ role }) => role !== 'chain' || !hasSteps)
    .map((section) => formatSection(section, ticks, variable))
    .flatMap((lines) => (lines.length === 0 ? [] : ['', ...lines]))
    .slice(1);
}

/** Formats a line without wrapping it. */
export function formatLine(line: Line, ticks: TickLength, role?: Section['role']): string {
  if (typeof line === 'string') return line;
  if ('before' in line) return `${line.before}${EVENT_FLAG} ${line.event ?? 'ID'}${line.after}`;
  const time = timeOf(line.time, ticks);
  if (role === 'steps') return `${time.padEnd(8)} ${line.text}`;
  return `${time.padEnd(10)} event ${String(line.id).padEnd(6)} ${line.text}`;
}

function formatSection(section: AnySection, ticks: TickLength, variable?: string): string[] {
  if (section.role === 'headline') return wrap(section.text);
  if (section.role === 'conflict') return formatTimeline(section);
  if (section.role === 'diagram') return renderDiagram(section);
  if (section.role === 'calls') return formatCalls(section, ticks);
  const { role, title, lines } = section;
  const indent = title === undefined ? '' : '  ';
  const body = lines.flatMap((line) => {
    const rows = wrap(indent + formatLine(line, ticks, role));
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

/** Formats a table with the time, the process, the source line and the step. */
function formatCalls({ steps, programs }: AppCalls, ticks: TickLength): string[] {
  const widthOf = (cell: (step: StoryStep) => string) =>
    Math.max(...steps.map((step) => cell(step).length));
  const timeWidth = widthOf(({ time }) => alignedTime(time, ticks));
  const hostWidth = widthOf(({ host }) => host);
  const sourceWidth = Math.min(
    SOURCE_WIDTH_MAX,
    widthOf(({ source }) => source),
  );
  const rows = steps.flatMap(({ time, host, source, role, text, result, omitted = 0 }) => {
    const mark = { fault: '!', failure: 'X', call: ' ', note: ' ', recovery: ' ' }[role];
    const place = escapeControlCharacters(source).slice(-sourceWidth).padEnd(sourceWidth);
    const head = `${mark} ${alignedTime(time, ticks).padStart(timeWidth)}  ${host.padEnd(hostWidth)}  ${place}  `;
    const what = escapeControlCharacters(result === undefined ? text : `${text} -> ${result}`);
    const indent = ' '.repeat(head.length + 2);
    const [first, ...rest] = wordsOf(what);
    return [
      ...(omitted === 0 ? [] : [`  ... ${pluralize(omitted, 'step')} omitted`]),
      ...wrapWords([head + first!, ...rest], WIDTH, { indent, splitsLongWords: true }),
    ];
  });
  const hosts = Object.keys(programs).filter((name) => steps.some(({ host }) => host === name));
  const files = hosts.map((name) => `${name} runs ${programs[name]!}`).join(', ');
  const legend = `${files}. ! marks a fault, X a failure.`;
  return ['Calls and faults, in the order in which they took effect:', ...rows, ...wrap(legend)];
}

/** Formats a time with all its milliseconds, so that the decimal points of a column line up. */
function alignedTime(tick: number, ticks: TickLength): string {
  const seconds = (tick * (ticks.tickMicros ?? NaN)) / 1_000_000;
  return seconds >= 1 || seconds === 0 ? `${seconds.toFixed(3)} s` : timeOf(tick, ticks);
}

function wrap(text: string): string[] {
  return wrapLine(escapeControlCharacters(text));
}
