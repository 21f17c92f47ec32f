/** The search of a test, which runs its seeds in the test's own thread. */

import { pathToFileURL } from 'node:url';
import { runAsWritten } from '../simulation/create-simulation';
import type { EventLevel } from '../../history/history';
import { drive } from '../../run/drive';
import { muted, type Task } from '../../run/task';
import type { Scenario } from '../../scenario/model/scenario';
import { type AssertionResult, evaluateAssertion } from '../../search/runs/assertion';
import { reimport } from '../../inputs/imported-plugins';
import { describeNeeded } from '../../outputs/reproducer-text';
import { REPEATED_SEEDS, requireRepeatable } from '../../search/runs/repeated-run';
import { type FinishedSeed, runSeeds } from '../../search/seeds/seed-loop';
import type { FaultMode } from '../../search/plan/options';
import {
  type FailedRun,
  reportSearch,
  type Reproducing,
  type SearchReport,
} from '../../search/report/search-report';
import { runSeed } from '../../search/seeds/seed-run';
import type { SeedRun } from '../../search/runs/single-run';
import type { CoverageFile } from './coverage-file';
import { type CallSite, errorAt, failureError, summaryLines } from './format-search';
import { replaySeed } from './replay-seed';
import type { TestReproducer } from './reproduce-in-test';
import { appendReplay, isReplay, replayable } from './seeds';
import type { RunningTest } from './test-command';
import type { watchAssertion } from './watch-assertion';

/** The validated arguments of a search. */
export interface TestPlan {
  /** The results refer to these by their indexes. */
  readonly seeds: readonly string[];
  /** The scenario of the first seed that the test lists, even in a replay of another. */
  readonly first: Scenario;
  readonly scenarioFor: (seed: string) => Scenario;
  readonly mode: FaultMode;
  readonly events: EventLevel | undefined;
  readonly watched: ReturnType<typeof watchAssertion> | undefined;
  readonly shrinks: boolean;
  readonly maxMs: number;
  readonly lcov: CoverageFile | undefined;
}

export class SearchInTest {
  /** Whether the search has failed, as opposed to being undecided or broken. */
  hasFailed = false;
  /** The seed that ran last. The search stops at a failure, so only this one can have failed. */
  private last: { readonly written: Scenario; readonly run: SeedRun } | undefined;
  private repeatPass: (() => AssertionResult) | undefined;

  constructor(
    readonly plan: TestPlan,
    private readonly site: CallSite,
    private readonly running: () => RunningTest,
  ) {}

  /** @throws Error with the report, if the search fails or is undecided */
  run(): void {
    const { plan, site, running } = this;
    const report = this.search();
    const [failure] = report.found.failures;
    if (failure !== undefined) {
      const seed = plan.seeds[failure.seed]!;
      const reproducer = report.reproducers.get(failure);
      const error = failureError({ ...this.last!, seed, mode: plan.mode }, reproducer, site);
      throw appendReplay(error, seed, running(), reproducer?.faults && describeNeeded(reproducer));
    }
    const { result } = report.summary;
    this.hasFailed = result === 'fail';
    const lines = summaryLines(report, plan, running());
    if (result !== 'pass') throw errorAt(site, lines);
    console.info(lines.join('\n'));
  }

  private search(): SearchReport<TestReproducer> {
    const { seeds, watched, shrinks, maxMs, lcov } = this.plan;
    // Unlike the other clocks, `uptime` keeps running under fake timers.
    const deadline = process.uptime() + maxMs / 1000;
    const resultOf = (index: number) => this.resultOf(index, deadline);
    const findings = drive(
      runSeeds({ firstSeed: 0, count: seeds.length, failsFast: true, resultOf }),
    );
    if (!this.hasFailed) lcov?.write();
    const shrinker = this.hasFailed && shrinks ? loadShrinker() : undefined;
    const reporting = reportSearch(findings, {
      extent: isReplay() ? 'part' : findings.found.runs < seeds.length ? 'outOfTime' : 'all',
      seedOf: (index) => seeds[index]!,
      emptyAssertion: watched?.whyVacuous(),
      reproducing: shrinker && this.reproducing(shrinker),
    });
    return drive(reporting, shrinker?.BAR);
  }

  /** The first seed runs even after the deadline. */
  private *resultOf(index: number, deadline: number): Task<FinishedSeed | undefined> {
    if (index > 0 && process.uptime() >= deadline) return undefined;
    const seed = this.plan.seeds[index]!;
    const task = this.runOne(seed, index < REPEATED_SEEDS);
    const { result, scenario } = yield* replayable(
      isReplay() ? task : muted(task),
      seed,
      this.running,
    );
    return { seed: index, result, failedRun: result.failure && (() => scenario) };
  }

  private *runOne(seed: string, isRepeated: boolean): Task<SeedRun> {
    const { scenarioFor, mode, events, watched, lcov } = this.plan;
    const written = scenarioFor(seed);
    const assert = (scenario: Scenario): AssertionResult => {
      const found = evaluateAssertion(watched!.assertion, runAsWritten(scenario, { seed, events }));
      if (found.failure === undefined) this.repeatPass = () => assert(scenario);
      return found;
    };
    const options = {
      assert: watched && assert,
      checksAll: true,
      measuresCode: lcov !== undefined,
    };
    let run = yield* (isReplay() ? replaySeed : runSeed)(
      { scenario: written, seed },
      mode,
      options,
    );
    const isRunning = (file: string) =>
      file === this.running().testPath ||
      [file, pathToFileURL(file).href].some((each) => this.site.stack.includes(each));
    if (isRepeated) run = yield* requireRepeatable(run, seed, (each) => reimport(each, isRunning));
    lcov?.add(run.result);
    this.last = { written, run };
    this.hasFailed = run.result.failure !== undefined;
    if (this.hasFailed) lcov?.write();
    return run;
  }

  private reproducing(shrinker: Shrinker): Reproducing<TestReproducer> {
    const { plan, site, running, repeatPass } = this;
    const { mode, events, watched } = plan;
    const { written, run } = this.last!;
    const { testPath } = running();
    const reproduce = (failed: FailedRun) => {
      const { scenario, seed } = failed;
      const original = run.asserted?.failure;
      if (original === undefined) return shrinker.reproduceFailure(failed, testPath);
      const runOf = (each: Scenario) => runAsWritten(each, { seed, events });
      const asserted = { ...watched!, written, scenario, seed, run: runOf, repeatPass };
      return shrinker.reproduceAssertion(asserted, original, testPath, site.stack);
    };
    return {
      count: 1,
      mode,
      // The user's function may build another scenario if it is called again.
      scenarioFor: () => written,
      reproduce: (failed) => replayable(reproduce(failed), failed.seed, running),
    };
  }
}

type Shrinker = typeof import('./reproduce-in-test');

// eslint-disable-next-line @typescript-eslint/no-require-imports -- a static import would load the YAML parser in every test file
const loadShrinker = () => require('./reproduce-in-test') as Shrinker;
