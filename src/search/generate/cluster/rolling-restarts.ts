/**
 * The runs that restart one node or zone after another, under steady load and with the scenario's own
 * settings. Congestion makes requests last, so that one request meets several restarts.
 */

import type { Address } from '../../../host/base/address';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import { type Scenario, startingNodes } from '../../../scenario/model/scenario';
import type { RandomRoot, Stream } from '../../../simulation/random';
import { type FaultKinds, type FaultTargets, links, someNodes } from '../fault-kind';
import { logUniform, oneOf, someOf } from '../random-choice';

/** Enough requests that some are in progress at every step of a restart, on keys that are mostly idle. */
const LOAD = { intervalTicks: 16, keys: 40 };
/** The time per message, for each node of the cluster, at which `LOAD` keeps a CPU about 20% busy. */
const MESSAGE_TICKS_PER_NODE = 1 / 4;
/** In a large cluster, periodic messages are most of the work. */
const MESSAGE_TICKS_MAX = 2;
const DOWN_TICKS = { min: 100, max: 1_500 };
const GAP_TICKS = { min: 10, max: 1_000 };
/** About how long a node needs to drain, and to become ready again. */
const TURN_ROUND_TRIPS = 20;
const ROUNDS_MAX = 6;
/** The length of a slowdown or a surge. It recurs after 6 to 12 times as long. */
const PULSE_TICKS = { min: 200, max: 500 };

/** A rolling-restart run has one of these kinds. */
export const ROLLING_RESTARTS: FaultKinds = {
  'rolling restart': {
    needs: ['restart'],
    timing: 'once',
    steps: (draw, { id }, targets) =>
      rollingRestart(
        draw,
        id,
        targets,
        targets.nodes.map((node) => [node]),
      ),
  },
  'rolling restart by zone': {
    needs: ['restart'],
    timing: 'once',
    appliesTo: ({ zones }) => zones.length > 0,
    steps: (draw, { id }, targets) =>
      rollingRestart(
        draw,
        id,
        targets,
        targets.zones.map(({ nodes }) => nodes),
      ),
  },
};

/** The kinds that congest a rolling restart. They are short or mild, so that requests must still succeed. */
export const CONGESTION: FaultKinds = {
  slowdown: {
    needs: ['delay'],
    timing: 'once',
    appliesTo: ({ hasCpu }) => hasCpu,
    steps: (draw, { id }, targets) => {
      const { nodes } = targets;
      const slow = oneOf(draw, [{ nodes }, { nodes }, someNodes(draw, nodes)]);
      return [{ id, ...pulses(draw, targets), slow, factor: logUniform(draw, 16, 64) }];
    },
  },
  surge: {
    needs: ['load'],
    faultClass: 'delays',
    timing: 'once',
    appliesTo: ({ hasCpu }) => hasCpu,
    steps: (draw, { id }, targets) => [{ id, ...pulses(draw, targets), surge: draw.integer(2, 4) }],
  },
  'slow links': {
    needs: ['delay'],
    timing: 'once',
    steps: (draw, { id }, { nodes, spareTicks, firstTick, lastTick }) => {
      const ticks = Math.ceil(spareTicks.contended / oneOf(draw, [8, 16]));
      const link = { delay: { distribution: 'constant', ticks } } as const;
      return [{ id, at: firstTick, link, ...links(draw, nodes), for: lastTick - firstTick }];
    },
  },
};

/** Returns the kinds that a run may have, and those that it must have. */
export function rollingKinds(
  draw: Stream,
  targets: FaultTargets,
): { table: FaultKinds; required: readonly string[] } {
  const [name, kind] = oneOf(
    draw,
    Object.entries(ROLLING_RESTARTS).filter(([, each]) => each.appliesTo?.(targets) !== false),
  );
  return { table: { [name]: kind, ...CONGESTION }, required: [name, 'slowdown'] };
}

/** Gives the clients a steady rate and, in three runs of four, the nodes a CPU that can be congested. */
export function withSteadyLoad(scenario: Scenario, random: RandomRoot): Scenario {
  const { cluster, workload } = scenario;
  if ('course' in workload || workload.clients === undefined) return scenario;
  const { count, libraryCount = 0, keys, mix } = workload.clients;
  // Reads are cheap to simulate, so two thirds of the load are added reads.
  const reduced = Object.fromEntries(Object.entries(mix).map(([name, share]) => [name, share / 3]));
  const clients = {
    ...workload.clients,
    mix: { ...mix, ...reduced, read: (mix.read + 2) / 3 },
    // The library's retries hide the errors of a node.
    ...(libraryCount > 1 && { libraryCount: 1 }),
    loop: 'open',
    intervalTicks: count * LOAD.intervalTicks,
    keys: { ...keys, count: LOAD.keys, distribution: 'uniform' },
  } as const;
  const nodes = startingNodes(cluster).length;
  const perMessageTicks = Math.min(MESSAGE_TICKS_MAX, nodes * MESSAGE_TICKS_PER_NODE);
  const hasCpu = random.stream('search: congestion').below(4) > 0;
  return {
    ...scenario,
    cluster: hasCpu ? { ...cluster, cpu: { perMessageTicks } } : cluster,
    workload: { ...workload, clients },
  };
}

/** Restarts most or all groups in random order, and repeats that while there is time. */
function rollingRestart(
  draw: Stream,
  id: string,
  { firstTick, lastTick, roundTripTicks }: FaultTargets,
  groups: readonly (readonly Address[])[],
): FaultStep[] {
  const restartAfter = logUniform(draw, DOWN_TICKS.min, DOWN_TICKS.max);
  // Without a gap, a node stops as soon as the previous one is ready, as under Kubernetes.
  const gapTicks = oneOf(draw, [0, logUniform(draw, GAP_TICKS.min, GAP_TICKS.max)]);
  const turnTicks = restartAfter + gapTicks + TURN_ROUND_TRIPS * roundTripTicks;
  const ticks = lastTick - firstTick;
  // A request that hangs shows only on a node that stays up until its timeout.
  const spared = oneOf(draw, [0, 1, 1, 1, 2]);
  const turns = Math.min(Math.max(2, groups.length - spared), Math.floor(ticks / turnTicks));
  if (turns === 0) return [];
  return [
    {
      id,
      every: Math.max(turns * turnTicks, Math.ceil(ticks / ROUNDS_MAX)),
      first: firstTick,
      last: lastTick - turns * turnTicks,
      rollingRestart: { nodes: someOf(draw, groups, turns).flat() },
      restartAfter,
      gapTicks,
      ...(groups.some((group) => group.length > 1) && { byZone: true }),
      ...(draw.below(4) === 0 && { crashes: true }),
    },
  ];
}

function pulses(draw: Stream, { firstTick, lastTick }: FaultTargets) {
  const ticks = Math.min(lastTick - firstTick, logUniform(draw, PULSE_TICKS.min, PULSE_TICKS.max));
  const every = draw.integer(6 * ticks, 12 * ticks);
  return { every, first: firstTick, last: lastTick - ticks, for: ticks };
}
