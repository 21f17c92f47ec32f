/** Summarizes on one screen where two runs diverge and how their outcomes differ. */

import type { SimulationEvent } from '../../history/event';
import { onOneLine } from '../../scenario/input-error';
import type { Consequences, Side } from './consequences';
import { type TimedPlan, timeOf } from './times';
import { byStep, whatHappened } from './words';
import { clipped, wrapped } from './wrapped';

/** Height of a 24-line terminal, minus one line for the closing replay command. */
const LINES_MAX = 23;
/** Maximum number of lines for wrapped text of unbounded length, such as the title. */
const WRAPPED_MAX = 3;

/** One run's event at the point of divergence, with its causes. */
export interface SideSeen {
  /** Undefined if this run had already ended. */
  readonly event: SimulationEvent | undefined;
  /** The formatted causal chain, latest first. */
  readonly chain: readonly string[];
  readonly plan: TimedPlan;
}

/** A titled list that is truncated to fit the screen. */
interface List {
  readonly title: string;
  readonly lines: readonly string[];
}

/**
 * @param title names the two runs
 * @param id id of the first event that differs
 * @param checks one line per check whose verdict differs
 */
export function comparison(
  title: string,
  id: number,
  sides: Readonly<Record<Side, SideSeen>>,
  consequences: Consequences,
  checks: readonly string[],
): string[] {
  const { a, b } = sides;
  const head = [
    ...shortened(title),
    '',
    `The runs diverge at event ${id}:`,
    happened('A', a),
    happened('B', b),
    ...(isAlike(a, b) ? ['  (the events differ in their payload or their cause)'] : []),
  ];
  const counts = consequences.counts().map(([kind, x, y]) => `${kind} ${x} vs ${y}`);
  const middle = [
    ...(counts.length === 0
      ? []
      : shortened(`Event counts from there on, A vs B: ${counts.join(', ')}`)),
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
  const shown = inRoom(lists, LINES_MAX - fixed);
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
  const lines = checks.map((line) => clipped(onOneLine(`  ${line}`), ''));
  return [{ title: 'Checks with different results:', lines }];
}

function happened(name: string, { event, plan }: SideSeen): string {
  if (event === undefined) return `  ${name}: the run had ended`;
  const what = `  ${name}: ${whatHappened(event, plan)}`;
  return clipped(onOneLine(what), ` at ${timeOf(event.time, plan)}${byStep(event, plan)}`);
}

/** True if the two events have the same description, although they differ. */
function isAlike(a: SideSeen, b: SideSeen): boolean {
  if (a.event === undefined || b.event === undefined) return false;
  return happened('', a) === happened('', b);
}

function causesOf(a: SideSeen, b: SideSeen): List[] {
  const list = (title: string, { chain }: SideSeen): List => {
    const lines = chain.length === 0 ? ['none: scheduled by the scenario'] : chain;
    return { title, lines: lines.map((line) => clipped(onOneLine(`  ${line}`), '')) };
  };
  if (a.chain.join() === b.chain.join()) return [list('Causal chain in both runs:', a)];
  return [list('Causal chain in A:', a), list('Causal chain in B:', b)];
}

function onlyIn(
  side: Side,
  sides: Readonly<Record<Side, SideSeen>>,
  consequences: Consequences,
): string[] {
  const { plan } = sides[side];
  return consequences.only(side).map((event) => {
    const end = ` at ${timeOf(event.time, plan)} (event ${event.id}${byStep(event, plan)})`;
    return clipped(onOneLine(`  ${whatHappened(event, plan)}`), onOneLine(end));
  });
}

/** Wraps a line and truncates the result to `WRAPPED_MAX` lines. */
function shortened(line: string): string[] {
  const lines = wrapped(onOneLine(line));
  if (lines.length <= WRAPPED_MAX) return lines;
  return [...lines.slice(0, WRAPPED_MAX - 1), clipped(`${lines[WRAPPED_MAX - 1]!} ...`, '')];
}

/**
 * Shares `room` lines evenly among the lists. A truncated list ends with a count of omitted lines.
 */
function inRoom(lists: readonly List[], room: number): string[][] {
  const shares = lists.map(() => 0);
  for (let left = room; left > 0;) {
    const hungry = lists.flatMap(({ lines }, i) => (shares[i]! < lines.length ? i : []));
    if (hungry.length === 0) break;
    for (const i of hungry.slice(0, left)) shares[i]!++;
    left -= Math.min(left, hungry.length);
  }
  return lists.map(({ title, lines }, i) => {
    const share = shares[i]!;
    if (lines.length <= share) return [title, ...lines];
    const shown = lines.slice(0, Math.max(0, share - 1));
    return [title, ...shown, `  ... and ${lines.length - shown.length} more`];
  });
}
