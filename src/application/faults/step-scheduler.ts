/** Decides when each fault step runs, and draws the values of its ranges. */

import type { EventSink, EventView } from '../../host/base/events';
import { kindsOfPattern, matchesPattern } from '../../scenario/model/event-pattern';
import type { FaultStep } from '../../scenario/model/fault-plan';
import { type FieldRange, isFraction, withNumbers } from '../../scenario/values/field-ranges';
import type { Kernel } from '../../simulation/kernel';
import type { Stream } from '../../simulation/random';

/**
 * Within a tick, the steps of the scenario (`plan`) precede those that arise during the run
 * (`faults`), such as the restart after a crash.
 */
export type FaultLane = 'plan' | 'faults';

/** One execution of a fault step. A repeating step has several. */
export interface Occurrence {
  /** The step's ID. For a repeating step, it includes the execution number, as in `cut #2`. */
  readonly id: string;
  readonly at: number;
  /** The step as written in the plan. */
  readonly step: FaultStep;
  /** The step with each range, such as `1ms..20ms`, replaced by a random value from that range. */
  readonly drawn: FaultStep;
}

export class StepScheduler {
  /** Each range has its own stream, so adding or removing a step does not change the others. */
  private readonly streams = new Map<string, Stream>();

  constructor(
    private readonly kernel: Kernel,
    /** Runs a step at once. */
    readonly apply: (occurrence: Occurrence) => void,
  ) {}

  queue(step: FaultStep, lane: FaultLane = 'faults'): void {
    if ('at' in step) {
      this.schedule({ id: step.id, at: step.at, step, drawn: this.drawn(step) }, lane);
    } else if ('every' in step) {
      for (let at = step.first, n = 1; at <= step.last; n++) {
        const drawn = this.drawn(step);
        this.schedule({ id: `${step.id} #${n}`, at, step, drawn }, lane);
        at += drawn.every;
      }
    } else this.kernel.subscribe(this.trigger(step));
  }

  /** Returns the event listener that fires a fault step whenever its `when` pattern matches. */
  private trigger(step: Extract<FaultStep, { readonly when: unknown }>): EventSink {
    const { id, when, times, first = 0, last = Infinity } = step;
    let seen = 0;
    const on = (event: EventView) => {
      if (event.time < first || event.time > last) return;
      if (seen === times || !matchesPattern(event, when)) return;
      seen++;
      const drawn = this.drawn(step);
      this.schedule({ id: `${id} #${seen}`, at: event.time + drawn.after, step, drawn }, 'faults');
    };
    return { kinds: kindsOfPattern(when), on };
  }

  /** Replaces each range in the step, such as `1ms..20ms`, with a random value from that range. */
  private drawn<S extends FaultStep>(step: S): S {
    const { id, ranges } = step;
    return ranges === undefined ? step : withNumbers(step, ranges, (range) => this.draw(id, range));
  }

  private draw(id: string, range: FieldRange): number {
    const { field, low, high } = range;
    const stream = this.streams.getOrInsertComputed(`range ${field.join('.')} ${id}`, (name) =>
      this.kernel.random.stream(name),
    );
    return isFraction(range) ? stream.between(low, high) : stream.integer(low, high);
  }

  private schedule(occurrence: Occurrence, lane: FaultLane): void {
    const { id, at, step } = occurrence;
    // Tell the network now which message to drop. Doing so at the step's tick would be too late,
    // because nodes send their messages before that tick's faults are applied.
    if ('lose' in step) this.kernel.net.lose(step.lose.from, step.lose.to, at, step.lose.order, id);
    this.kernel.at(at, lane, () => {
      this.apply(occurrence);
    });
  }
}
