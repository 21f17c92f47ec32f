/** Reports the progress of a run between batches of events. */

import type { Scenario } from '../../scenario/model/scenario';
import { Progress } from '../terminal/terminal';

/**
 * Number of events processed between yields to the event loop: a few tens of milliseconds of work.
 */
export const SLICE_EVENTS = 100_000;

/**
 * A progress bar for one run. Shows simulated milliseconds, or ticks if the scenario defines no
 * tick length.
 */
export class RunProgress extends Progress {
  private readonly unitsPerTick: number;

  constructor({ durationTicks, tickMicros }: Scenario, isEnabled: boolean) {
    const unitsPerTick = tickMicros === undefined ? 1 : tickMicros / 1000;
    super(
      Math.ceil(durationTicks * unitsPerTick),
      tickMicros === undefined ? 'ticks' : 'ms',
      isEnabled,
    );
    this.unitsPerTick = unitsPerTick;
  }

  override update(tick: number): Promise<void> {
    return super.update(Math.floor(tick * this.unitsPerTick));
  }
}
