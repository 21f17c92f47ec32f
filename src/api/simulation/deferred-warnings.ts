/**
 * Warnings that wait until the test returns or awaits, because it may yet look at what they report.
 * A test may run with many seeds, so a line of the test warns of each subject once.
 */

import { wrapLine } from '../../analysis/wrap-line';
import { siteOfTrace } from '../../common/failure-site';
import { escapeControlCharacters } from '../../common/input-error';

/** Holds only text, so that a loop over many runs does not keep them in memory. */
const pending = new Set<{ readonly key: string; readonly text: string }>();
const printed = new Set<string>();
/** The one unfinished run whose checks have not been evaluated since its last wait. */
let judgeLastRun: (() => void) | undefined;
let isScheduled = false;

/**
 * Returns a function that withdraws the warning.
 * @param trace has the stack of the call that the warning is about
 */
export function warnLater(subject: string, lines: readonly string[], trace: Error): () => void {
  const site = siteOfTrace(trace);
  const warning = {
    key: `${site} ${subject}`,
    text: formatLines([...lines, ...(site === '' ? [] : [`At: ${site}`])]),
  };
  pending.add(warning);
  schedule();
  return () => pending.delete(warning);
}

/** Calls `judge` before the warnings are printed, or as soon as another run takes its place. */
export function judgeLater(judge: () => void): void {
  if (judgeLastRun !== judge) judgeLastRun?.();
  judgeLastRun = judge;
  schedule();
}

export function formatLines(lines: readonly string[]): string {
  return lines.map(escapeControlCharacters).flatMap(wrapLine).join('\n');
}

/** A timer could be faked, or fire after the test runner has closed the console. */
function schedule(): void {
  if (!isScheduled) void Promise.resolve().then(print);
  isScheduled = true;
}

function print(): void {
  judgeLastRun?.();
  judgeLastRun = undefined;
  isScheduled = false;
  for (const { key, text } of pending) {
    if (!printed.has(key)) console.warn(text);
    printed.add(key);
  }
  pending.clear();
}
