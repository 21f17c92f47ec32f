/**
 * Attaches the checks or the rubric, and the measures, to a run. The library, `run` and `compare`
 * all get their results here. It imports no checks, which keeps them out of the course bundle.
 */

import { KeyValueCollector } from '../analysis/measures/key-value-measures';
import { MeasureCollector, type Measures } from '../analysis/measures/measures';
import { OperationCounter, type OperationCounts } from '../analysis/measures/operation-counts';
import type { Application } from '../application/application';
import type { IdleStep } from '../application/faults/idle-steps';
import { type Untested, untestedOf } from '../application/untested';
import type { RunRecord } from '../history/run';
import type { EventSink } from '../host/base/events';
import type { Scenario } from '../scenario/model/scenario';
import type { RunEvaluation } from './run-evaluation';
import type { RunEvaluator } from './run-evaluator';
import type { Simulated } from './sources/simulated';
import { type Source, wholeRun } from './sources/source';
import type { Task } from './task';

export type Evaluator = Pick<RunEvaluator, 'sinks' | 'finish'>;

export interface AssessedRun {
  readonly run: RunRecord;
  readonly operations: OperationCounts;
  readonly measures: Measures;
  readonly idleSteps: readonly IdleStep[];
  /** Another seed may test it, so `evaluation` ignores it. */
  readonly untested: readonly Untested[];
  readonly evaluation: RunEvaluation;
}

export class Assessment {
  /** The event listeners to attach to the run. */
  readonly sinks: readonly EventSink[];
  private readonly operations = new OperationCounter();
  private readonly measures: MeasureCollector;
  private readonly keyValue: KeyValueCollector | undefined;

  /** @param measuresKeys whether to collect `Measures.keyValue`, which is the most expensive */
  constructor(
    scenario: Scenario,
    private readonly evaluator: Evaluator,
    measuresKeys: boolean,
  ) {
    this.measures = new MeasureCollector(scenario);
    this.keyValue = measuresKeys ? KeyValueCollector.of(scenario) : undefined;
    const collectors = [this.operations, ...this.measures.sinks, ...(this.keyValue?.sinks ?? [])];
    this.sinks = [...evaluator.sinks, ...collectors];
  }

  /** Plays a simulation to its end, with any further sinks. */
  *play(source: Source<Simulated>, sinks: readonly EventSink[] = []): Task<AssessedRun> {
    const { application } = yield* source(wholeRun([...this.sinks, ...sinks]));
    return this.finish(application);
  }

  /** Returns the results of a simulation that has reached its end. */
  finish(application: Application): AssessedRun {
    const run = application.run();
    const sent = application.sentByKind();
    const measures = this.measures.finish(sent, run.counts.ticks, application.unfinishedServices());
    const keyValue = this.keyValue?.finish(run, sent, application.sentByNode());
    return {
      run,
      operations: this.operations.finish(run),
      measures: keyValue === undefined ? measures : { ...measures, keyValue },
      idleSteps: application.idleSteps(),
      untested: untestedOf(application),
      evaluation: this.evaluator.finish(run),
    };
  }
}
