import type { Scenario } from '../scenario/model/scenario';

/** Measures the progress of a run in simulated milliseconds, or in ticks if those have no length. */
export function progressScaleOf({ durationTicks, tickMicros }: Scenario) {
  const unitsPerTick = tickMicros === undefined ? 1 : tickMicros / 1000;
  return {
    total: Math.ceil(durationTicks * unitsPerTick),
    unit: tickMicros === undefined ? 'ticks' : 'ms',
    doneAt: (tick: number) => Math.floor(tick * unitsPerTick),
  };
}
