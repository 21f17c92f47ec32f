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
  recall: [40, 300],
  latest: [200, 900],
  focus: [400, 1000],
  duplicate: [10, 600],
  refocus: [2, 200],
  isolate: [1, 100],
  wake: [10, 200],
  timeout: [100, 800],
  operation: [20, 200],
  restart: [1, 30],
  forget: [2, 250],
  crash: [1, 4],
  start: [5, 100],
  stall: [8, 120],
  endStall: [100, 400],
} as const;
const SURVIVORS = 2;

export class StepChooser {
  private readonly rates = new Map<string, number>();
  private readonly operations: OperationChooser | undefined;
  /** Whether each message seen so far is postponed, until it is recalled or forever. */
  private readonly postponed = new Map<HeldMessage, boolean>();
  /** The node whose messages are all postponed, if any. */
  private isolated: Address | undefined;
  /** Many bugs need several steps on one node. This one gets more timeouts, operations and faults. */
  private focus: Address | undefined;
  /** The latest messages that were on their way to the node that restarted last. */
  private survivors: readonly HeldMessage[] = [];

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
    if (due.length > 0) runner.run({ at: kernel.now, wake: this.pick(due) });
    yield kernel.now + 1;
  }

  /** Returns undefined to wait for a timer. */
  private choose(up: readonly Address[]): ScheduleStep | undefined {
    const { draw, runner, operations } = this;
    const last = runner.steps.at(-1);
    // A stall matters only if the node has something to write.
    const stalled = last?.stall;
    if (stalled !== undefined && operations && draw.below(3) > 0)
      return operations.next(stalled, up[0]!);
    const { restarts, powerFailures } = this.limits;
    // A node that has just replied may forget what it promised.
    if (last?.to !== undefined && (restarts || powerFailures) && this.chance('forget'))
      return this.restart(last.to);
    if (this.chance('isolate')) this.isolated = oneOf(draw, [undefined, ...up]);
    if (this.focus === undefined || this.chance('refocus')) this.focus = oneOf(draw, up);
    return (
      this.fault(this.pick(up)) ??
      (this.chance('operation') ? operations?.next(this.pick(up), up[0]!) : undefined) ??
      (this.chance('recall') ? this.recall(up) : undefined) ??
      (this.chance('wake') ? undefined : this.delivery(up, (each) => !this.isPostponed(each))) ??
      // A store without periodic work would otherwise spend the whole run waiting.
      (up.some((node) => runner.held.hasDueTimers(node)) || draw.below(2) === 0
        ? undefined
        : operations?.next(oneOf(draw, up), up[0]!))
    );
  }

  private fault(node: Address): ScheduleStep | undefined {
    const { restarts, powerFailures, stalls, expendable, newcomers, readyTick } = this.limits;
    const at = this.kernel.now;
    const isStalled = this.runner.held.isStalled(node);
    if ((restarts || powerFailures) && this.chance(isStalled ? 'endStall' : 'restart'))
      return this.restart(node);
    if (at > readyTick && expendable.includes(node) && this.chance('crash'))
      return { at, crash: node };
    const start = newcomers.find((each) => !this.kernel.isUp(each));
    if (start !== undefined && this.chance('start')) return { at, start };
    if (isStalled) return this.chance('endStall') ? { at, sync: node } : undefined;
    return stalls && this.chance('stall') ? { at, stall: node } : undefined;
  }

  private restart(node: Address): ScheduleStep {
    const { draw, limits, runner, kernel } = this;
    const own = runner.held.messages.filter(({ from, to }) => from === node || to === node);
    if (runner.held.isStalled(node) || draw.below(4) === 0)
      for (const message of own) this.postponed.set(message, true);
    this.survivors = own.filter(({ to }) => to === node).slice(-SURVIVORS);
    const losesPower = limits.powerFailures && (!limits.restarts || draw.below(4) > 0);
    const unsynced = oneOf(draw, ['lost', 'lost', 'torn'] as const);
    return { at: kernel.now, restart: node, ...(losesPower && { unsynced }) };
  }

  private recall(up: readonly Address[]): ScheduleStep | undefined {
    if (this.draw.below(2) === 0) return this.delivery(up, (each) => this.isPostponed(each));
    // The copy lets the message meet the new boot in several states.
    return this.delivery(up, (each) => this.survivors.includes(each), true);
  }

  private delivery(
    up: readonly Address[],
    isWanted: (message: HeldMessage) => boolean,
    keepsCopy = this.chance('duplicate'),
  ): ScheduleStep | undefined {
    const { runner, draw } = this;
    const all = runner.held.messages.filter((each) => isWanted(each) && up.includes(each.to));
    if (all.length === 0) return undefined;
    // Every kind is equally likely, or heartbeats would crowd out the others.
    const kind = oneOf(draw, [...new Set(all.map((each) => each.kind))]);
    const choices = all.filter((each) => each.kind === kind);
    const message = this.chance('latest') ? choices.at(-1)! : oneOf(draw, choices);
    const step = runner.stepFor(message);
    if (!this.limits.duplicates || !keepsCopy) return step;
    this.postponed.set(message, draw.below(4) > 0);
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

  private pick(nodes: readonly Address[]): Address {
    return (
      nodes.find((node) => node === this.focus && this.chance('focus')) ?? oneOf(this.draw, nodes)
    );
  }

  private chance(name: keyof typeof RATES): boolean {
    return this.draw.below(1000) < this.rates.get(name)!;
  }
}
