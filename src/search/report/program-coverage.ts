/** Describes what a search of programs has tried, and what it has not. */

import { FAULT_KINDS } from '../../common/fault-kinds';
import { pluralize } from '../../common/pluralize';
import { formatDuration } from '../../common/time-format';
import type { CallCount } from '../coverage/coverage';
import type { SearchResults } from '../results/outcomes';

/** The most lines with untried faults that a report names. `--json` has them all. */
const UNTRIED_MAX = 3;
const TICK_MICROS = 1000;

/** Returns no lines unless some fault has taken effect in programs. */
export function programLines({ coverage, runs: all }: SearchResults, firstSeed = 1): string[] {
  const { faults, calls, outageTicks, skipsClock } = coverage;
  const kinds = (haveRun: boolean) =>
    FAULT_KINDS.filter((name) =>
      faults.some(({ kind, runs }) => kind === name && runs > 0 === haveRun),
    );
  const injected = kinds(true);
  const idle = kinds(false);
  if (calls === undefined || injected.length === 0) return [];
  const hit = calls.filter(({ runs }) => runs > 0);
  const missed = calls.filter(({ runs }) => runs === 0);
  const lines = [
    `Faults: ${injected.join(', ')}.`,
    calls.length > 0 &&
      `Tried ${hit.length} of ${calls.length} faults at system calls, on ${linesOf(hit).length} of ${pluralize(linesOf(calls).length, 'line')}.`,
    outageTicks !== undefined &&
      (outageTicks === 0
        ? 'No server was down, paused or cut off.'
        : `The longest outage lasted ${formatDuration(outageTicks, TICK_MICROS)}.`),
  ];
  const untried = [
    idle.length > 0 && idle.join(', '),
    ...untriedCalls(missed),
    skipsClock === true && 'clock steps, although a server reads the clock (--fault-kinds clock)',
  ].filter((line) => line !== false);
  const seeds = Math.max(0, ...calls.map(({ seed }) => seed));
  return [
    ...lines.filter((line) => line !== false),
    ...(untried.length > 0 ? ['Not tried:', ...untried.map((line) => `  ${line}`)] : []),
    ...((firstSeed > 1 || seeds > all) && missed.length > 0
      ? [`Seeds 1 to ${seeds} aim at every fault at a system call.`]
      : []),
  ];
}

function linesOf(calls: readonly CallCount[]): string[] {
  return [...new Set(calls.map(({ line }) => line))];
}

function untriedCalls(missed: readonly CallCount[]): string[] {
  const lines = linesOf(missed);
  const named = lines.slice(0, UNTRIED_MAX).map((line) => {
    const [first, ...others] = missed.filter((each) => each.line === line);
    return `${line}: ${first!.kind}${others.length > 0 ? `, and ${others.length} more` : ''}`;
  });
  const more = lines.length - UNTRIED_MAX;
  return more > 0 ? [...named, `faults on ${pluralize(more, 'other line')}`] : named;
}
