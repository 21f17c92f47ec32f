/** The passes that make the rates and probabilities of a scenario readable. */

import type { Task } from '../../run/task';
import type { Trials } from './trials';

type Round = (value: number) => number;

/** Turns 0.09999999999999999 into 0.1. That hardly ever changes a run, so it can come first. */
export function* withoutRoundingErrors(trials: Trials): Task<void> {
  yield* attempt(trials, (value) => {
    const short = toDigits(value, 6);
    return short === toDigits(value, 12) ? short : value;
  });
}

export function* rounderFractions(trials: Trials): Task<void> {
  for (const digits of [2, 4]) {
    // A fault that is only likely must not become certain.
    const round: Round = (value) =>
      toDigits(value, digits) === 1 ? value : toDigits(value, digits);
    if (yield* attempt(trials, round)) return;
  }
}

function attempt(trials: Trials, round: Round): Task<boolean> {
  const { network, disk, workload, faults } = trials.smallest;
  const rounded = mapFractions({ network, disk, workload, faults }, round);
  return trials.attempt(() => ({ ...trials.smallest, ...rounded }));
}

function toDigits(value: number, digits: number): number {
  return Number(value.toPrecision(digits));
}

function mapFractions<T>(value: T, round: Round): T {
  if (typeof value === 'number' && !Number.isInteger(value)) return round(value) as T;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((each: unknown) => mapFractions(each, round)) as T;
  const fields = Object.entries(value as Record<string, unknown>).map(
    ([key, each]) => [key, mapFractions(each, round)] as const,
  );
  return Object.fromEntries(fields) as T;
}
