/** Runs a schedule whose steps have times. */

import {
  nodeOfStep,
  type Schedule,
  type Delivery,
  stepId,
  type TimedStep,
} from '../../scenario/sections/schedule';
import type { IdleReason, IdleStep } from '../faults/idle-steps';
import { HeldEvents, type HeldMessage } from './held-events';
import { inject, reportImpliedFaults, type ScheduleTarget } from './schedule-target';

export class TimedRunner {
  /** The steps that did not apply. The fault injector reports its own. */
  readonly idle: IdleStep[] = [];
  private readonly held: HeldEvents;

  constructor(
    private readonly target: ScheduleTarget,
    private readonly schedule: Schedule,
  ) {
    this.held = new HeldEvents(target.kernel, target.scenario, schedule);
    reportImpliedFaults(target, schedule);
    this.queue(0);
  }

  /** Each step is queued by the previous one, so that it follows all effects of that step. */
  private queue(index: number): void {
    const { target, schedule, held } = this;
    const step = schedule.steps[index] as TimedStep | undefined;
    if (step !== undefined) {
      target.kernel.at(step.at, 'application', () => {
        const why = this.apply(step, stepId(index));
        if (why !== undefined) this.idle.push({ id: stepId(index), why });
        this.queue(index + 1);
      });
    } else if (schedule.until !== undefined)
      target.kernel.at(schedule.until, 'application', held.end.bind(held));
  }

  private apply(step: TimedStep, id: string): IdleReason | undefined {
    const { target, held } = this;
    const node = nodeOfStep(step);
    if ((step.start ?? step.restart ?? step.crash) !== undefined) inject(target, step, id);
    else if (!target.kernel.isUp(node)) return 'no node to act on';
    else if ((step.operation ?? step.act) !== undefined) inject(target, step, id);
    else if (step.stall !== undefined) held.stall(node);
    else if (step.sync !== undefined) {
      if (!held.isStalled(node)) return 'the disk was not stalled';
      held.sync(node);
    } else if (step.wake !== undefined) {
      if (!held.hasDueTimers(node)) return 'no timer was due';
      held.wake(node);
    } else if (step.deliver !== undefined) {
      const message = this.matches(step)[step.skip ?? 0];
      if (message === undefined) return 'no such message';
      held.deliver(message, step.duplicate);
    }
    return undefined;
  }

  /** Latest first. */
  private matches({ deliver, from, to, sentBy = Infinity }: Delivery): HeldMessage[] {
    return this.held.messages
      .filter((each) => each.to === to && each.from === from)
      .filter(({ kind, sentAt }) => kind === deliver && sentAt <= sentBy)
      .reverse();
  }
}
