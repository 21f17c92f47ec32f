/** Executes one run of a comparison and collects its metrics and check results. */

import type { Latency } from '../analysis/measures/operation-counts';
import { type MetricUnit, RUN_METRICS } from '../analysis/measures/run-metrics';
import type { Measures } from '../analysis/measures/measures';
import type { PerNodeSecond } from '../analysis/measures/message-load';
import type { Scenario } from '../scenario/model/scenario';
import type { IdleStep } from '../application/faults/idle-steps';
import type { Untested } from '../application/untested';
import { Assessment } from '../run/assessment';
import { type RunEvaluation, RunEvaluator } from '../run/run-evaluator';
import { simulated } from '../run/sources/simulated';
import { runsOnlyPlugin } from '../scenario/model/under-test';
import type { Task } from '../run/task';
import { keyNoiseOf } from './key-noise';

/** The metrics and check results of one run, as plain data that can be sent between threads. */
export interface ComparedRun {
  /** The value of each metric in `RUN_METRICS`, in the same order. */
  readonly figures: readonly (number | undefined)[];
  readonly custom?: Measures['custom'];
  readonly notes?: Measures['notes'];
  /** The fraction by which chance alone can raise the largest key share. */
  readonly keyNoise: number;
  /** Traffic sent per node per second, keyed by message type. */
  readonly load: Readonly<Record<string, PerNodeSecond>>;
  /** Latency of successful operations; undefined if none succeeded. */
  readonly latencyTicks: Latency | undefined;
  /** Fraction of operations that got a response, from 0 to 1; undefined if none completed. */
  readonly availability: number | undefined;
  /** Whether the run met its expectations; undefined if the scenario has none. */
  readonly result: RunEvaluation['result'] | undefined;
  /** Names of the checks whose result was not the expected one. */
  readonly unmet: readonly string[];
  readonly idleSteps: readonly IdleStep[];
  readonly untested: readonly Untested[];
}

const FALSE_ALARM_UNITS: readonly MetricUnit[] = ['times', 'per pair per hour'];

export function* measureRun(scenario: Scenario, seed: string): Task<ComparedRun> {
  const assessment = new Assessment(scenario, new RunEvaluator(scenario), true);
  const assessed = yield* assessment.play(simulated({ scenario, seed }));
  const { measures, idleSteps, untested } = assessed;
  const { expected = [], result, unmet } = assessed.evaluation;
  const { ok, availability } = assessed.operations;
  const hasDetector = !runsOnlyPlugin(scenario.cluster);
  return {
    figures: RUN_METRICS.map(({ of, unit }) =>
      FALSE_ALARM_UNITS.includes(unit) && !hasDetector ? undefined : of(measures),
    ),
    custom: measures.custom,
    notes: measures.notes,
    keyNoise: keyNoiseOf(measures),
    load: Object.fromEntries(
      measures.load.kinds.map(({ kind, perNodeSecond }) => [kind, perNodeSecond]),
    ),
    latencyTicks: ok.latencyTicks,
    availability: availability.ended === 0 ? undefined : availability.answered / availability.ended,
    result: expected.length + unmet.length === 0 ? undefined : result,
    unmet: [...new Set(unmet.map(({ name }) => name))],
    idleSteps,
    untested,
  };
}
