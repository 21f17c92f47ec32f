/** Shrinks an untimed schedule in the explorer, where a candidate takes microseconds. */

import type { Stepper } from '../../application/schedule/stepper';
import type { Scenario } from '../../scenario/model/scenario';
import { nodeOfStep, type Schedule, type Step, stepsOf } from '../../scenario/sections/schedule';
import { type FailureIdentity, identityKey } from '../../run/failure-identity';
import { endingAt } from '../plan/times';
import { BareCluster } from './bare-cluster';
import { BareSetup } from './bare-setup';
import { withSteps } from './schedule-source';

/** For each phase, in calls of a handler. */
const WORK_MAX = 150_000;
const SEEDS_MAX = 300;

/** A step with an identity, so that a delivery keeps its message when other steps are removed. */
interface Item {
  readonly id: number;
  readonly step: Step;
  /** The ID of the step in which the message was sent. */
  readonly sender?: number | undefined;
}

export class BareShrinker {
  private readonly setup: BareSetup;
  private schedule: Schedule;
  private items: readonly Item[];
  private lastTick: number;
  private ids = 0;
  private work = 0;
  private hasFailed = false;

  constructor(
    private readonly original: Scenario,
    seed: string,
    private readonly failure: FailureIdentity,
    private readonly hasEffortLeft: () => boolean,
  ) {
    this.setup = new BareSetup(original, seed);
    this.schedule = { seed: 0, ...original.schedule! };
    this.items = stepsOf(this.schedule).map((step) => ({ id: this.ids++, step }));
    this.lastTick = original.durationTicks - 1;
  }

  /** The smallest scenario so far; undefined if the explorer has not reproduced the failure. */
  get smallest(): Scenario | undefined {
    const { original, schedule, items, lastTick } = this;
    if (!this.hasFailed) return undefined;
    return endingAt(
      withSteps(
        original,
        schedule,
        items.map(({ step }) => step),
      ),
      Math.max(lastTick, schedule.from) + 1,
    );
  }

  /** Yields after each candidate. */
  *shrink(): Generator<unknown, void> {
    // The first run may only discover that the store uses its membership protocol.
    if (!this.attempt(this.items) && !this.attempt(this.items)) return;
    yield* this.fewerSteps();
    if (this.schedule.pause !== true || this.schedule.wakeOnly === true) return;
    yield* this.withExplicitTimers();
    // More steps can go now, but only if pauses can still produce the failure with some seed.
    const legal = [this.schedule, this.items, this.lastTick] as const;
    yield* this.fewerSteps();
    const { wakeOnly: _wakeOnly, ...paused } = this.schedule;
    let isLegal = false;
    this.work = 0;
    for (let i = 0; i < SEEDS_MAX && !isLegal; i++)
      yield (isLegal = this.attempt(this.items, { ...paused, seed: paused.seed! + i }));
    if (isLegal) yield* this.withExplicitTimers();
    else [this.schedule, this.items, this.lastTick] = legal;
  }

  private *fewerSteps(): Generator<unknown, void> {
    for (let before = Infinity; this.items.length < before;) {
      const { until: _until, ...endless } = this.schedule;
      yield this.attempt(this.items, endless);
      const { from, pause } = this.schedule;
      const atBoot = { ...this.schedule, from: 0 };
      if (!this.attempt(this.items, atBoot) && pause === true)
        yield this.attempt(this.items, atBoot, (stepper) => normalStep(stepper, from));
      before = this.items.length;
      for (let size = before >> 1 || 1; size > 0; size >>= 1) {
        for (let i = this.items.length - size; i >= 0; i -= size)
          yield this.attempt(this.items.toSpliced(i, size));
      }
      yield* this.simplerSteps();
      if (this.items.length === before) yield* this.withoutPairs();
    }
  }

  /** Which timers are overdue depends on their lengths, so those that matter become steps. */
  private *withExplicitTimers(): Generator<unknown, void> {
    const { ids, schedule } = this;
    const explicit = { ...schedule, wakeOnly: true };
    this.work = 0;
    if (this.attempt(this.items, explicit) || !this.attempt(this.items, explicit, overdueStep))
      return;
    for (const { id } of this.items.filter((each) => each.id >= ids).reverse())
      yield this.attempt(this.items.filter((each) => each.id !== id));
    yield* this.simplerSteps();
  }

  /** Without its options, a delivery can take another message, so the steps before it may go. */
  private *simplerSteps(): Generator<unknown, void> {
    for (const option of ['duplicate', 'skip', 'once', 'unsynced'] as const) {
      for (let i = 0; i < this.items.length; i++) {
        const {
          id,
          step: { [option]: value, ...step },
        } = this.items[i]!;
        if (value) yield this.attempt(this.items.with(i, { id, step }));
      }
    }
  }

  /** Two steps, such as timeouts of rivals, can often go only together, or with all between them. */
  private *withoutPairs(): Generator<unknown, void> {
    for (let i = 0; i < this.items.length && this.work < WORK_MAX; i++) {
      for (let j = i + 1; j < this.items.length; j++)
        yield (
          this.attempt(this.items.toSpliced(i, j - i + 1)) ||
          this.attempt(this.items.toSpliced(j, 1).toSpliced(i, 1))
        );
    }
  }

  /**
   * Keeps the steps that ran, if they fail in the same way. Skips a delivery without a message.
   * @param insert returns a step to run before the next item, if any
   */
  private attempt(
    items: readonly Item[],
    schedule = this.schedule,
    insert?: (stepper: Stepper) => Step | undefined,
  ): boolean {
    if (this.work >= WORK_MAX || !this.hasEffortLeft()) return false;
    const cluster = new BareCluster(this.setup, schedule);
    const { stepper } = cluster;
    const ran: Item[] = [];
    let index = 0;
    const next = (): Step | undefined => {
      const inserted = insert?.(stepper);
      if (inserted === undefined && index === items.length) return undefined;
      const { id, step, sender }: Item = inserted
        ? { id: this.ids++, step: inserted }
        : items[index++]!;
      if (step.deliver === undefined) {
        ran.push({ id, step });
        return step;
      }
      const all = stepper.waiting.filter(
        (each) => each.node === step.to && each.from === step.from && each.kind === step.deliver,
      );
      const same = all.filter(({ origin }) => sender !== undefined && ran[origin]?.id === sender);
      const named = stepper.messageOf(step) ?? all[0];
      const message = same.length === 0 || same.includes(named!) ? named : same[0];
      if (message === undefined) return next();
      const exact = stepper.stepFor(message, step.duplicate);
      ran.push({ id, step: exact, sender: ran[message.origin]?.id });
      return exact;
    };
    stepper.source = { next };
    const failure = cluster.play(this.lastTick);
    this.work += 1 + cluster.handlers;
    if (failure === undefined || identityKey(failure) !== identityKey(this.failure)) return false;
    this.schedule = schedule;
    this.items = ran;
    this.lastTick = stepper.now;
    return (this.hasFailed = true);
  }
}

/** Returns what would happen next without a schedule, until a tick. */
function normalStep(stepper: Stepper, endTick: number): Step | undefined {
  const { now, waiting, nodes } = stepper;
  if (now >= endTick) return undefined;
  if (waiting.length > 0) return stepper.stepFor(waiting[0]!);
  const [timer] = nodes.flatMap(({ timers }) => timers).sort((a, b) => a.readyAt - b.readyAt);
  return timer && timer.readyAt < endTick
    ? { wake: timer.node, once: true }
    : { waitTicks: endTick - now };
}

/** Fires a timer that was due when its node ran in the previous step. */
function overdueStep({ steps, nodes, now }: Stepper): Step | undefined {
  const last = steps.at(-1) ?? {};
  const [timer] = 'stall' in last ? [] : nodes[nodeOfStep(last)]!.timers;
  return timer && timer.readyAt < now ? { wake: timer.node, once: true } : undefined;
}
