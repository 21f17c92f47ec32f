/** The first half of a search: collects the results of its seeds, in order, and decides when to stop. */

import { NONDETERMINISM } from '../../run/failure-identity';
import { pause, showProgress, type Task } from '../../run/task';
import type { Scenario } from '../../scenario/model/scenario';
import type { FailureGroup, SearchResults, SeedResult } from '../results/outcomes';
import { NO_RESULTS, ResultAccumulator } from '../results/results';

export interface SeedPlan {
  /** The number by which the results refer to the first seed. */
  readonly firstSeed: number;
  readonly count: number;
  /** The results of the earlier seeds, if the search is resumed. */
  readonly before?: SearchResults;
  /** Whether to stop at the first failure. */
  readonly failsFast: boolean;
  /**
   * Returns the result of `seed`, or undefined once a signal or the time limit has ended the search.
   * Workers may then still return the results of later seeds.
   */
  readonly resultOf: (seed: number) => Task<FinishedSeed | undefined>;
  /** Called after each seed that does not end the search. */
  readonly onProgress?: (progress: SearchProgress) => void;
}

export interface SearchProgress {
  /** Returns the results so far, which have no gaps. */
  readonly results: () => SearchResults;
  /** The failure of the latest seed, if no earlier seed failed in the same way. */
  readonly newFailure: FailureGroup | undefined;
}

export interface FinishedSeed {
  readonly seed: number;
  readonly result: SeedResult;
  /** Returns the scenario of the failed run. Without it, the seed runs again before it is shrunk. */
  readonly failedRun?: (() => Scenario) | undefined;
}

export interface Findings {
  readonly found: SearchResults;
  /** The results before the first unfinished seed, if `found` has a later one too. */
  readonly resumable?: SearchResults;
  /** The kind of result that stopped the search, if one did. */
  readonly stoppedBy?: 'hang' | 'failure' | typeof NONDETERMINISM;
  /** The first failed run whose scenario is known. */
  readonly firstFailed?: { readonly seed: number; readonly scenario: Scenario } | undefined;
}

export function* runSeeds(plan: SeedPlan): Task<Findings> {
  const { firstSeed, count, before = NO_RESULTS, failsFast } = plan;
  const results = new ResultAccumulator(before);
  let firstFailed: Findings['firstFailed'];
  const bar = yield* showProgress(count, 'runs');
  try {
    for (let done = 0; done < count;) {
      const finished = yield* plan.resultOf(firstSeed + done);
      if (finished === undefined) break;
      const { seed, result, failedRun } = finished;
      const { failure } = result;
      if (seed > firstSeed + done) {
        if (failure === undefined) continue;
        // A seed that never ends must not hide this failure, although a saved search has no gaps.
        const resumable = structuredClone(results.results());
        results.add(seed, result);
        return { found: results.results(), resumable, firstFailed };
      }
      results.add(seed, result);
      firstFailed ??= failedRun && { seed, scenario: failedRun() };
      // Every further seed that hangs would take the full time limit.
      if (failure?.crash?.isHang === true)
        return { found: results.results(), stoppedBy: 'hang', firstFailed };
      // No further result could be replayed.
      if (failure?.check === NONDETERMINISM)
        return { found: results.results(), stoppedBy: NONDETERMINISM, firstFailed };
      if (failure !== undefined && failsFast)
        return { found: results.results(), stoppedBy: 'failure', firstFailed };
      if (++done < count) {
        const group = failure && results.groupOf(failure);
        const newFailure = group?.runs === 1 ? group : undefined;
        plan.onProgress?.({ results: () => results.results(), newFailure });
      }
      yield* pause(bar, done);
    }
  } finally {
    bar.stop();
  }
  return { found: results.results(), firstFailed };
}
