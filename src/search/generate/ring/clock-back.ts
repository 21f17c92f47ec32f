/**
 * The run that tests the order of versions. Skew lets the writes of two nodes overtake each other in
 * any store whose last write wins. A node that stays up can always order its own, whatever its clock does.
 */

import { largestClockStepOf } from '../../../scenario/model/gentle-faults';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import { oneOf } from '../random-choice';
import { FRESH_READS, type RingPlan, type RingSetting } from './ring-run';
import { Writer } from './writer';

export function clockBack({
  scenario,
  random,
  targets,
  allows,
}: RingSetting): RingPlan | undefined {
  if (!allows('clock')) return undefined;
  const draw = random.stream('search: clock back');
  const writer = new Writer(draw, scenario, { coordinator: oneOf(draw, targets.nodes) });
  const at = writer.writeAll(targets.firstTick);
  const endsAt = writer.rewriteSome(at + 1);
  // All clocks step, because a replica may assign the versions. None becomes negative.
  const clock = { nodes: targets.nodes };
  const stepTicks = Math.min(at, largestClockStepOf(scenario));
  const faults: FaultStep[] = [
    { id: 'generated clocks back', at, clock, stepTicks: -stepTicks },
    { id: 'generated clocks back ends', at: endsAt, clock, stepTicks },
  ];
  return { faults, operations: writer.operations, endTick: endsAt + 1, quorumChecks: FRESH_READS };
}
