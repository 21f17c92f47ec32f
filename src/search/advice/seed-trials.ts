/** Runs seeds of the user's scenario with changed settings, as a search would, within a budget. */

import { InputError } from '../../common/input-error';
import { pause, type ProgressBar, type StopSignal, type Task } from '../../run/task';
import type { Scenario } from '../../scenario/model/scenario';
import { UnsupportedError } from '../../simulation/execution-context';
import { injectedKinds } from '../results/coverage-report';
import type { SeedResult } from '../results/outcomes';
import type { FaultMode } from '../plan/options';
import { runSeed, type SeedOptions } from '../seeds/seed-run';
import { editorOf } from '../shrink/default-settings';
import { Effort } from '../shrink/effort';
import type { Settings } from './remedies';

/** The number of seeds that even a slow scenario gets, and that even the fastest stays within. */
const RUNS = { min: 30, max: 500 };
/** Between those limits, slow runs count for more. This takes about ten seconds of CPU time. */
const EFFORT_MAX = 4_000_000;
/** A scenario whose first seed takes more than this part of the effort gets no second. */
const FIRST_SHARE_MAX = 0.25;

/** A failure, and the scenario and the faults that the user searched. */
export interface FailedSearch extends Pick<SeedOptions, 'isHang'> {
  /** Returns the scenario of a seed as the user wrote it. */
  readonly scenarioFor: (seed: string) => Scenario;
  readonly mode: FaultMode;
  readonly seed: string;
  readonly check: string;
  readonly signal?: StopSignal | undefined;
}

/** A seed is `inconclusive` if it did not put the check to the test. */
export type Outcome = 'passed' | 'inconclusive' | { readonly failed: string };

export class SeedTrials {
  private readonly outcomes = new Map<string, Outcome>();
  private readonly effort: Effort;
  private readonly edit: ReturnType<typeof editorOf>;

  constructor(
    private readonly search: FailedSearch,
    private readonly bar: ProgressBar,
  ) {
    const scenario = search.scenarioFor(search.seed);
    this.effort = new Effort(scenario, EFFORT_MAX);
    this.edit = editorOf(scenario);
  }

  /** The part of the budget that has been spent. It is the same on every machine. */
  get spent(): number {
    const { size } = this.outcomes;
    const { share } = this.effort;
    if (this.search.signal?.aborted === true || (size === 1 && share > FIRST_SHARE_MAX)) return 1;
    return Math.max(size / RUNS.max, Math.min(size / RUNS.min, share));
  }

  *outcomeOf(seed: string, settings: Settings): Task<Outcome> {
    const key = JSON.stringify([seed, settings]);
    if (this.outcomes.has(key)) return this.outcomes.get(key)!;
    if (this.spent >= 1) return 'inconclusive';
    const outcome = yield* this.run(seed, settings);
    this.outcomes.set(key, outcome);
    yield* pause(this.bar, Math.min(100, Math.floor(100 * this.spent)));
    return outcome;
  }

  private *run(seed: string, settings: Settings): Task<Outcome> {
    const { scenarioFor, mode, isHang } = this.search;
    try {
      const written = scenarioFor(seed);
      const scenario = Object.keys(settings).length === 0 ? written : this.edit(written, settings);
      const options = { checksAll: true, isHang };
      const { result, events = 0 } = yield* runSeed({ scenario, seed }, mode, options);
      this.effort.addRun(scenario, events);
      if (result.failure !== undefined) return { failed: result.failure.check };
      return this.isEvidence(result) ? 'passed' : 'inconclusive';
    } catch (error) {
      // Settings can contradict each other, or the rest of the scenario.
      if (error instanceof InputError || error instanceof UnsupportedError) return { failed: '' };
      throw error;
    }
  }

  private isEvidence({ undecided, decided = [], coverage }: SeedResult): boolean {
    const isDecided = decided.some(({ kind, runs }) => kind === this.search.check && runs > 0);
    const lacksFaults = coverage !== undefined && injectedKinds(coverage)?.length === 0;
    return undecided === undefined && isDecided && !lacksFaults;
  }
}
