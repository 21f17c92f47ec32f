/**
 * The second half of a search: judges its results and reproduces its failures. The report is data,
 * which the CLI and tests each format in their own way.
 */

import type { EmptyAssertion, Extent } from '../../run/result-rules';
import { muted, type StopSignal, type Task } from '../../run/task';
import type { Scenario } from '../../scenario/model/scenario';
import type { SeededScenario } from '../../scenario/model/seeding';
import { type FailureIdentity, NONDETERMINISM } from '../../run/failure-identity';
import type { FailureGroup, SearchResults } from '../results/outcomes';
import type { Findings } from '../seeds/seed-loop';
import type { FaultMode } from '../plan/options';
import { runSeed, type SeedOptions } from '../seeds/seed-run';
import { type SearchSummary, summarizeSearch } from './summary';

export interface SearchReport<Reproducer> {
  readonly found: SearchResults;
  readonly summary: SearchSummary;
  /** The reproducer of each group in `found.failures` that has one. */
  readonly reproducers: ReadonlyMap<FailureGroup, Reproducer>;
}

export interface ReportOptions<Reproducer> {
  readonly extent: Extent;
  /** Returns the seed that a number in the results stands for. */
  readonly seedOf: (number: number) => string;
  readonly emptyAssertion?: EmptyAssertion | undefined;
  /** Undefined if the search does not shrink its failures. */
  readonly reproducing: Reproducing<Reproducer> | undefined;
}

export interface Reproducing<Reproducer> extends Pick<SeedOptions, 'isHang'> {
  /** The number of failures to reproduce, from the first. */
  readonly count: number;
  readonly mode: FaultMode;
  /** Returns the scenario of a seed as the user wrote it. */
  readonly scenarioFor: (seed: string) => Scenario;
  /** Shrinks a run and saves the result. The caller supplies it, so that the shrinker loads on demand. */
  readonly reproduce: (failed: FailedRun, index: number) => Task<Reproducer | undefined>;
  /** Receives the report so far before each failure is reproduced, which can take long. */
  readonly onStart?: ((report: SearchReport<Reproducer>, index: number) => void) | undefined;
  /** Once it aborts, no further failure is reproduced. */
  readonly signal?: StopSignal;
}

/** The first run of a group of failures, with its generated faults. */
export interface FailedRun extends SeededScenario {
  readonly written: Scenario;
  readonly failure: FailureIdentity;
  /** The search to give advice on. Set only for its first failure, because the advice covers all. */
  readonly search?: Pick<Reproducing<unknown>, 'scenarioFor' | 'mode' | 'isHang'> | undefined;
}

export function* reportSearch<Reproducer>(
  { found, firstFailed }: Findings,
  { extent, seedOf, emptyAssertion, reproducing }: ReportOptions<Reproducer>,
): Task<SearchReport<Reproducer>> {
  const summary = summarizeSearch(found, extent, seedOf, emptyAssertion);
  const reproducers = new Map<FailureGroup, Reproducer>();
  const report = { found, summary, reproducers };
  if (reproducing === undefined) return report;
  for (const [index, failure] of found.failures.slice(0, reproducing.count).entries()) {
    if (reproducing.signal?.aborted === true) break;
    if (failure.check === NONDETERMINISM || failure.crash?.isHang === true) continue;
    reproducing.onStart?.(report, index);
    const seed = seedOf(failure.seed);
    const written = reproducing.scenarioFor(seed);
    const scenario =
      firstFailed?.seed === failure.seed
        ? firstFailed.scenario
        : yield* regenerate({ scenario: written, seed }, failure, reproducing);
    const search = reproducers.size === 0 ? reproducing : undefined;
    const reproducer = yield* muted(
      reproducing.reproduce({ scenario, seed, written, failure, search }, index),
    );
    if (reproducer !== undefined) reproducers.set(failure, reproducer);
  }
  return report;
}

/** Runs a seed again, because its generated faults are complete only when the run has ended. */
function* regenerate(
  written: SeededScenario,
  { isAsWritten }: FailureGroup,
  { mode, isHang }: Pick<Reproducing<unknown>, 'mode' | 'isHang'>,
): Task<Scenario> {
  if (mode === 'none' || isAsWritten === true) return written.scenario;
  return (yield* muted(runSeed(written, mode, { isHang }))).scenario;
}
