/** A schedule: an explicit order of a plug-in's messages, timers, syncs, operations and restarts. */

import type { Address } from '../../host/base/address';
import type { OperationName } from '../../hash-table/messages/store-messages';
import type { OperationStep } from './workload';

/** A period in which a plug-in's messages wait until a step delivers them. Times are in ticks. */
export interface Schedule {
  /** The first tick of the period. */
  readonly from: number;
  /** Its last tick. Default: the end of the run. */
  readonly until?: number;
  /** How long a message waits before it arrives without a step. Default: it never does. */
  readonly maxDelayTicks?: number;
  /** Whether a node's timers wait until the node handles something else, or a step wakes it. */
  readonly pause?: boolean;
  /** Whether, with `pause`, even an overdue timer of a running node waits for a step. */
  readonly wakeOnly?: boolean;
  /** Seeds the random numbers of the plug-ins in an untimed schedule. Default: 0. */
  readonly seed?: number;
  /** The tick for which the operations of an untimed schedule wait. */
  readonly clientsFrom?: number;
  /** How long an operation of an untimed schedule waits for the previous one to end. Default: 0. */
  readonly clientTimeoutTicks?: number;
  readonly steps: readonly ScheduleStep[];
}

/** One action with its options, as it is saved. The scenario reference describes them. */
export interface ScheduleStep {
  /** Undefined in an untimed schedule. */
  readonly at?: number;
  readonly deliver?: string;
  readonly from?: Address;
  readonly to?: Address;
  readonly sentBy?: number;
  readonly skip?: number;
  readonly duplicate?: boolean;
  readonly wake?: Address;
  readonly once?: boolean;
  readonly waitTicks?: number;
  readonly stall?: Address;
  readonly sync?: Address;
  readonly operation?: OperationName;
  readonly act?: string;
  readonly key?: string;
  readonly value?: string;
  readonly expected?: string;
  readonly restart?: Address;
  readonly unsynced?: 'lost' | 'torn';
  readonly crash?: Address;
  readonly start?: Address;
}

/** The other keys are absent, so a test for `undefined` narrows a `Step` to one action. */
type StepWith<
  Needs extends keyof ScheduleStep,
  Allows extends keyof ScheduleStep = never,
> = Required<Pick<ScheduleStep, Needs>> &
  Pick<ScheduleStep, Allows | 'at'> &
  Partial<Record<Exclude<keyof ScheduleStep, Needs | Allows | 'at'>, never>>;

export type Delivery = StepWith<'deliver' | 'from' | 'to', 'sentBy' | 'skip' | 'duplicate'>;
export type Invocation = StepWith<'operation' | 'key' | 'to', 'value' | 'expected'>;

/** A valid step. */
export type Step =
  | Delivery
  | Invocation
  | StepWith<'act' | 'to', 'value'>
  | StepWith<'wake', 'once'>
  | StepWith<'waitTicks'>
  | StepWith<'stall'>
  | StepWith<'sync'>
  | StepWith<'restart', 'unsynced'>
  | StepWith<'crash', 'unsynced'>
  | StepWith<'start'>;

export type TimedStep = Step & { readonly at: number };

/** @param schedule must have been validated */
export function stepsOf(schedule: Schedule): readonly Step[] {
  return schedule.steps as readonly Step[];
}

/** Whether each step follows the previous one, instead of having a time. */
export function isUntimed({ seed, steps: [first] }: Schedule): boolean {
  return first === undefined ? seed !== undefined : first.at === undefined;
}

const ID_PREFIX = 'schedule step ';

export function stepId(index: number): string {
  return `${ID_PREFIX}${index + 1}`;
}

/** Whether an executed fault or operation came from a step of the schedule. */
export function isScheduled({ id }: { readonly id: string }): boolean {
  return id.startsWith(ID_PREFIX);
}

/** Returns the node on which a step acts; 0 for `wait`. */
export function nodeOfStep(step: ScheduleStep): Address {
  return (
    step.to ?? step.wake ?? step.stall ?? step.sync ?? step.restart ?? step.crash ?? step.start ?? 0
  );
}

export function toOperation(step: Invocation, id: string): OperationStep {
  const { at = 0, operation, key, value = '', expected, to } = step;
  const condition = expected !== undefined && { expected };
  return { id, at, operation, key, value, coordinator: to, ...condition };
}
