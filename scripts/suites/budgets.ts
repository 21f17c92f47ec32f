/** Limits the sums of the suites' times. A limit on each suite cannot stop their number from growing. */

import { GATE_TIMES, SLOW_TIMES, type Times, WORKERS } from './times';

export const FAST_BUDGET_SECONDS = 242;
export const OTHER_BUDGET_SECONDS = 5500;
/** Leaves a sixth of half an hour for the build, and for a slower host. */
export const PART_SECONDS_MAX = 1500;

export interface Recorded {
  readonly gate: Times;
  readonly slow: Times;
}

const isSlow = (path: string) => path.endsWith('.slow.ts');
const isFast = (path: string): boolean => path.endsWith('.test.ts');

function sumOf(times: Times, isIncluded: (path: string) => boolean): number {
  return [...times].reduce((sum, [path, seconds]) => sum + (isIncluded(path) ? seconds : 0), 0);
}

function listProblems(file: string, times: Times, required: string[], all: string[]): string[] {
  const missing = required.filter((path) => !times.has(path));
  const gone = [...times.keys()].filter((path) => !all.includes(path));
  return [
    ...missing.map((path) => `${file} lacks ${path}. Add a line with its seconds and its path.`),
    ...gone.map((path) => `${file} lists ${path}, which it should not. Remove that line.`),
  ];
}

function overBudget(kind: string, seconds: number, budget: number): string[] {
  if (seconds <= budget) return [];
  const fix = 'Make a suite cheaper, or move one to make test-slow; see CONTRIBUTING.md.';
  return [`The ${kind} take ${Math.ceil(seconds)} s, and their budget is ${budget} s. ${fix}`];
}

function longParts(slow: Times, parts: number): string[] {
  const limit = `a part of make test-slow may take ${PART_SECONDS_MAX} s`;
  const partSeconds = Math.ceil(sumOf(slow, () => true) / WORKERS / parts);
  const tooFew = `Each part takes ${partSeconds} s, but ${limit}. Add one to SLOW_SHARDS in the Makefile.`;
  return [
    ...(partSeconds > PART_SECONDS_MAX ? [tooFew] : []),
    ...[...slow]
      .filter(([, seconds]) => seconds > PART_SECONDS_MAX)
      .map(([path, seconds]) => `${path} takes ${seconds} s, but ${limit}. Split it.`),
  ];
}

/** @param parts the number of parts among which `make test-slow` divides its suites */
export function budgetProblems(
  suites: string[],
  { gate, slow }: Recorded,
  parts: number,
): string[] {
  const inGate = suites.filter((path) => !isSlow(path));
  const others = sumOf(gate, (path) => !isFast(path));
  return [
    ...listProblems(GATE_TIMES, gate, inGate, inGate),
    ...listProblems(SLOW_TIMES, slow, [], suites),
    ...overBudget('fast suites', sumOf(gate, isFast), FAST_BUDGET_SECONDS),
    ...overBudget('integration and lsm suites', others, OTHER_BUDGET_SECONDS),
    ...longParts(slow, parts),
  ];
}
