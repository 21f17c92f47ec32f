/** The merged history of a real cluster, as `loadRecording` returns it. */

import { finalReplicas } from '../analysis/state/current-replicas';
import type { NodeName } from '../host/base/address';
import { type EventList, eventListOf } from '../history/event-list';
import type { EventLevel } from '../history/history';
import { historyFor } from '../history/complete-history';
import { type ClientOperation, operationsOf } from '../history/operation';
import type { RunRecord } from '../history/run';
import type { ClusterHistory } from '../recording/merge/cluster-history';
import { cutWindow, type HistoryWindow } from './history-window';
import type { Scenario } from '../scenario/model/scenario';
import type { Observation } from '../application/run';
import { drive } from './drive';
import { recorded } from './sources/recorded';
import { analyze, wholeRun } from './sources/source';

/** The history of a real cluster. The matchers accept it like a simulated run. */
export class RecordedRun implements Observation {
  /** The recorded events, in causal order. */
  readonly events: EventList;
  /**
   * Client operations, in invocation order. Writes that reads have seen but that were not recorded
   * are listed at tick 0.
   */
  readonly operations: readonly ClientOperation[];
  /** Always empty, because a real cluster has no fault steps. */
  readonly idleSteps = [];
  /** The nodes' settings. This scenario cannot be simulated. */
  readonly scenario: Scenario;
  /** Always empty, because a real cluster has no seed. */
  readonly seed = '';
  /** The length of the run, in ticks. */
  readonly now: number;
  /** A sentence for each recording that is missing or incomplete. */
  readonly gaps: readonly string[];
  private readonly plain: RunRecord;

  /** @internal */
  constructor(
    /** @internal */
    readonly history: ClusterHistory,
    level: EventLevel | undefined,
    /** The first difference in each recording that the current code does not reproduce. */
    readonly differences: readonly string[],
  ) {
    const packed = historyFor(level, history.scenario);
    this.events = eventListOf(packed);
    this.plain = drive(recorded(history)(wholeRun([packed]))).run;
    this.scenario = this.plain.scenario;
    this.now = this.scenario.durationTicks;
    this.gaps = history.gaps;
    this.operations = operationsOf(this.plain, this.events);
  }

  record(): RunRecord {
    return this.plain;
  }

  /** Returns the nodes that should store a key in the newest recorded ring, primary first. */
  replicasOf(key: string): NodeName[] {
    return finalReplicas(key, this.scenario, this.events);
  }

  /** @internal Returns as much of the run as the viewer can show. */
  window(): HistoryWindow {
    return drive(analyze(recorded(this.history), cutWindow(0, Infinity)));
  }
}
