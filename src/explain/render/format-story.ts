/** Renders a story as text of 80 columns. */

import { escapeControlCharacters } from '../../common/input-error';
import { pluralize } from '../../common/pluralize';
import { wordsOf, wrapWords } from '../../common/word-wrap';
import type { Scenario } from '../../scenario/model/scenario';
import { abridge, listNames } from '../format/abridge';
import { formatChange } from '../format/state-diff';
import { type TickLength, timeOf } from '../format/times';
import { BREAK, truncateLine, WIDTH, wrapLine } from '../../analysis/wrap-line';
import { formatSource, withSource } from './format-source';
import { formatStuck } from './stuck-text';
import type { Read, Story, StoryStep } from '../model/story';

const ITEMS_MAX = 5;
const READS_MAX = 3;
const EVIDENCE_MAX = 12;
const FAULTS_MAX = 5;
/** The lines of one step of a program. */
const PROGRAM_STEP_LINES = 3;
const HEAD_LINES_MAX = 6;
const INPUT_COLUMN_MAX = 24;
const SOURCE_COLUMN_MAX = 22;
const SUSPECT_COLUMN_MAX = 28;
/** Wider columns would leave no room for the outcome. */
const INPUT_AND_SOURCE_MAX = 46;
/** If the columns are wider than this, a long text continues below them. */
const WIDE_HEAD = 34;
const WIDE_INDENT = 8;
const INPUT_MAX = 90;
/** A liveness failure describes fewer nodes if its steps would otherwise get fewer lines. */
const STEP_LINES = 10;
/** Beyond this many steps, `explain` shows only the essential ones. */
const EXPLAINED_STEPS = 30;
const ACTIONS_MAX = 9;
const MARKS = { fault: '!', failure: 'X', timer: ' ' };

/** @param linesMax the most distant steps are left out until the text has at most this many lines */
export function formatStory(story: Story, scenario: Scenario, linesMax = Infinity): string[] {
  const title = wrapHead(withSource(story.headline, story.source));
  return formatStoryBody(story, scenario, linesMax, title);
}

/** Renders what follows the headline. */
export function formatStoryBody(
  story: Story,
  scenario: Scenario,
  linesMax: number,
  title: readonly string[] = [],
): string[] {
  const { reads, steps, stuck, notes = [] } = story;
  const values = reads.map((read) => `  ${formatRead(read)}`);
  const head = [...title, ...abridge(values, READS_MAX).flatMap(wrapHead), ...openingOf(story)];
  const tails = [3, 2, 1].map((nodesMax) => {
    const end = stuck ? ['', ...formatStuck(stuck, scenario, nodesMax)] : notes;
    return end.map(escapeControlCharacters).flatMap(wrapLine);
  });
  const tail = tails.find((end) => head.length + STEP_LINES + end.length <= linesMax) ?? tails[2]!;
  if (steps.length === 0) return [...head, ...tail];
  const isOfPrograms = story.programs !== undefined;
  const hasTimes = needsTimes(steps, scenario);
  for (const nearest = byRelevance(story); ; nearest.pop()) {
    const rows = formatSteps(steps, nearest, isOfPrograms ? 0 : INPUT_COLUMN_MAX, (step) => ({
      isCompact: isOfPrograms,
      time: hasTimes ? timeOf(step.time, scenario) : '',
      input: inputOf(step, nearest.includes(steps[step.cause ?? -1]!)),
      outcome: outcomeOf(step),
    }));
    const lines = [...head, ...(head.length > 0 ? [''] : []), ...rows, ...tail];
    if (lines.length <= linesMax || nearest.length === 1) return lines;
  }
}

function wrapHead(line: string): string[] {
  return abridge(wrapLine(escapeControlCharacters(line)), HEAD_LINES_MAX);
}

/** Returns what follows the headline: the rest of its message, the faults and the suspect lines. */
function openingOf({ evidence = [], faults, suspects }: Story): string[] {
  const lines = suspects?.lines ?? [];
  const width = Math.min(
    SUSPECT_COLUMN_MAX,
    Math.max(...lines.map((line) => formatSource(line).length)),
  );
  const code = lines.map(({ text = '', outcome, ...line }) => {
    const whole = `  ${formatSource(line).padEnd(width)}  ${text}`.trimEnd();
    const tag = outcome === undefined ? '' : ` [${outcome}]`;
    return truncateLine(escapeControlCharacters(whole), tag);
  });
  const listed = abridge(faults?.lines ?? [], FAULTS_MAX).map((line) => `  ${line}`);
  return [
    ...abridge(evidence.filter(Boolean), EVIDENCE_MAX).map((line) => `  ${line}`),
    ...(faults ? [faults.title, ...listed] : []),
    ...(suspects ? [`${suspects.title}:`, ...code] : []),
  ].flatMap(wrapHead);
}

/** Renders the steps for `explain --full`: more of them, with all their details and the same numbers. */
export function formatStoryInFull(story: Story, ticks: TickLength): string[] {
  const { reads, steps, stuck, programs, notes: more = [] } = story;
  const shown = byRelevance(story).filter((step, i) => i < EXPLAINED_STEPS || step.isEssential);
  const rows = formatSteps(steps, shown, 0, ({ time, role, input, circumstances, ...step }) => ({
    mark: role && MARKS[role],
    time: timeOf(time, ticks),
    input: circumstances.length === 0 ? input : `${input} (${circumstances.join('; ')})`,
    outcome: [step.changes.map(formatChange), step.actions]
      .flatMap((facts) => abridge(facts, ACTIONS_MAX))
      .join('; '),
  }));
  const legend = (['fault', 'failure'] as const).flatMap((role) =>
    shown.some((step) => step.role === role) ? `${MARKS[role]} marks a ${role}.` : [],
  );
  const notes = [
    [...(programs ? [`${programs}.`] : []), ...legend].join(' '),
    ...reads.map((read) => formatRead(read, 'The property')),
  ].filter((line) => line !== '');
  const tail = [...notes, ...more, ...(stuck ? ['', ...formatStuck(stuck, ticks)] : [])];
  const opening = openingOf(story);
  return [
    ...(opening.length > 0 ? [...opening, ''] : []),
    ...(rows.length > 0 ? ['Steps, in the order in which they took effect:', ...rows] : []),
    ...tail.map(escapeControlCharacters).flatMap(wrapLine),
  ];
}

/** Returns the steps, starting with those that led to the failure most directly. */
function byRelevance({ steps, stuck }: Story): StoryStep[] {
  const isSuspect = ({ node }: StoryStep) => Number(node === stuck?.nodes[0]?.node);
  const hasEffect = (step: StoryStep) => Number(step.changes.length + step.effects.length > 0);
  return steps.toSorted(
    (a, b) =>
      a.distance - b.distance ||
      isSuspect(b) - isSuspect(a) ||
      hasEffect(b) - hasEffect(a) ||
      b.event - a.event,
  );
}

export function formatRead({ path, values }: Read, subject = 'It'): string {
  const all = Object.entries(values).map(([node, value]) => `${node} ${value}`);
  return `${subject} read ${path}: ${abridge(all, 2 * ITEMS_MAX).join(', ')}.`;
}

/** Lists what a step did. A reply is left out if there is more to say. */
export function outcomeOf({ changes, effects, sent }: StoryStep): string {
  const facts = [...abridge(changes.map(formatChange), ITEMS_MAX), ...abridge(effects, ITEMS_MAX)];
  const names = [...new Set(sent.map(({ name }) => name))].filter(
    (name) => facts.length === 0 || !['reply', 'request', 'response'].includes(name),
  );
  const messages = names.map((name) => {
    const receivers = new Set(sent.flatMap((each) => (each.name === name ? each.to : [])));
    return `sent ${name} to ${listNames([...receivers], ITEMS_MAX)}`;
  });
  return [...facts, ...abridge(messages, ITEMS_MAX)].join('; ');
}

interface Cells extends Record<'time' | 'input' | 'outcome', string> {
  readonly mark?: string | undefined;
  readonly isCompact?: boolean;
}

/**
 * Formats some of the steps as a table. Each is numbered by its place among all of them.
 * @param inputMax the inputs get a column of their own if none is longer
 */
function formatSteps(
  all: readonly StoryStep[],
  shown: readonly StoryStep[],
  inputMax: number,
  cellsOf: (step: StoryStep) => Cells,
): string[] {
  const steps = all.filter((step) => shown.includes(step));
  const rows = steps.map((step) => {
    const { mark = ' ', time, input, outcome } = cellsOf(step);
    return {
      mark,
      number: String(all.indexOf(step) + 1),
      time,
      node: step.node,
      source: escapeControlCharacters(formatSource(step.source)),
      input: escapeControlCharacters(input),
      outcome: escapeControlCharacters(outcome),
    };
  });
  type Column = keyof (typeof rows)[number];
  const widthOf = (column: Column) => Math.max(...rows.map((row) => row[column].length));
  const input = widthOf('input');
  const source = widthOf('source');
  const isNarrow = input <= inputMax && input + source <= INPUT_AND_SOURCE_MAX;
  const table = rows.flatMap((row, i) => {
    const left = (column: Column) =>
      row[column].padEnd(
        Math.min(widthOf(column), column === 'source' ? SOURCE_COLUMN_MAX : WIDTH),
      );
    const right = (column: Column) => row[column].padStart(widthOf(column));
    const { isCompact = false } = cellsOf(steps[i]!);
    const linesMax = isCompact ? PROGRAM_STEP_LINES : Infinity;
    const cells = [left('node'), isNarrow ? left('input') : '', left('source')];
    // The report of programs has no room for numbers, nor for the blank cells of a fault.
    const used = isCompact
      ? [right('time'), ...(row.node === '' ? [] : cells)]
      : [right('number'), right('time'), ...cells];
    const head = `${row.mark}${used.filter((cell) => cell !== '').join('  ')}  `;
    const indent = ' '.repeat(
      !isNarrow && (isCompact || head.length > WIDE_HEAD)
        ? WIDE_INDENT
        : Math.min(head.length + 2, WIDTH / 2),
    );
    const isWhole = (phrase: string) => !isCompact && head.length + 2 + phrase.length <= WIDTH;
    const wrap = (given: string, outcome: string) => {
      const text = isNarrow ? outcome : given + (outcome && ` ⇒ ${outcome}`);
      const [first, ...rest] = text
        .split(/(?<=[;\u21d2] )/)
        .flatMap((phrase) =>
          isWhole(phrase) ? phrase : isCompact ? phrase.split(BREAK) : wordsOf(phrase),
        );
      return wrapWords([head + first!, ...rest], WIDTH, { indent, splitsLongWords: true });
    };
    const { briefInput, briefEffects = [] } = steps[i]!;
    const brief = escapeControlCharacters(briefInput ?? '') || row.input;
    const [main = row.outcome, least = main] = briefEffects.map((effects) =>
      escapeControlCharacters(effects.join('; ')),
    );
    // Routine effects give way first, then the content of the input, and last the other values.
    const versions = [wrap(row.input, row.outcome), wrap(row.input, main), wrap(brief, main)];
    const lines = versions.find(({ length }) => length <= linesMax) ?? wrap(brief, least);
    const kept = lines.slice(0, linesMax).map((line) => line.trimEnd());
    return kept.length < lines.length
      ? kept.with(-1, truncateLine(`${kept.at(-1)!} ${lines[kept.length]!.trim()}`, ''))
      : kept;
  });
  const left = all.length - steps.length;
  const note = `Left out ${pluralize(left, 'less direct step')}; the viewer shows them all.`;
  return left > 0 ? [...table, note] : table;
}

/** The times of a schedule matter only if it waits or ends, or if a timer overtakes a message. */
function needsTimes(steps: readonly StoryStep[], { schedule }: Scenario): boolean {
  if (schedule === undefined || schedule.until !== undefined) return true;
  const isOvertaken = ({ cause }: StoryStep, index: number) =>
    cause !== undefined && steps.slice(cause + 1, index).some(({ role }) => role === 'timer');
  return schedule.steps.some((step) => 'waitTicks' in step) || steps.some(isOvertaken);
}

/** Keeps the end of an input, which names its sender. A payload has been cut already. */
function inputOf({ input, sender, briefInput }: StoryStep, isCauseShown: boolean): string {
  if (briefInput !== undefined)
    return isCauseShown && input.length > INPUT_COLUMN_MAX ? briefInput : input;
  const end = sender === undefined ? '' : ` from ${sender}`;
  return input.length > INPUT_MAX ? `${input.slice(0, INPUT_MAX - end.length)}...${end}` : input;
}
