/** Adds the operations that a test requests to the plan of its run, and follows them to their end. */

import { InputError } from '../../common/input-error';
import { type ClientOperation, scriptedOperation, type Timed } from '../../history/operation';
import { nodeName } from '../../host/base/address';
import type { EventSink, ViewFor } from '../../host/base/events';
import type { OperationStep, ResolvedOperation } from '../../scenario/sections/workload';
import {
  type OperationQuorum,
  requireQuorumIntersection,
} from '../../scenario/validate/operations';
import { partsOf } from './node-parts';
import { NotYetError } from './not-yet-error';
import type { RunState } from './run-state';

/** Refers to an operation submitted from code. Its outcome appears in the run's `operations`. */
export interface OperationHandle {
  /** The `id` of the operation in the run. */
  readonly id: string;
  /** @internal What was requested. It is not enumerable, so a handle still equals `{ id }`. */
  readonly step?: OperationStep;
}

/**
 * An operation that a test has requested. Reading any field but `id` throws until the operation has
 * ended, which `Simulation.result` waits for. It equals `{ id }`.
 */
export interface SimulatedOperation extends OperationHandle, ClientOperation {}

export type OperationRequest = Omit<OperationStep, 'id' | 'at' | 'announce'>;

const RESULT_FIELDS = [
  ...['request', 'operation', 'key', 'value', 'replaced', 'coordinator'],
  ...['invokedAt', 'completedAt', 'outcome', 'reason'],
] as (keyof ClientOperation)[];

export class ScriptedOperations implements EventSink {
  readonly kinds = ['command', 'completed', 'crashed', 'stopped', 'clientCrashed'] as const;
  /** Every operation that the scenario lists or the test has requested, by ID. */
  private readonly steps = new Map<string, OperationStep>();
  private readonly requested: OperationStep[] = [];
  /** The operations that have started but not ended, by request number. */
  private readonly running = new Map<number, ResolvedOperation>();
  private readonly ended = new Map<string, ClientOperation>();
  /** The operations that override the read or write quorum. */
  private readonly ownQuorums: OperationQuorum[];
  private started = 0;

  constructor(private readonly run: RunState) {
    const { timeline } = run.application;
    for (const step of timeline.operations) this.steps.set(step.id, step);
    this.ownQuorums = timeline.operations.filter(({ quorum }) => quorum !== undefined);
    run.application.kernel.subscribe(this);
  }

  on(event: ViewFor<ScriptedOperations>): void {
    this.catchUp();
    if (event.kind === 'command') {
      // A production node drops an operation that arrives while it is starting.
      const { data, node } = event;
      const step = data.kind === 'operation' && data.client === 0 && this.running.get(data.request);
      if (step && partsOf(this.run.application, node) === undefined) this.end(step);
    } else if (event.kind === 'completed') {
      const step = event.data.client === 0 ? this.running.get(event.data.request) : undefined;
      if (step !== undefined) this.end(step, { ...event.data, time: event.time });
    } else
      for (const step of this.running.values()) if (step.coordinator === event.node) this.end(step);
  }

  submit(request: OperationRequest): SimulatedOperation {
    const { run } = this;
    const { operation, quorum } = request;
    run.requireRunning(operation);
    const id = run.takeId();
    if (quorum !== undefined) {
      const own = { id, operation, quorum };
      requireQuorumIntersection([...this.ownQuorums, own], run.scenario.cluster.store!);
      this.ownQuorums.push(own);
    }
    const step = { id, at: run.now, ...request };
    run.application.addOperation(step);
    this.steps.set(id, step);
    this.requested.push(step);
    const handle = Object.defineProperty({ id }, 'step', { value: step });
    for (const field of RESULT_FIELDS)
      Object.defineProperty(handle, field, { get: () => this.requireResult(step, field) });
    return handle as SimulatedOperation;
  }

  /** @throws InputError unless the operation belongs to this run */
  stepOf(given: OperationHandle | string): OperationStep {
    const handle = (typeof given === 'string' ? { id: given } : Object(given)) as OperationHandle;
    const step = this.steps.get(handle.id);
    if (step !== undefined && (handle.step ?? step) === step) return step;
    if (handle.step !== undefined)
      throw new InputError('result', 'this operation belongs to another simulation');
    const wanted = 'what a call such as node.put() returned, or an `id` from `workload.operations`';
    throw new InputError('result', `pass ${wanted}`);
  }

  /** Returns undefined until the operation has ended. */
  resultOf({ id }: OperationStep): ClientOperation | undefined {
    this.catchUp();
    const result = this.ended.get(id);
    return result && { ...result };
  }

  /** Returns the operations that the test has requested in a tick. */
  requestedAt(tick: number): OperationStep[] {
    return this.requested.slice(this.requested.findLastIndex(({ at }) => at < tick) + 1);
  }

  /** Returns the operations that have started but not ended. */
  inProgress(): Iterable<ResolvedOperation> {
    this.catchUp();
    return this.running.values();
  }

  private requireResult(step: OperationStep, field: keyof ClientOperation): unknown {
    const result = this.resultOf(step);
    if (result !== undefined) return result[field];
    const advice = 'wait for it with sim.result(operation)';
    throw new NotYetError(field, `${describeOperation(step)} has not ended; ${advice}`);
  }

  /** An operation starts without an event if its coordinator is down, paused or not ready. */
  private catchUp(): void {
    const { startedOperations } = this.run.application;
    for (; this.started < startedOperations.length; this.started++) {
      const step = startedOperations[this.started]!;
      if (step.coordinator === undefined) this.end(step);
      else this.running.set(step.request, step);
    }
  }

  private end(step: ResolvedOperation, completion?: Timed<'completed'>): void {
    this.running.delete(step.request);
    this.ended.set(step.id, scriptedOperation(step, completion));
  }
}

export function describeOperation({
  operation,
  key,
  coordinator,
}: Pick<ResolvedOperation, 'operation' | 'key'> & { coordinator?: number | undefined }): string {
  const via = coordinator === undefined ? '' : ` via ${nodeName(coordinator)}`;
  return `the ${operation} of ${JSON.stringify(key)}${via}`;
}
