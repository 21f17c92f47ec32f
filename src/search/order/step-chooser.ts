/** Chooses each step of a schedule at random, from what can happen next. */

import type { HeldMessage } from '../../experiment/schedule/held-events';
import type { ScheduleRunner, StepSource } from '../../experiment/schedule/schedule-runner';
import type { Address } from '../../node/base/address';
import type { ScheduleStep } from '../../scenario/parts/schedule';
import type { Kernel } from '../../simulation/kernel';
import type { Stream } from '../../simulation/random';
import { logUniform, oneOf } from '../generate/random-choice';
import { OperationChooser } from './operation-chooser';
import type { OrderLimits } from './order-limits';

/** Chances in 1,000. Each run draws its own from these ranges, because each bug needs its own mix. */
const RATES = {
  postpone: [30, 600],
  recall: [5, 200],
  duplicate: [1, 200],
  isolate: [1, 100],
  wake: [30, 400],
  timeout: [30, 500],
  operation: [20, 200],
  restart: [1, 50],
  crash: [1, 4],
  start: [5, 100],
  stall: [1, 100],
  sync: [10, 300],
} as const;

export class StepChooser {
  private readonly rates = new Map<string, number>();
  private readonly operations: OperationChooser | undefined;
  /** Whether each message seen so far is postponed, until it is recalled or forever. */
  private readonly postponed = new Map<HeldMessage, boolean>();
  /** The node whose messages are all postponed, if any. */
  private isolated: Address | undefined;

  constructor(
    private readonly kernel: Kernel,
    private readonly runner: ScheduleRunner,
    private readonly limits: OrderLimits,
    private readonly draw: Stream,
  ) {
    for (const [name, [low, high]] of Object.entries(RATES))
      this.rates.set(name, logUniform(draw, low, high));
    this.operations =
      limits.clients && new OperationChooser(kernel, draw, limits.clients, limits.servesCreate);
  }

  /** Runs at most one step, and lets time pass. */
  *move(): StepSource {
    const { kernel, runner, limits, draw } = this;
    const up = kernel.upNodes();
    const step = up.length === 0 ? undefined : this.choose(up);
    if (step !== undefined) {
      runner.run(step);
      yield kernel.now + 1;
      return;
    }
    const scale = limits.maxDelayTicks ?? limits.timeoutTicks;
    const ticks = draw.integer(1, Math.ceil(this.chance('timeout') ? scale : scale / 8));
    yield Math.min(kernel.now + ticks, limits.lastTick);
    const due = kernel.upNodes().filter((node) => runner.held.hasDueTimers(node));
    if (due.length > 0) runner.run({ at: kernel.now, wake: oneOf(draw, due) });
    yield kernel.now + 1;
  }

  /** Returns undefined to wait for a timer. */
  private choose(up: readonly Address[]): ScheduleStep | undefined {
    const { draw } = this;
    if (this.chance('isolate')) this.isolated = oneOf(draw, [undefined, ...up]);
    return (
      this.fault(oneOf(draw, up)) ??
      (this.chance('operation') ? this.operations?.next(up) : undefined) ??
      (this.chance('wake') ? undefined : this.delivery(up))
    );
  }

  private fault(node: Address): ScheduleStep | undefined {
    const { restarts, powerFailures, stalls, expendable, readyTick } = this.limits;
    const at = this.kernel.now;
    if ((restarts || powerFailures) && this.chance('restart')) {
      const losesPower = powerFailures && (!restarts || this.draw.below(4) > 0);
      const unsynced = oneOf(this.draw, ['lost', 'lost', 'torn'] as const);
      return { at, restart: node, ...(losesPower && { unsynced }) };
    }
    if (at > readyTick && expendable.includes(node) && this.chance('crash'))
      return { at, crash: node };
    const start = this.limits.newcomers.find((each) => !this.kernel.isUp(each));
    if (start !== undefined && this.chance('start')) return { at, start };
    if (this.runner.held.isStalled(node))
      return this.chance('sync') ? { at, sync: node } : undefined;
    return stalls && this.chance('stall') ? { at, stall: node } : undefined;
  }

  private delivery(up: readonly Address[]): ScheduleStep | undefined {
    const { runner, draw, postponed } = this;
    const isRecall = this.chance('recall');
    const choices = runner.held.messages.filter(
      (message) => (!this.isPostponed(message) || isRecall) && up.includes(message.to),
    );
    if (choices.length === 0) return undefined;
    const message = oneOf(draw, choices);
    const step = runner.stepFor(message);
    if (!this.limits.duplicates || !this.chance('duplicate')) return step;
    postponed.set(message, draw.below(2) === 0);
    return { ...step, duplicate: true };
  }

  private isPostponed(message: HeldMessage): boolean {
    const { postponed, isolated } = this;
    const known = postponed.get(message);
    if (known !== undefined) return known;
    const drawn = message.from === isolated || message.to === isolated || this.chance('postpone');
    postponed.set(message, drawn);
    return drawn;
  }

  private chance(name: keyof typeof RATES): boolean {
    return this.draw.below(1000) < this.rates.get(name)!;
  }
}
