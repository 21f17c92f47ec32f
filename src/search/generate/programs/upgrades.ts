/**
 * Rolling upgrades: servers move to their next version one at a time, while the work goes on.
 *
 * If the servers restart so slowly that the outage would be too long, the remaining ones are
 * upgraded at the end of `withFaults`.
 */

import type { Address } from '../../../host/base/address';
import type { Stream } from '../../../simulation/random';
import { logUniform, someOf } from '../random-choice';
import type { Plan } from './plan';

/** The first turns upgrade every server, in both orders, and have no other fault. */
export const PLAIN_UPGRADES = 2;

/**
 * Later turns take the servers in any order, and some stop halfway, which leaves a mixed cluster.
 * @param ticks the length of the time in which faults may fall
 * @param addOthers adds the run's other faults; the upgrade may use the time that they leave
 */
export function addUpgrade(
  plan: Plan,
  draw: Stream,
  servers: readonly Address[],
  ticks: number,
  turn: number,
  addOthers: () => void,
): void {
  const isPlain = turn < PLAIN_UPGRADES;
  const count = draw.below(3) === 0 ? draw.integer(1, servers.length) : servers.length;
  const listed = turn === 0 ? servers : servers.toReversed();
  const order = isPlain ? listed : someOf(draw, servers, count);
  // The old version must first write something for the new one to read.
  const start = ticks * (isPlain ? 0.25 : draw.between(0, 0.7));
  const gap = ((ticks - start) / order.length) * (isPlain ? 1 : draw.between(0.2, 1));
  // The last write may come at the very end, so some upgrades finish only then.
  const endsLate = turn % 3 === PLAIN_UPGRADES;
  const steps = order.map((server) => {
    const downtimeMax = Math.min(Math.floor(gap / 2), plan.lengths.fit(plan.lengths.late));
    const isSlow = !isPlain && downtimeMax > 0 && draw.below(2) === 0;
    return {
      upgrade: { nodes: [server] },
      rolling: true,
      ...(isSlow && { restartAfter: logUniform(draw, 1, downtimeMax) }),
    };
  });
  const { lengths } = plan;
  const patience = lengths.patienceLeft;
  // The upgrade is the run's first fault, so one server's restart always fits.
  lengths.admit(steps);
  const reserved = patience - lengths.patienceLeft;
  addOthers();
  for (const [i, step] of steps.entries()) {
    const at = endsLate && i === steps.length - 1 ? ticks : start + i * gap;
    const left = reserved + lengths.patienceLeft - (step.restartAfter ?? 0);
    // Without a client, nothing waits for the upgrade, so it must leave the time for recovery.
    const limit = Number.isFinite(patience)
      ? { maxDowntime: Math.max(1, Math.floor(left)) }
      : { withinTicks: Math.max(1, Math.floor(ticks - at)) };
    plan.add('upgrade', at, { ...step, ...limit });
  }
}
