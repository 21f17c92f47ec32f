/** Declares the tests that compare checks with their definitions. */

import { InputError } from '../../src/common/input-error';
import type { Expectation } from '../../src/scenario/model/expectation';
import { requireExpectation } from '../../src/scenario/validate/expectation';
import { Choices } from './choices';
import type { Answer, CheckName, Definition, Definitions, Log } from './definition';
import { verdictsOf } from './logs';

/** A family of logs: of random scenarios, of a broken store, or with edited events. */
interface Source {
  /** Number of seeds to try, unless `RINGSIM_CASES` selects them. */
  readonly seeds: number;
  /** Further seeds, each of which once showed a disagreement. */
  readonly pinned?: readonly number[];
  /** It may break the store with `patchMethod`, which is undone after each seed. */
  readonly log: (seed: string, choices: Choices) => Log;
  /** Edits a log. Each log is also compared with several edits, which cost less than a run. */
  readonly edit?: (log: Log, choices: Choices) => Log;
  /** The checks to compare on these logs; by default, all. */
  readonly only?: readonly CheckName[];
}

/** A numeric option of a check, which passes on only one side of a measured value. */
interface Threshold {
  readonly check: (value: number, log: Log) => Expectation;
  /** The lowest and highest integer to try; by default, 0 and the length of the run. */
  readonly range?: (log: Log) => readonly [number, number];
}

interface Comparison {
  readonly definitions: Definitions;
  readonly sources: Readonly<Record<string, Source>>;
  /** The checks to evaluate on a log; by default, each defined check without options. */
  readonly checks?: (log: Log, choices: Choices) => readonly Expectation[];
  readonly thresholds?: Readonly<Record<string, Threshold>>;
}

const EDITS_PER_LOG = 8;
const SELECTED_SEEDS = process.env['RINGSIM_CASES'];

/**
 * Returns the seeds from 1 to `count` and the pinned ones, or those of `RINGSIM_CASES=17` or
 * `RINGSIM_CASES=1-500`.
 */
export function seedsUpTo(count: number, pinned: readonly number[] = []): string[] {
  const [first = 1, last = first] = (SELECTED_SEEDS ?? `1-${count}`).split('-').map(Number);
  const range = Array.from({ length: last - first + 1 }, (_, i) => first + i);
  return [...range, ...(SELECTED_SEEDS === undefined ? pinned : [])].map(String);
}

/** Declares a test that the earlier tests saw all that is `required`, unless seeds are selected. */
export function requireSeen(seen: ReadonlySet<string>, required: readonly string[]): void {
  if (SELECTED_SEEDS !== undefined) return;
  test('the seeds reach every required outcome', () => {
    expect(required.filter((outcome) => !seen.has(outcome))).toEqual([]);
  });
}

export function requireNoDisagreement(lines: readonly string[], seed: string, text: string): void {
  if (lines.length === 0) return;
  throw new Error(`${lines.join('\n')}\n\nRINGSIM_CASES=${seed} repeats this scenario:\n${text}`);
}

/**
 * Returns the neighboring values of which the first passes and the second does not, or none if both
 * ends of the range are alike.
 */
export function findBoundary(
  [min, max]: readonly [number, number],
  passes: (value: number) => boolean,
): number[] {
  const isMinPassing = passes(min);
  if (isMinPassing === passes(max)) return [];
  let [inside, outside] = isMinPassing ? [min, max] : [max, min];
  while (Math.abs(inside - outside) > 1) {
    const middle = Math.floor((inside + outside) / 2);
    if (passes(middle)) inside = middle;
    else outside = middle;
  }
  return [inside, outside];
}

/**
 * Declares one test for each source and seed, and a last one that each check has both passed and
 * failed, and each threshold has passed at its measured value and failed one unit beyond it.
 * A check is left out for a scenario that could not list it.
 */
export function compareWithDefinitions(comparison: Comparison): void {
  const { definitions, sources, thresholds = {} } = comparison;
  const names = Object.keys(definitions);
  const checksOf = comparison.checks ?? (() => names.map((check) => ({ check }) as Expectation));
  const seen = new Set<string>();

  function disagreementsOn(log: Log, seed: string, only: readonly string[]): string[] {
    const applies = (check: Expectation) => only.includes(check.check) && canList(log, check);
    const answerTo = (check: Expectation): Answer =>
      (definitions[check.check] as Definition<CheckName>)(log, check);
    const checks = checksOf(log, new Choices(seed, 'checks')).filter(applies);
    for (const [name, threshold] of Object.entries(thresholds)) {
      const range = threshold.range?.(log) ?? [0, log.end];
      const at = (value: number) => threshold.check(value, log);
      if (!range.map(at).every(applies)) continue;
      const boundary = findBoundary(range, (value) => answerTo(at(value)) === 'pass').map(at);
      if (boundary[1] !== undefined && answerTo(boundary[1]) === 'fail') seen.add(`${name}: exact`);
      checks.push(...boundary, ...range.map(at));
    }
    return verdictsOf(log, checks).flatMap(({ verdict, reason }, i) => {
      const check = checks[i]!;
      const answer = answerTo(check);
      seen.add(`${check.check}: ${answer}`);
      if (answer === verdict) return [];
      return `${JSON.stringify(check)}: ${answer} by definition, but got ${verdict} (${reason})`;
    });
  }

  afterEach(() => jest.restoreAllMocks());
  for (const [name, source] of Object.entries(sources)) {
    test.each(seedsUpTo(source.seeds, source.pinned))(`${name}, seed %s`, (seed) => {
      const choices = new Choices(seed, name);
      const original = source.log(seed, choices);
      const edits = Array.from(
        { length: EDITS_PER_LOG },
        () => source.edit?.(original, choices) ?? original,
      );
      for (const log of new Set([original, ...edits]))
        requireNoDisagreement(disagreementsOn(log, seed, source.only ?? names), seed, log.text);
    });
  }
  requireSeen(seen, [
    ...names.flatMap((name) => [`${name}: pass`, `${name}: fail`]),
    ...Object.keys(thresholds).map((name) => `${name}: exact`),
  ]);
}

function canList({ scenario }: Log, check: Expectation): boolean {
  try {
    requireExpectation(check.check, check, scenario);
    return true;
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}
