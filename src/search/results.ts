/**
 * Aggregates the results of a search. Results are combined in seed order, so they do not depend on
 * how the seeds were divided among workers or shards.
 */

import type { RunEvaluation } from '../experiment/run-evaluator';
import { nodeName } from '../node/address';
import type { Expectation } from '../scenario/model/expectation';
import type { EventPattern } from '../scenario/model/fault-plan';
import { type FailureSignature, failureSignature } from './failure-signature';

/**
 * An event that the scenario expects in at least one run (a `sometimes` check), and the number of
 * runs in which it occurred.
 */
export interface Goal {
  readonly goal: string;
  readonly runs: number;
}

export interface SeedResult {
  /** The signature of the run's failure; undefined if the run did not fail. */
  readonly failure: FailureSignature | undefined;
  /** Whether no check failed but at least one was undecided. */
  readonly isUnknown: boolean;
  readonly goals: readonly Goal[];
}

/** Runs that failed the same check for the same reason. */
export interface FailureGroup extends FailureSignature {
  readonly runs: number;
  /** The lowest seed in the group. */
  readonly seed: number;
}

export interface SearchResults {
  readonly runs: number;
  readonly unknown: number;
  /** The groups of failed runs, ordered by their lowest seed. */
  readonly failures: readonly FailureGroup[];
  readonly goals: readonly Goal[];
}

export const NO_RESULTS: SearchResults = { runs: 0, unknown: 0, failures: [], goals: [] };

/**
 * Summarizes the evaluation of one run as the result that a search records for its seed.
 * @param asked if given, the run counts as undecided only if one of these checks is undecided
 */
export function seedResultOf(
  evaluation: RunEvaluation,
  asked?: readonly Expectation[],
): SeedResult {
  const goals = (evaluation.expected ?? []).flatMap(({ expectation, verdict }): Goal[] => {
    if (expectation.check !== 'sometimes') return [];
    return [{ goal: formatGoal(expectation), runs: verdict.evidence.length > 0 ? 1 : 0 }];
  });
  const isAsked = (name: string) => asked?.some(({ check }) => check === name) !== false;
  const { result, unmet } = evaluation;
  const isUnknown = result === 'unknown' && unmet.some(({ name }) => isAsked(name));
  return { failure: failureSignature(evaluation), isUnknown, goals };
}

/** Formats an event pattern, such as `removed on n3 of n4`. */
function formatGoal({ kind, node, member, key }: EventPattern): string {
  const on = node === undefined ? '' : ` on ${nodeName(node)}`;
  const of = member === undefined ? '' : ` of ${nodeName(member)}`;
  return `${kind}${on}${of}${key === undefined ? '' : ` of ${JSON.stringify(key)}`}`;
}

/** Accumulates results in seed order. */
export class ResultAccumulator {
  private runs = 0;
  private unknown = 0;
  private readonly failures = new Map<string, FailureGroup>();
  private readonly goals = new Map<string, number>();

  constructor(before: SearchResults = NO_RESULTS) {
    this.addAll(before);
  }

  add(seed: number, { failure, isUnknown, goals }: SeedResult): void {
    const failures = failure === undefined ? [] : [{ ...failure, runs: 1, seed }];
    this.addAll({ runs: 1, unknown: isUnknown ? 1 : 0, failures, goals });
  }

  /** Merges in the results of a range of seeds that follows all the seeds added so far. */
  addAll({ runs, unknown, failures, goals }: SearchResults): void {
    this.runs += runs;
    this.unknown += unknown;
    for (const failure of failures) {
      const key = JSON.stringify([failure.check, failure.reason]);
      const known = this.failures.get(key) ?? { ...failure, runs: 0 };
      this.failures.set(key, { ...known, runs: known.runs + failure.runs });
    }
    for (const { goal, runs } of goals) this.goals.set(goal, (this.goals.get(goal) ?? 0) + runs);
  }

  results(): SearchResults {
    const { runs, unknown } = this;
    const goals = [...this.goals].map(([goal, times]) => ({ goal, runs: times }));
    return { runs, unknown, failures: [...this.failures.values()], goals };
  }
}
