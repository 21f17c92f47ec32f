/**
 * Runs one seed of a search with generated faults. The generated scenario is long enough for
 * worst-case convergence, but most clusters converge much sooner. The run therefore polls its
 * checks once the clients have stopped, and ends as soon as the result is known.
 */

import { settleTicksOf } from '../analysis/checks/settle-time';
import type { Application } from '../experiment/application';
import { type RunEvaluation, RunEvaluator } from '../experiment/run-evaluator';
import type { EventSink, EventView } from '../node/base/events';
import type { Scenario } from '../scenario/model/scenario';
import type { OperationStep } from '../scenario/parts/workload';
import { isConvergenceCheck } from './convergence-checks';
import { type Coverage, EventCoverage } from './coverage';
import {
  generate,
  type GeneratedScenario,
  type GenerateOptions,
} from './generate/generate-scenario';
import { endingAt } from './shrink/times';

/**
 * Number of re-replication retry intervals to wait, in addition to the tombstone grace period, for
 * tombstones to be purged.
 */
const RETRIES = 10;
/** Maximum number of keys that are read at the end of a run. */
const FINAL_READS_MAX = 1000;

export type SearchEvaluation = Pick<RunEvaluation, 'unmet' | 'expected'>;

export class GeneratedRun {
  /**
   * The scenario that reproduces this run. As the run proceeds, it gains the final reads and is
   * shortened to the tick at which the run ended.
   */
  scenario: Scenario;
  /** The event listeners to attach to the simulation. */
  readonly sinks: readonly EventSink[];
  private readonly kinds: GeneratedScenario['kinds'];
  private readonly evaluator: RunEvaluator;
  private readonly events: EventCoverage;
  private readonly keys = new Set<string>();

  /** @param written the scenario without generated faults */
  constructor(
    private readonly written: Scenario,
    seed: string,
    options?: GenerateOptions,
  ) {
    ({ scenario: this.scenario, kinds: this.kinds } = generate(written, seed, options));
    this.evaluator = new RunEvaluator(this.scenario);
    this.events = new EventCoverage(written);
    const on = ({ data }: EventView) => {
      if (this.keys.size < FINAL_READS_MAX) this.keys.add((data as { readonly key: string }).key);
    };
    this.sinks = [...this.evaluator.sinks, this.events, { kinds: ['invoked'], on }];
  }

  /**
   * Directs the run and returns its evaluation. After each yielded tick, the caller must process all
   * events before that tick.
   */
  *direct(application: Application): Generator<number, SearchEvaluation, void> {
    const { durationTicks, cluster } = this.scenario;
    const purgeTicks =
      (cluster.store?.graceTicks ?? 0) + RETRIES * (cluster.store?.offerRetryTicks ?? Infinity);
    const pollTicks = Math.ceil(Math.min(purgeTicks, settleTicksOf(this.scenario) / 4));
    const readTicks = 2 * (cluster.store?.operationTimeoutTicks ?? 0) + 1;
    let wasSettled = false;
    let hasRead = false;
    let tick = this.written.durationTicks + pollTicks;
    while (tick < durationTicks) {
      yield tick;
      const run = application.run();
      const isSettled = this.evaluator.isSettled(run, tick);
      if (!isSettled && hasViolation(this.evaluator.finish(run, tick))) break;
      const isQuiescent: boolean = isSettled && wasSettled;
      wasSettled = isSettled;
      if (!isQuiescent) tick += pollTicks;
      else if (hasRead || !this.addFinalReads(application, tick)) break;
      else [hasRead, tick] = [true, tick + readTicks];
    }
    const end = Math.min(tick, durationTicks);
    yield end;
    return this.finish(this.evaluator.finish(application.run(), end), end);
  }

  coverage(application: Application): Coverage {
    const idle = new Set(application.idleSteps().map(({ id }) => id));
    const faults = [...this.kinds].map(([kind, ids]) => {
      return { kind, runs: Number(ids.some((id) => !idle.has(id))) };
    });
    return { faults, events: this.events.counts() };
  }

  /**
   * Reads every key that the run used. The reads wait until the cluster is quiescent, because read
   * repair could otherwise hide replicas that never converge. Returns false if there are no keys.
   */
  private addFinalReads(application: Application, at: number): boolean {
    const { workload } = this.scenario;
    if ('course' in workload || this.keys.size === 0) return false;
    const reads = [...this.keys].map((key, i): OperationStep => {
      return {
        id: `final read ${workload.operations.length + i + 1}`,
        at,
        operation: 'read',
        key,
        value: '',
      };
    });
    for (const read of reads) application.addOperation(read);
    const operations = [...workload.operations, ...reads];
    this.scenario = { ...this.scenario, workload: { ...workload, operations } };
    return true;
  }

  /**
   * Drops the undecided checks that the search itself added, because they may have nothing to
   * examine. An undecided convergence check stays if it has found a problem, which means that the
   * cluster was still changing at the end of the run.
   */
  private finish({ unmet, expected = [] }: RunEvaluation, end: number): SearchEvaluation {
    const dropped = unmet
      .filter(({ name, isUndecided, isExplainable }) => {
        const isListed = this.written.expect.some(({ check }) => check === name);
        return isUndecided && !isListed && !(isExplainable && isConvergenceCheck(name));
      })
      .map(({ name }) => name);
    const expect = this.scenario.expect.filter(({ check }) => !dropped.includes(check));
    this.scenario = endingAt({ ...this.scenario, expect }, end);
    return {
      unmet: unmet.filter(({ name }) => !dropped.includes(name)),
      expected: expected.filter(({ verdict }) => !dropped.includes(verdict.check)),
    };
  }
}

/** Whether a check has failed that no amount of recovery can make pass. */
function hasViolation({ unmet }: RunEvaluation): boolean {
  return unmet.some(({ name, isUndecided }) => !isUndecided && !isConvergenceCheck(name));
}
