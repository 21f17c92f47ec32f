/** Summarizes on one screen where two runs diverge and how their outcomes differ. */

import type { SimulationEvent } from '../../history/event';
import { escapeControlCharacters } from '../../common/input-error';
import type { OutcomeDiff, Side } from './outcome-diff';
import { type TimedPlan, timeOf } from '../format/times';
import { formatStepSuffix, describeEvent } from '../format/describe-event';
import { truncateLine, wrapLine } from '../../analysis/wrap-line';

/**
 * Maximum height of the report: a 24-line terminal, minus one line for the replay command that is
 * printed after it.
 */
const LINES_MAX = 23;
/** Maximum number of lines that a long text, such as the title, may occupy after wrapping. */
const WRAPPED_MAX = 3;

interface List {
  readonly title: string;
  readonly lines: readonly string[];
}

/** The first event at which one run differs from the other, with the event's causes. */
export interface DivergencePoint {
  /** The first event that differs; undefined if this run had already ended. */
  readonly event: SimulationEvent | undefined;
  /** The formatted causal chain, latest first. */
  readonly chain: readonly string[];
  readonly plan: TimedPlan;
}

/**
 * Formats the report on where two runs diverge and how their outcomes differ.
 * @param title a heading that names the two runs
 * @param id id of the first event that differs
 * @param checks one line per check whose verdict differs
 */
export function formatRunDiff(
  title: string,
  id: number,
  sides: Readonly<Record<Side, DivergencePoint>>,
  consequences: OutcomeDiff,
  checks: readonly string[],
): string[] {
  const { a, b } = sides;
  const head = [
    ...wrapAndTruncate(title),
    '',
    `The runs diverge at event ${id}:`,
    describeSide('A', a),
    describeSide('B', b),
    ...(isEquivalent(a, b) ? ['  (the events differ in their payload or their cause)'] : []),
  ];
  const counts = consequences.counts().map(([kind, x, y]) => `${kind} ${x} vs ${y}`);
  const middle = [
    ...(counts.length === 0
      ? []
      : wrapAndTruncate(`Event counts from there on, A vs B: ${counts.join(', ')}`)),
    ...(consequences.leftOut > 0 ? [`${consequences.leftOut} outcomes were not compared.`] : []),
  ];
  const only = [
    { title: 'Only in A, or more often in A:', lines: onlyIn('a', sides, consequences) },
    { title: 'Only in B, or more often in B:', lines: onlyIn('b', sides, consequences) },
  ].filter(({ lines }) => lines.length > 0);
  const isNothing = counts.length === 0 && only.length === 0;
  if (isNothing) middle.push('Both runs had the same outcomes.');
  const before = causesOf(a, b);
  const lists = [...before, ...only, ...verdictsOf(checks)];
  const fixed = head.length + middle.length + lists.length + 2;
  const shown = fitLists(lists, LINES_MAX - fixed);
  return [
    ...head,
    ...shown.slice(0, before.length).flat(),
    '',
    ...middle,
    ...shown.slice(before.length).flat(),
    '',
  ];
}

function verdictsOf(checks: readonly string[]): List[] {
  if (checks.length === 0) return [];
  const lines = checks.map((line) => truncateLine(escapeControlCharacters(`  ${line}`), ''));
  return [{ title: 'Checks with different results:', lines }];
}

function describeSide(name: string, { event, plan }: DivergencePoint): string {
  if (event === undefined) return `  ${name}: the run had ended`;
  const what = `  ${name}: ${describeEvent(event, plan)}`;
  return truncateLine(
    escapeControlCharacters(what),
    ` at ${timeOf(event.time, plan)}${formatStepSuffix(event, plan)}`,
  );
}

/** Whether the first differing events of the two runs would be printed as identical text. */
function isEquivalent(a: DivergencePoint, b: DivergencePoint): boolean {
  if (a.event === undefined || b.event === undefined) return false;
  return describeSide('', a) === describeSide('', b);
}

function causesOf(a: DivergencePoint, b: DivergencePoint): List[] {
  const list = (title: string, { chain }: DivergencePoint): List => {
    const lines = chain.length === 0 ? ['none: scheduled by the scenario'] : chain;
    return {
      title,
      lines: lines.map((line) => truncateLine(escapeControlCharacters(`  ${line}`), '')),
    };
  };
  if (a.chain.join() === b.chain.join()) return [list('Causal chain in both runs:', a)];
  return [list('Causal chain in A:', a), list('Causal chain in B:', b)];
}

function onlyIn(
  side: Side,
  sides: Readonly<Record<Side, DivergencePoint>>,
  consequences: OutcomeDiff,
): string[] {
  const { plan } = sides[side];
  return consequences.only(side).map((event) => {
    const end = ` at ${timeOf(event.time, plan)} (event ${event.id}${formatStepSuffix(event, plan)})`;
    return truncateLine(
      escapeControlCharacters(`  ${describeEvent(event, plan)}`),
      escapeControlCharacters(end),
    );
  });
}

/** Wraps a line and truncates the result to `WRAPPED_MAX` lines. */
function wrapAndTruncate(line: string): string[] {
  const lines = wrapLine(escapeControlCharacters(line));
  if (lines.length <= WRAPPED_MAX) return lines;
  return [...lines.slice(0, WRAPPED_MAX - 1), truncateLine(`${lines[WRAPPED_MAX - 1]!} ...`, '')];
}

/**
 * Truncates the lists to a total of `room` lines, shared evenly. A truncated list ends with the
 * number of omitted lines.
 */
function fitLists(lists: readonly List[], room: number): string[][] {
  const shares = lists.map(() => 0);
  for (let left = room; left > 0;) {
    const unfilled = lists.flatMap(({ lines }, i) => (shares[i]! < lines.length ? i : []));
    if (unfilled.length === 0) break;
    for (const i of unfilled.slice(0, left)) shares[i]!++;
    left -= Math.min(left, unfilled.length);
  }
  return lists.map(({ title, lines }, i) => {
    const share = shares[i]!;
    if (lines.length <= share) return [title, ...lines];
    const shown = lines.slice(0, Math.max(0, share - 1));
    return [title, ...shown, `  ... and ${lines.length - shown.length} more`];
  });
}
