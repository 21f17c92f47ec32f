/** Shrinks an untimed schedule in the explorer, where a candidate takes microseconds. */

import type { Scenario } from '../../scenario/model/scenario';
import type { Schedule, ScheduleStep } from '../../scenario/parts/schedule';
import { type FailureIdentity, identityKey } from '../failure-identity';
import { endingAt } from '../shrink/times';
import { BareCluster } from './bare-cluster';
import { BareSetup } from './bare-setup';
import { withSteps } from './schedule-source';

/** In calls of a handler. */
const WORK_MAX = 300_000;

/** A step with an identity, so that a delivery keeps its message when other steps are removed. */
interface Item {
  readonly id: number;
  readonly step: ScheduleStep;
  /** The ID of the step in which the message was sent. */
  readonly sender?: number | undefined;
}

export class BareShrinker {
  private readonly setup: BareSetup;
  private schedule: Schedule;
  private items: readonly Item[];
  private lastTick: number;
  private work = 0;
  private hasFailed = false;

  constructor(
    private readonly original: Scenario,
    seed: string,
    private readonly failure: FailureIdentity,
  ) {
    this.setup = new BareSetup(original, seed);
    this.schedule = { seed: 0, ...original.schedule! };
    this.items = this.schedule.steps.map((step, id) => ({ id, step }));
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
      lastTick + 1,
    );
  }

  /** Yields after each candidate. */
  *shrink(): Generator<unknown, void> {
    // The first run may only discover that the store uses its membership protocol.
    if (!this.attempt(this.items) && !this.attempt(this.items)) return;
    for (let before = Infinity; this.items.length < before;) {
      before = this.items.length;
      const { until: _until, ...endless } = this.schedule;
      yield this.attempt(this.items, endless);
      yield this.attempt(this.items, { ...this.schedule, from: 0 });
      for (let size = before >> 1 || 1; size > 0; size >>= 1) {
        for (let i = this.items.length - size; i >= 0; i -= size)
          yield this.attempt(this.items.toSpliced(i, size));
      }
      yield* this.simplerSteps();
      if (this.items.length === before) yield* this.withoutPairs();
    }
  }

  /** Without its options, a delivery can take another message, so the steps before it may go. */
  private *simplerSteps(): Generator<unknown, void> {
    for (const option of ['duplicate', 'skip', 'once'] as const) {
      for (let i = 0; i < this.items.length; i++) {
        const {
          id,
          step: { [option]: value, ...step },
        } = this.items[i]!;
        if (value) yield this.attempt(this.items.with(i, { id, step }));
      }
    }
  }

  /** Two steps, such as timeouts of rivals, can often go only together. */
  private *withoutPairs(): Generator<unknown, void> {
    for (let i = 0; i < this.items.length && this.work < WORK_MAX; i++) {
      for (let j = i + 1; j < this.items.length; j++)
        yield this.attempt(this.items.toSpliced(j, 1).toSpliced(i, 1));
    }
  }

  /** Keeps the steps that ran, if they fail in the same way. Skips a delivery without a message. */
  private attempt(items: readonly Item[], schedule = this.schedule): boolean {
    if (this.work >= WORK_MAX) return false;
    const cluster = new BareCluster(this.setup, schedule);
    const { stepper } = cluster;
    const ran: Item[] = [];
    let index = 0;
    const next = (): ScheduleStep | undefined => {
      if (index === items.length) return undefined;
      const { id, step, sender } = items[index++]!;
      const { deliver, from, to, duplicate } = step;
      const all = stepper.waiting.filter(
        (each) => each.node === to && each.from === from && each.kind === deliver,
      );
      const same = all.filter(({ origin }) => sender !== undefined && ran[origin]?.id === sender);
      const named = stepper.messageOf(step) ?? all[0];
      const message = same.length === 0 || same.includes(named!) ? named : same[0];
      if (deliver !== undefined && message === undefined) return next();
      const exact = message ? stepper.stepFor(message, duplicate) : step;
      ran.push({ id, step: exact, sender: message && ran[message.origin]?.id });
      return exact;
    };
    stepper.source = { next };
    const failure = cluster.play(this.lastTick);
    this.work += 1 + cluster.handlers;
    if (failure === undefined || identityKey(failure) !== identityKey(this.failure)) return false;
    [this.schedule, this.items, this.lastTick] = [schedule, ran, stepper.now];
    return (this.hasFailed = true);
  }
}
