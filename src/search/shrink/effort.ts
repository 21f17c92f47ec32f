/** Measures the work of shrinking, in simulated events. Unlike a time limit, it is reproducible. */

import { workMeter } from '../../runtime/work-meter';
import { makesSystemCalls } from '../../scenario/model/under-test';
import type { Scenario } from '../../scenario/model/scenario';

/** The effort that a search spends on shrinking. It takes about ten seconds of CPU time. */
export const SEARCH_EFFORT = 4_000_000;
/** Building and starting a candidate costs about as much as this many events. */
const SETUP_EVENTS = 2000;
/** How many times more an event costs with the production preset. */
const PRESET_COST = 3;
/** Code with sockets or files spends its time in its own steps and boots, and has few events. */
const PROCESS_COST = { step: 1 / 12, bootByte: 1 / 200 };

export class Effort {
  private events = 0;
  /** Undefined unless the work of virtual processes counts. */
  private readonly before: typeof workMeter | undefined;

  constructor(
    scenario: Scenario,
    private readonly max: number,
  ) {
    this.before = makesSystemCalls(scenario) ? { ...workMeter } : undefined;
  }

  get spent(): number {
    const { events, before = workMeter } = this;
    const steps = (workMeter.steps - before.steps) * PROCESS_COST.step;
    return events + steps + (workMeter.bootBytes - before.bootBytes) * PROCESS_COST.bootByte;
  }

  /** The part of the limit that has been spent, which is 0 if there is no limit. */
  get share(): number {
    return this.spent / this.max;
  }

  addRun({ cluster }: Scenario, events: number): void {
    this.events += (events + SETUP_EVENTS) * (cluster.preset === undefined ? 1 : PRESET_COST);
  }
}
