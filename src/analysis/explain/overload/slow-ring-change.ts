/** Says what slowed a ring change that no failed node blocks. */

import type { Address } from '../../../host/base/address';
import type { EventView } from '../../../host/base/events';
import type { Scenario } from '../../../scenario/model/scenario';
import { NodeConditions } from '../../state/node-conditions';
import { RingProgress, type UnfinishedRingChange } from '../../state/ring-progress';
import { formatNodes } from '../format/describe-ring-change';
import type { Passes } from '../passes';
import type { Section } from '../types';
import { type Delay, describeDelay, trackDelays } from './delays';

/** A delay matters if it takes this share of the change's time. */
const SHARE_MIN = 0.02;

/** Covers the run's last ring change. */
export function* explainSlowRingChange(scenario: Scenario): Passes<Section[]> {
  const delays = yield* trackDelays(scenario);
  const nodes = new NodeConditions(scenario.cluster);
  const ring = new RingProgress(scenario.cluster, nodes);
  let change: UnfinishedRingChange | undefined;
  const delayUntil = (time: number): Delay | undefined => {
    const { participants, since } = change!;
    const wasUp = (node: Address) =>
      nodes.isUp(node) && nodes.lifecycles.of(node).at(-1)!.time <= since;
    const up = participants.filter(wasUp);
    const delay = delays.longest(
      up.flatMap((a) => up.map((b) => [a, b] as const)),
      since,
    );
    return delay && delay.ticks >= SHARE_MIN * (time - since) ? delay : undefined;
  };
  let finished: Delay | undefined;
  const on = ({ kind, time, data }: EventView<'command' | 'ringChanged'>) => {
    if (kind === 'command' && data.kind === 'operation') return;
    const next = ring.unfinished();
    if (change && !next) finished = delayUntil(time);
    change = next;
  };
  const sinks = [delays, nodes, ring, { kinds: ['command', 'ringChanged'] as const, on }];
  yield { sinks, isEnough: () => false };
  const delay = change ? delayUntil(scenario.durationTicks) : finished;
  if (delay === undefined || ring.unfinished()?.blockers.length) return [];
  const line = `A ring change takes several steps in sequence, and ${describeDelay(delay, scenario)} (${formatNodes(delay.nodes)}).`;
  return [{ role: 'cause', title: 'What slowed the ring change', lines: [line] }];
}
