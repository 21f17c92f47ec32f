/** The wall clocks of the nodes, as the `clock` steps have set them. */

import { allNodes } from '../../../src/host/base/address';
import type { Log } from '../definition';

export function clockStepsOf({ run }: Log) {
  return run.plan.faults.filter((step) => 'clock' in step);
}

export function hadClockFault(log: Log, tick: number): boolean {
  return clockStepsOf(log).some(({ at }) => at <= tick);
}

/** Returns each node's drift at a tick, and the ticks by which its clock is ahead. */
export function clocksAt(log: Log, tick: number) {
  return allNodes(log.scenario.cluster.nodes).map((node) => {
    let [offset, drift] = [0, 0];
    for (const { at, clock, stepTicks = 0, driftPpm = drift } of clockStepsOf(log)) {
      if (at > tick || !('nodes' in clock && clock.nodes.includes(node))) continue;
      offset += stepTicks + ((driftPpm - drift) * (tick - at)) / 1e6;
      drift = driftPpm;
    }
    return { node, offset, drift };
  });
}

/** Whether a TTL that some node set at `from` or later may have ended on some node by `to`. */
export function mayHaveEnded(log: Log, ttl: number, from: number, to: number): boolean {
  const steps = clockStepsOf(log).flatMap(({ at }) => [at - 1, at]);
  const readings = [from, to, ...steps.filter((tick) => tick >= from && tick <= to)].flatMap(
    (tick) => clocksAt(log, tick).map(({ offset }) => tick + offset),
  );
  return Math.max(...readings) - Math.min(...readings) >= ttl;
}
