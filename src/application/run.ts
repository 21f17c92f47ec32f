/** A finished simulation run, as returned by `Simulation.finish` and `runScenario`. */

import type { RunRecord } from '../history/run';
import type { ExpectationResult, Verdict } from '../history/verdict';
import type { IdleStep } from './faults/idle-steps';
import type { Untested } from './untested';
import { finalReplicas } from '../analysis/state/current-replicas';
import type { NodeName } from '../host/base/address';
import type { Grade } from '../course/grade/grade';
import type { Measures } from '../analysis/measures/measures';
import { DBG_LOG_HEAD, DbgLog, dbgLogLine, isStatistic } from '../course/dbg-log';
import { type AppCall, callsOf } from '../history/app-call';
import type { EventList } from '../history/event-list';
import { type ClientOperation, operationsOf } from '../history/operation';

/** The state that test matchers can inspect, in a finished run or a simulation in progress. */
export interface Observation {
  /** The recorded events. */
  readonly events: EventList;
  /** Client operations, in invocation order. */
  readonly operations: readonly ClientOperation[];
  /** Fault steps that have had no effect so far, with the reasons. */
  readonly idleSteps: readonly IdleStep[];
  /** The first tick that has not been run. */
  readonly now: number;
  /** Returns the run so far as plain data, without its events. */
  record(): RunRecord;
}

/** A finished run. The same scenario, seed and steps produce an equal run on every machine. */
export class Run implements Observation {
  /** Client operations, in invocation order. */
  readonly operations: readonly ClientOperation[];
  /** With `faults: true`, lines that say which settings were changed and which faults were added. */
  readonly generated: readonly string[] = [];

  /** @internal */
  constructor(
    private readonly plain: RunRecord,
    /** The recorded events. */
    readonly events: EventList,
    /**
     * Verdicts of the default checks, which are evaluated whether or not the scenario lists them.
     */
    readonly verdicts: readonly Verdict[],
    /** Results of the scenario's expectations. */
    readonly expected: readonly ExpectationResult[],
    /** The course grade; undefined for other scenarios. */
    readonly grade: Grade | undefined,
    /** Failure detection times, false alarms and message load. */
    readonly measures: Measures,
    /**
     * Fault steps that had no effect, with the reasons. The run did not test these faults. A
     * `rollingRestart` that began but did not finish is listed with `isUnfinished: true`.
     */
    readonly idleSteps: readonly IdleStep[],
    /** @internal */
    readonly untested: readonly Untested[],
  ) {
    this.operations = operationsOf(plain, events);
  }

  /** The calls that the programs of `apps` made, in order. */
  get calls(): readonly AppCall[] {
    return callsOf(this.events);
  }

  /** The scenario that was run. */
  get scenario(): RunRecord['scenario'] {
    return this.plain.scenario;
  }

  /** The random seed. */
  get seed(): string {
    return this.plain.seed;
  }

  /** Every fault and operation that was executed, with its actual tick and nodes. */
  get plan(): RunRecord['plan'] {
    return this.plain.plan;
  }

  /** Event and message counts. */
  get counts(): RunRecord['counts'] {
    return this.plain.counts;
  }

  /**
   * A digest of all events, as 16 hexadecimal digits.
   */
  get fingerprint(): string {
    return this.plain.fingerprint;
  }

  /**
   * Up to 128 hashes of the events so far, taken during the run to locate where two runs diverge.
   */
  get checkPoints(): RunRecord['checkPoints'] {
    return this.plain.checkPoints;
  }

  /** The length of the run, in ticks. */
  get now(): number {
    return this.scenario.durationTicks;
  }

  record(): RunRecord {
    return this.plain;
  }

  /** Returns the nodes that should store a key at the end of the run. See `Simulation.replicasOf`. */
  replicasOf(key: string): NodeName[] {
    return finalReplicas(key, this.scenario, this.events);
  }

  /** Formats the recorded events as dbg.log, the log file that the course's grader reads. */
  dbgLog(): string {
    let text = DBG_LOG_HEAD;
    const log = new DbgLog(this.scenario, (entry) => {
      if (!isStatistic(entry)) text += dbgLogLine(entry);
    });
    this.events.replayInto(log);
    return text;
  }

  /** Returns the run as JSON data, without its events. */
  toJSON(): RunRecord & { readonly verdicts: readonly Verdict[] } {
    return { ...this.plain, verdicts: this.verdicts };
  }
}
