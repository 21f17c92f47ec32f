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
    let offset = 0;
    let drift = 0;
    for (const { at, clock, stepTicks = 0, driftPpm = drift } of clockStepsOf(log)) {
      if (at > tick || !('nodes' in clock && clock.nodes.includes(node))) continue;
      offset += stepTicks + ((driftPpm - drift) * (tick - at)) / 1e6;
      drift = driftPpm;
    }
    return { node, offset, drift };
  });
}

/** From a quarter of this error on, the clock guard may use an estimate of the cluster's time. */
function guardLimitOf({ scenario }: Log): number {
  const { clockGuard, maxClockOffsetTicks } = scenario.cluster.store!;
  return clockGuard === true ? maxClockOffsetTicks! : Infinity;
}

/** How early or late the checks of reads let a value expire, as of a tick. */
export function expiryTolerance(log: Log, tick: number): number {
  if (!hadClockFault(log, tick)) return 0;
  const [worst = 0, second = 0] = allNodes(log.scenario.cluster.nodes)
    .map((node) =>
      clockStepsOf(log)
        .filter(({ clock }) => 'nodes' in clock && clock.nodes.includes(node))
        .reduce(
          (sum, { stepTicks = 0, driftPpm = 0 }) =>
            sum + Math.abs(stepTicks) + (Math.abs(driftPpm) * log.end) / 1e6,
          0,
        ),
    )
    .sort((a, b) => b - a);
  return worst <= guardLimitOf(log) / 4 ? worst + second : 4 * guardLimitOf(log) + 2 * second;
}

/** Whether a TTL that some node set at `from` or later may have ended on some node by `to`. */
export function mayHaveEnded(log: Log, ttl: number, from: number, to: number): boolean {
  const steps = clockStepsOf(log).flatMap(({ at }) => [at - 1, at]);
  const isFarOff = (tick: number) =>
    clocksAt(log, tick).some(({ offset }) => Math.abs(offset) > guardLimitOf(log) / 4);
  if (steps.some((tick) => tick <= to && isFarOff(tick))) return true;
  const readings = [from, to, ...steps.filter((tick) => tick >= from && tick <= to)].flatMap(
    (tick) => clocksAt(log, tick).map(({ offset }) => tick + offset),
  );
  return Math.ceil(Math.max(...readings)) - Math.floor(Math.min(...readings)) >= ttl;
}
