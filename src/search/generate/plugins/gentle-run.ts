/** Builds the runs in which a custom membership protocol must remove no live node. */

import type { FaultKindName } from '../../../common/fault-kinds';
import { omitUndefined } from '../../../common/omit-undefined';
import { type Address, allNodes } from '../../../host/base/address';
import { cluster as buildCluster, type ClusterOptions } from '../../../scenario/builder/cluster';
import { pluginsOf } from '../../../scenario/builder/plugins';
import { noticeTicksOf } from '../../../scenario/model/cluster-plugins';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import { type GentleLimits, gentleLimitsOf } from '../../../scenario/model/gentle-faults';
import type { Scenario } from '../../../scenario/model/scenario';
import { typicalLinkTicks } from '../../../simulation/network/delay';
import { RandomRoot, type Stream } from '../../../simulation/random';
import { oneOf } from '../random-choice';
import { sizeUpTo } from './stated-bounds';

const CHECK = 'noFalseRemovals';
/** Larger clusters would take too long for the time that these runs simulate. */
const NODES_MAX = 100;
/** The number of pauses in a run, and of clock steps that are undone. */
const ROUNDS = 6;
const RATES = [0.05, 0.3, 0.9];

/** The time of one pause and of the quiet period that follows it. */
interface Round {
  readonly at: number;
  readonly pauseTicks: number;
  readonly endTick: number;
}

/**
 * Returns undefined if the scenario has no such protocol, or none of its faults may be generated.
 * @param named the only kinds of fault to generate
 */
export function generateGentleRun(
  written: Scenario,
  seed: string,
  named?: readonly FaultKindName[],
): Scenario | undefined {
  const calm = isWanted(written) ? protocolAlone(written) : undefined;
  if (calm === undefined) return undefined;
  const limits = gentleLimitsOf(calm)!;
  const allows = (kind: FaultKindName) =>
    limits.kinds.includes(kind) && named?.includes(kind) !== false;
  const random = new RandomRoot(seed);
  const nodes = allNodes(calm.cluster.nodes);
  const noticeTicks = Math.ceil(noticeTicksOf(calm));
  const rounds = roundsOf(random.stream('search: gentle rounds'), limits, noticeTicks);
  const draw = (kind: string) => random.stream(`search: gentle ${kind}`);
  const faults = [
    ...(['duplicate', 'reorder'] as const).filter(allows).map((kind): FaultStep => ({
      id: `gentle ${kind}`,
      at: 0,
      link: { [kind]: oneOf(draw(kind), RATES) },
    })),
    ...(allows('pause') && limits.pauseTicks > 0 ? pauses(draw('pause'), rounds, nodes) : []),
    ...(allows('clock') && limits.clockStepTicks > 0
      ? clockSteps(draw('clock'), rounds, nodes, limits.clockStepTicks)
      : []),
  ];
  if (faults.length === 0) return undefined;
  const durationTicks = rounds.at(-1)!.endTick + noticeTicks;
  return { ...calm, durationTicks, faults, expect: [{ check: CHECK }] };
}

function isWanted({ cluster, expect, expectFailure, skipChecks, apps }: Scenario): boolean {
  const isWaived =
    skipChecks?.includes(CHECK) === true ||
    expectFailure.some(({ check }) => check === CHECK) ||
    expect.some((each) => each.check === CHECK && each.underFaults === false);
  return !isWaived && apps === undefined && cluster.nodes > 1 && cluster.nodes <= NODES_MAX;
}

/**
 * Keeps only the protocol, on a healthy network. A store has no part in a removal, and need not
 * tolerate the faults that the protocol does.
 */
function protocolAlone(written: Scenario): Scenario | undefined {
  const most = gentleLimitsOf(written)?.latencyTicks;
  if (most === undefined) return undefined;
  const { name, tickMicros, realistic, skipChecks, cluster, network, disk } = written;
  const { nodes, starts, nodeOrder, membership } = cluster;
  const { selfMessages, refuseConnections, maxMessageBytes, limitRequests, localhost, splitReads } =
    network;
  const ticks = Math.min(most, Math.ceil(typicalLinkTicks(network)));
  const kept = {
    selfMessages,
    refuseConnections,
    maxMessageBytes,
    limitRequests,
    localhost,
    splitReads,
  };
  const built = buildCluster(
    {
      ...omitUndefined({ name, tickMicros, skipChecks, starts, nodeOrder }),
      nodes,
      membership: membership as NonNullable<ClusterOptions['membership']>,
      ring: cluster.ring.policy,
      network: { ...omitUndefined(kept), delay: { distribution: 'constant', ticks } },
      disk: {
        ...disk,
        latencyTicks: Math.min(most, disk.latencyTicks),
        ...(disk.fsyncTicks !== undefined && { fsyncTicks: Math.min(most, disk.fsyncTicks) }),
      },
    },
    { ...pluginsOf(written), store: undefined },
  );
  return { ...built, ...(realistic && { realistic }) };
}

/** Most bugs need long pauses in quick succession, but others need time for a timer to expire. */
function roundsOf(draw: Stream, limits: GentleLimits, noticeTicks: number): Round[] {
  const { firstTick, toleranceTicks } = limits;
  const longest = Math.max(1, limits.pauseTicks);
  const spareTicks = oneOf(draw, [toleranceTicks, toleranceTicks, noticeTicks]) || noticeTicks;
  let endTick = firstTick + draw.below(noticeTicks);
  return Array.from({ length: ROUNDS }, () => {
    const at = endTick;
    const shortest = oneOf(draw, [longest, Math.ceil(0.7 * longest), Math.ceil(0.7 * longest), 1]);
    const pauseTicks = draw.integer(shortest, longest);
    endTick = at + pauseTicks + toleranceTicks + draw.integer(1, spareTicks);
    return { at, pauseTicks, endTick };
  });
}

/** Most runs keep pausing one node, whose next pause meets whatever the last one left behind. */
function pauses(draw: Stream, rounds: readonly Round[], nodes: readonly Address[]): FaultStep[] {
  const victims = draw.below(4) === 0 ? nodes : [oneOf(draw, nodes)];
  return rounds.map(({ at, pauseTicks }, i) => ({
    id: `gentle pause ${i + 1}`,
    at,
    pause: { nodes: [oneOf(draw, victims)] },
    for: pauseTicks,
  }));
}

/** Steps a clock in each round, most often during the pause, when peers suspect the paused node. */
function clockSteps(
  draw: Stream,
  rounds: readonly Round[],
  nodes: readonly Address[],
  most: number,
): FaultStep[] {
  return rounds.flatMap(({ at: start, pauseTicks, endTick }, i) => {
    const id = `gentle clock ${i + 1}`;
    const clock = { nodes: [oneOf(draw, nodes)] };
    const at = draw.integer(
      start,
      oneOf(draw, [start + pauseTicks - 1, start + pauseTicks - 1, endTick - 2]),
    );
    const size = sizeUpTo(draw, most);
    // No wall clock becomes negative.
    const stepTicks = draw.below(3) === 0 ? -Math.min(size, at) : size;
    return [
      { id, at, clock, stepTicks },
      { id: `${id} ends`, at: draw.integer(at + 1, endTick - 1), clock, stepTicks: -stepTicks },
    ];
  });
}
