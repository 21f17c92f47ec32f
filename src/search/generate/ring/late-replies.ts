/**
 * The run in which a coordinator restarts, starts new writes, and then receives the replies to
 * those of its previous boot. Random faults rarely line the two up.
 */

import { settleTicksOf } from '../../../analysis/measures/settle-time';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import type { RingPlan, RingSetting } from './ring-run';
import { Writer } from './writer';

/** The new writes take this many round trips to reach their replicas, so the old replies come first. */
const LAG_ROUND_TRIPS = 4;

export function lateReplies({
  scenario,
  random,
  targets,
  allows,
}: RingSetting): RingPlan | undefined {
  const { victim, firstTick, roundTripTicks, storeMessages: messages } = targets;
  if (!allows('restart', 'delay', 'partition') || messages.length === 0) return undefined;
  const writer = new Writer(random.stream('search: late replies'), scenario, {
    coordinator: victim,
  });
  const crashAt = writer.writeAll(firstTick);
  const againAt = crashAt + settleTicksOf(scenario);
  // In the same order, each key would hold its unanswered first write, which may outrank the second.
  const endsAt = writer.rewriteSome(againAt);
  const coordinator = { nodes: [victim] };
  const delay = (id: string, at: number, ticks: number): FaultStep => ({
    id,
    at,
    link: { delay: { distribution: 'constant', ticks } },
    from: coordinator,
    messages,
    for: crashAt - firstTick,
  });
  const faults: FaultStep[] = [
    delay('generated late requests', firstTick, againAt - firstTick),
    { id: 'generated restart', at: crashAt, crash: coordinator, restartAfter: 1 },
    delay('generated slow requests', againAt, LAG_ROUND_TRIPS * roundTripTicks),
  ];
  return { faults, operations: writer.operations, endTick: endsAt + 1 };
}
