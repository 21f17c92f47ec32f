/** What all strategies for choosing steps share: the steps that are possible within the limits. */

import type { Pending, Stepper, StepSource } from '../../application/schedule/stepper';
import type { Address } from '../../host/base/address';
import { nodeOfStep, type Step } from '../../scenario/sections/schedule';
import { isWithoutValue } from '../../scenario/sections/workload';
import type { Stream } from '../../simulation/random';
import type { OrderLimits } from './order-limits';

/** In Jest's sandbox, every use of a global is slow. */
const { clz32, min, ceil } = Math;
/** A run ends if this many choices in a row are impossible. */
const ATTEMPTS_MAX = 50;
/** The mark of a message that should probably wait for a long time. Negative marks await `classify`. */
const LEFT_OVER = -2;
/** The messages of this many steps before a strategy's first are not left over. */
const RECENT_STEPS = 3;

/** The share of runs that use each feature. A bug is often found sooner without the others. */
const SHARE = {
  restarts: 0.6,
  twoKeys: 0.15,
  stalls: { withRestarts: 0.4, alone: 0.1 },
  duplicates: 0.4,
  crashes: { withRestarts: 0.05, alone: 0.5 },
  waits: 0.25,
};

/** The probabilities that are the same in every run. */
const CHANCE = {
  endWhenOver: 0.5,
  endStall: 0.7,
  startNewcomer: 0.2,
  wakeOnce: 0.1,
  oldestOnFifoLink: 0.8,
  leaveCopyOver: 0.75,
  forgetUnsynced: 0.6,
  leaveAllOverAtRestart: 0.5,
  keepPower: 0.25,
  tear: 0.5,
  awaitBusyClient: 0.9,
  actionBesideClients: 0.5,
};

export abstract class Strategy implements StepSource {
  /** Many bugs need several steps on one node. This one gets more timers, operations and faults. */
  private focus: Address = 0;
  /** Each run draws its own rates, because each bug needs its own mix. */
  private readonly rates;
  private readonly keys: number;
  private readonly firstStep: number;
  /** The second half of a choice that takes two steps. */
  private planned: Step | undefined;

  constructor(
    protected readonly stepper: Stepper,
    protected readonly limits: OrderLimits,
    private readonly draw: Stream,
    private stepsLeft: number,
  ) {
    const { clients, actions, restarts, powerFailures, stalls, duplicates } = limits;
    const operationsPerWake = clients || actions.length > 0 ? this.rate(0.2, 13) : 0;
    const hasRestarts = (restarts || powerFailures) && this.chance(SHARE.restarts);
    const stallShare = SHARE.stalls[hasRestarts ? 'withRestarts' : 'alone'];
    const crashShare = SHARE.crashes[restarts ? 'withRestarts' : 'alone'];
    this.keys = min(clients?.keys.count ?? 1, this.chance(SHARE.twoKeys) ? 2 : 1);
    this.rates = {
      operation: operationsPerWake / (1 + operationsPerWake),
      read: 0.1 + this.below(70) / 100,
      restart: hasRestarts ? this.rate(0.02, 0.64) : 0,
      forget: hasRestarts ? this.rate(0.008, 0.128) : 0,
      stall: stalls && this.chance(stallShare) ? this.rate(0.02, 0.32) : 0,
      duplicate: duplicates && this.chance(SHARE.duplicates) ? this.rate(0.125, 1) : 0,
      crash: this.chance(crashShare) ? this.rate(0.01, 0.16) : 0,
      wait: this.chance(SHARE.waits) ? this.rate(0.02, 0.32) : 0,
      focus: this.below(90) / 100,
      refocus: this.rate(0.03, 0.48),
    };
    this.firstStep = stepper.steps.length;
  }

  next(): Step | undefined {
    const { stepper, limits, planned } = this;
    if (this.stepsLeft-- <= 0 || stepper.now >= limits.lastTick) return undefined;
    // Only a restart or a new node can revive a protocol that has finished.
    if (this.isOver() && (stepper.steps.length === 0 || this.chance(CHANCE.endWhenOver)))
      return undefined;
    if (stepper.up.length === 0) return { waitTicks: 1 };
    this.planned = undefined;
    let step = planned ?? this.afterLastStep();
    for (let i = 0; step === undefined && i < ATTEMPTS_MAX; i++) step = this.choose();
    return step;
  }

  /** Returns undefined to be asked again. */
  protected abstract choose(): Step | undefined;

  /** Returns the mark of a message, which is not negative. Each strategy gives it its own meaning. */
  protected abstract classify(message: Pending): number;

  protected markOf(message: Pending): number {
    return message.mark >= 0 ? message.mark : (message.mark = this.classify(message));
  }

  /** Returns a step other than a delivery, if the chosen one is possible. */
  protected stimulus(): Step | undefined {
    const { stepper, limits, rates } = this;
    const { up, now } = stepper;
    if (!up.includes(this.focus) || this.chance(rates.refocus)) this.focus = this.oneOf(up);
    const node = this.chance(rates.focus) ? this.focus : this.oneOf(up);
    const { timers, stalled } = stepper.nodes[node]!;
    if (this.chance(rates.restart)) return this.restart(node);
    if (stalled !== undefined && this.chance(CHANCE.endStall)) return { sync: node };
    if (this.chance(rates.crash) && now > limits.readyTick && limits.expendable.includes(node))
      return { crash: node };
    const start = limits.newcomers.find((each) => !up.includes(each));
    if (start !== undefined && this.chance(CHANCE.startNewcomer)) return { start };
    if (this.chance(rates.wait)) return this.wait();
    if (this.chance(rates.operation)) return this.action(node) ?? this.operation(node);
    if (timers.length === 0 || timers[0]!.readyAt >= limits.lastTick)
      return stepper.isQueueEmpty ? undefined : { waitTicks: 1 };
    return this.withStall(node, { wake: node, once: this.chance(CHANCE.wakeOnce) });
  }

  protected deliver(chosen: Pending): Step | undefined {
    const { stepper } = this;
    const { from, node } = chosen;
    if (!stepper.up.includes(node)) return undefined;
    // On a FIFO link, choosing a later message loses the earlier ones, or delivers them all at once.
    const message =
      stepper.settings.fifo && this.chance(CHANCE.oldestOnFifoLink)
        ? stepper.waiting.find((each) => each.from === from && each.node === node)!
        : chosen;
    const keepsCopy = from !== node && !message.isSegment && this.chance(this.rates.duplicate);
    if (keepsCopy && this.chance(CHANCE.leaveCopyOver)) message.mark = LEFT_OVER;
    return this.withStall(node, stepper.stepFor(message, keepsCopy));
  }

  /** Whether a message is a copy, precedes a restart, or was passed over by an earlier strategy. */
  protected isLeftOver({ mark, origin }: Pending): boolean {
    return mark === LEFT_OVER || origin < this.firstStep - RECENT_STEPS;
  }

  protected chance(probability: number): boolean {
    return probability > 0 && this.draw.next() < probability * 0x1_0000_0000;
  }

  protected below(bound: number): number {
    return this.draw.below(bound);
  }

  protected oneOf<T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)]!;
  }

  /** Returns a number in a range. Each doubling that fits in it is equally likely. */
  protected rate(low: number, high: number): number {
    // This is the binary logarithm, rounded down, with a margin for the error of the division.
    const doublings = 31 - clz32(high / low + 0.01);
    return low * (1 << this.below(doublings)) * this.draw.between(1, 2);
  }

  private isOver(): boolean {
    const { waiting, nodes, isQueueEmpty } = this.stepper;
    const { clients, actions } = this.limits;
    if (waiting.length > 0 || !isQueueEmpty || clients || actions.length > 0) return false;
    return nodes.every(({ timers, stalled }) => timers.length === 0 && stalled === undefined);
  }

  /** A node that has just acted may forget what it promised, above all if it has not synced that. */
  private afterLastStep(): Step | undefined {
    const { steps, nodes, up } = this.stepper;
    if (this.rates.forget === 0 || steps.length === 0) return undefined;
    const node = nodeOfStep(steps[steps.length - 1]!);
    const forgets = this.chance(
      nodes[node]!.stalled?.length ? CHANCE.forgetUnsynced : this.rates.forget,
    );
    return forgets && up.includes(node) ? this.restart(node) : undefined;
  }

  /** A stall matters only if the node is about to write. */
  private withStall(node: Address, step: Step): Step {
    if (!this.chance(this.rates.stall) || this.stepper.nodes[node]!.stalled) return step;
    this.planned = step;
    return { stall: node };
  }

  private restart(node: Address): Step {
    const { restarts, powerFailures } = this.limits;
    // The new boot should get going before it meets the messages of the old one.
    this.focus = node;
    if (this.chance(CHANCE.leaveAllOverAtRestart))
      for (const message of this.stepper.waiting) message.mark = LEFT_OVER;
    if (!powerFailures || (restarts && this.chance(CHANCE.keepPower))) return { restart: node };
    return {
      restart: node,
      unsynced: this.limits.tears && this.chance(CHANCE.tear) ? 'torn' : 'lost',
    };
  }

  private wait(): Step {
    const { timeoutTicks, lastTick } = this.limits;
    const timeouts = this.rate(1 / 64, 1);
    return { waitTicks: min(ceil(timeouts * timeoutTicks) || 1, lastTick - this.stepper.now) };
  }

  /** The step has a unique value, which stays the same when shrinking removes other steps. */
  private action(to: Address): Step | undefined {
    const { actions, clients } = this.limits;
    if (actions.length === 0 || (clients && !this.chance(CHANCE.actionBesideClients)))
      return undefined;
    const value = `${this.stepper.steps.length + 1}`;
    return this.withStall(to, { act: this.oneOf(actions), to, value });
  }

  /** Returns an operation that the scenario's clients could have sent. */
  private operation(node: Address): Step | undefined {
    const { operations, now, clientReadyAt, up } = this.stepper;
    const { clients, operations: names, servesCreate } = this.limits;
    const isBusy = operations.length > 0 && now < clientReadyAt;
    if (now > clients!.lastTick || (isBusy && this.chance(CHANCE.awaitBusyClient)))
      return undefined;
    const key = this.below(this.keys) === 0 ? 'k1' : 'k2';
    // A scenario with one client may rely on having one coordinator.
    const to = clients!.count === 1 ? min(...up) : node;
    const expected = operations.findLast(
      (each) => each.key === key && !isWithoutValue(each.operation),
    )?.value;
    let operation = this.oneOf(names);
    if ((operation === 'read') !== this.chance(this.rates.read)) operation = this.oneOf(names);
    if (expected === undefined)
      operation = names.includes('put') ? 'put' : servesCreate ? 'create' : operation;
    if (operation === 'increment') return { operation, key, to, value: '1' };
    if (isWithoutValue(operation)) return { operation, key, to };
    // Values are unique, and leave room for increments.
    const step = { operation, key, to, value: `${operations.length + 1}00` };
    return this.withStall(
      to,
      operation === 'compareAndSet' ? { ...step, expected: expected ?? '' } : step,
    );
  }
}
