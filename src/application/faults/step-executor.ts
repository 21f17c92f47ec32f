/** The base of the classes that execute fault steps. */

import type { Faults } from '../../scenario/generated/validators';
import type { SingleAction, StepName, StepWindow, Trigger } from '../../scenario/model/fault-plan';
import type { Kernel } from '../../simulation/kernel';
import type { AssumptionGuard } from './assumption-guard';
import type { IdleSteps } from './idle-steps';
import type { InjectorContext } from './injector-context';
import type { StepScheduler } from './step-scheduler';
import type { TargetSelector } from './target-selector';

export type SingleStep = SingleAction & Trigger & StepName & StepWindow;
export type StepOf<Kind extends keyof Faults> = Extract<SingleStep, Record<Kind, unknown>>;

/** The parts of the injector that all executors share. */
export type StepTools = Readonly<StepExecutor>;

/**
 * A subclass has a method for each of its kinds of step, with the name of that kind. The method
 * returns the step's action with each target replaced by a list of nodes, or undefined to skip it.
 */
export abstract class StepExecutor {
  readonly kernel: Kernel;
  readonly cluster: InjectorContext;
  readonly scheduler: StepScheduler;
  readonly targets: TargetSelector;
  readonly guard: AssumptionGuard;
  readonly idle: IdleSteps;

  constructor(tools: StepTools) {
    this.kernel = tools.kernel;
    this.cluster = tools.cluster;
    this.scheduler = tools.scheduler;
    this.targets = tools.targets;
    this.guard = tools.guard;
    this.idle = tools.idle;
  }
}
