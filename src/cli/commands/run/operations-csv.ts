/** Formats a run's operations as CSV while it runs, so that a long run needs little memory. */

import { type ClientOperation, OperationEvents } from '../../../history/operation';
import type { RunRecord } from '../../../history/run';
import { formatCsv } from '../../terminal/csv';
import type { Cell } from '../../terminal/table';
import { padsValues } from '../../../scenario/model/machines';
import type { Scenario } from '../../../scenario/model/scenario';
import { abbreviatePadding } from '../../../scenario/values/value-padding';

const FIELDS = [
  'id',
  'client',
  'operation',
  'key',
  'value',
  'coordinator',
  'outcome',
  'reason',
] as const;

export class OperationsCsv {
  readonly sink = new OperationEvents();

  constructor(
    private readonly scenario: Scenario,
    private readonly write: (text: string) => void,
  ) {
    const unit = scenario.tickMicros === undefined ? 'ticks' : 's';
    write(formatCsv([[...FIELDS, `start (${unit})`, `latency (${unit})`]]));
  }

  /** Writes the clients' finished operations or, given the finished run, all that are left. */
  flush(run?: RunRecord): void {
    const { sink } = this;
    const operations = run ? [...sink.take(), ...sink.scripted(run)] : sink.takeFinished();
    this.write(formatCsv(operations.map((operation) => this.rowOf(operation))));
  }

  private rowOf(operation: ClientOperation): Cell[] {
    const { invokedAt, completedAt } = operation;
    const time = (ticks: number) => (ticks * (this.scenario.tickMicros ?? 1e6)) / 1e6;
    const latency = completedAt === undefined ? '' : time(completedAt - invokedAt);
    const value = operation.value ?? '';
    const shown = {
      ...operation,
      value: padsValues(this.scenario) ? abbreviatePadding(value) : value,
    };
    return [...FIELDS.map((field) => shown[field] ?? ''), time(invokedAt), latency];
  }
}
