/**
 * Runs in which a minority stays sick, but alive enough to be tried as coordinators. Each sick node has
 * one or two faults that outlast several timeouts, while every node gets requests and pipelines.
 */

import type { FaultKindName } from '../../../common/fault-kinds';
import type { Address } from '../../../host/base/address';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import { type Scenario, startingNodes } from '../../../scenario/model/scenario';
import type { Stream } from '../../../simulation/random';
import type { FaultKind, FaultKinds, FaultTargets } from '../fault-kind';
import { logUniform, oneOf, someOf } from '../random-choice';
import { inTurn, type Turn } from './rounds';
import type { RunShape } from './run-shape';

/**
 * The least length of a run, in operation timeouts. Its faults last for about three: one for the nodes
 * to adapt, and two to show that they have.
 */
const RUN_TIMEOUTS = 4.5;
/** A slow coordinator keeps its commands only while it reports progress, which needs frequent requests. */
const REQUESTS_PER_TIMEOUT = 40;
/** Each client has its own keys, and returns to one only after its last request should have ended. */
const KEYS_PER_CLIENT = 20;
const PIPELINE_COMMANDS = { min: 5, max: 9 };
const PIPELINES = 3;
/** Bounds the cost of a run in a large cluster. */
const CLIENTS_MAX = 7;

/** The sick nodes of a run, and the healthy ones. */
interface Sides {
  readonly sick: { readonly nodes: readonly Address[] };
  readonly healthy: readonly Address[];
}

type Period = Pick<FaultStep, 'id'> & { readonly at: number; readonly for: number };

const SYMPTOMS: FaultKinds = {
  'gray partition': symptom('partition', (draw, period, { sick, healthy }) => {
    // A fault between two groups counts against the smaller one.
    const count = Math.max(sick.nodes.length + 1, healthy.length - draw.integer(1, 2));
    return [{ ...period, partition: [sick, { nodes: someOf(draw, healthy, count) }] }];
  }),
  'gray slow disk': symptom('slow-disk', (draw, { id, at, for: ticks }, { sick }, targets) => [
    { id, at, disk: sick, slowSyncTicks: slowSyncTicksOf(draw, targets) },
    { id: `${id} ends`, at: at + ticks, disk: sick, slowSyncTicks: 0 },
  ]),
  'gray slow links': symptom('delay', (draw, period, sides, targets) => {
    const ticks = Math.ceil(slowTicksOf(draw, targets) / 2);
    const link = { delay: { distribution: 'constant', ticks } } as const;
    return [{ ...period, link, ...oneDirection(draw, sides) }];
  }),
  'gray loss': symptom('loss', (draw, period, sides) => [
    { ...period, link: { loss: oneOf(draw, [0.1, 0.3, 0.6, 1]) }, ...oneDirection(draw, sides) },
  ]),
};

const LOADS: FaultKinds = {
  'steady writes': {
    needs: ['load'],
    timing: 'once',
    steps: (draw, { id }, { plainClients, firstTick, lastTick, shortTicks }) =>
      plainClients.slice(0, CLIENTS_MAX).map((client, i) => ({
        id: i === 0 ? id : `${id} client ${i + 1}`,
        at: firstTick + i,
        burst: [client],
        keys: Array.from({ length: KEYS_PER_CLIENT }, (_, key) => `steady${i + 1}-${key + 1}`),
        operations: oneOf(draw, [['increment'], ['increment'], ['put', 'increment']] as const),
        count: Math.ceil((REQUESTS_PER_TIMEOUT * (lastTick - firstTick)) / shortTicks),
        overTicks: lastTick - firstTick,
      })),
  },
  pipelines: {
    needs: ['load'],
    timing: 'once',
    steps: (draw, { id }, { plainClients, victim, keyOn, firstTick, lastTick }) =>
      Array.from({ length: PIPELINES }, (_, round) =>
        plainClients.slice(0, CLIENTS_MAX).map((client, i): FaultStep => {
          const name = `pipeline${round + 1}-${i + 1}-`;
          return {
            id: round + i === 0 ? id : `${id} round ${round + 1} client ${i + 1}`,
            at: firstTick + Math.floor(((round + 0.5) * (lastTick - firstTick)) / (PIPELINES + 1)),
            burst: [client],
            keys: [keyOn(victim, name)],
            count: draw.integer(PIPELINE_COMMANDS.min, PIPELINE_COMMANDS.max),
            pipeline: true,
          };
        }),
      ).flat(),
  },
};

export const GRAY_KINDS: FaultKinds = { ...SYMPTOMS, ...LOADS };

/** A scenario that cannot spare a node gets another shape in this turn. */
export function isGrayRun(turn: Turn | undefined, shape: RunShape): boolean {
  return turn?.subject === 'gray failure' && shape === 'single fault';
}

/**
 * Returns the kinds of a run: the symptom whose turn it is, the loads and, in two runs out of three,
 * a second symptom.
 */
export function grayKindsOf(
  draw: Stream,
  turn: Turn,
  isPossible: (kind: FaultKind) => boolean,
): { table: FaultKinds; required: readonly string[] } | undefined {
  const possible = Object.keys(SYMPTOMS).filter((name) => isPossible(SYMPTOMS[name]!));
  if (possible.length === 0) return undefined;
  const first = inTurn(turn, possible);
  const others = possible.filter((name) => name !== first);
  const required = [first, ...someOf(draw, others, oneOf(draw, [0, 1, 1])), ...Object.keys(LOADS)];
  return { table: Object.fromEntries(required.map((name) => [name, GRAY_KINDS[name]!])), required };
}

export function withTimeToAdapt(scenario: Scenario): Scenario {
  const ticks = Math.ceil(RUN_TIMEOUTS * scenario.cluster.store!.operationTimeoutTicks);
  return { ...scenario, durationTicks: Math.max(scenario.durationTicks, ticks) };
}

/** Gives each node a client that stays with it, because the library would avoid a slow node. */
export function withClientPerNode(scenario: Scenario): Scenario {
  const { cluster, workload } = scenario;
  if ('course' in workload || workload.clients === undefined) return scenario;
  const { count, libraryCount = 0, timeoutTicks } = workload.clients;
  const clients = {
    ...workload.clients,
    count: Math.max(count, libraryCount + Math.min(CLIENTS_MAX, startingNodes(cluster).length)),
    timeoutTicks: Math.max(timeoutTicks, 2 * cluster.store!.operationTimeoutTicks),
  };
  return { ...scenario, workload: { ...workload, clients } };
}

/** A fault that begins early, and lasts for as long as faults may. */
function symptom(
  name: FaultKindName,
  stepsOf: (draw: Stream, period: Period, sides: Sides, targets: FaultTargets) => FaultStep[],
): FaultKind {
  return {
    needs: [name],
    timing: 'once',
    steps: (draw, { id }, targets) => {
      const { firstTick, lastTick } = targets;
      const at = firstTick + draw.below(Math.ceil((lastTick - firstTick) / 8));
      return stepsOf(draw, { id, at, for: lastTick - at }, sidesOf(targets), targets);
    },
  };
}

/**
 * All symptoms of a run have the same nodes: the victim and, if a key can spare more replicas, those
 * that would be tried next.
 */
function sidesOf({ nodes, victim, keyOn, replicasOf }: FaultTargets): Sides {
  const replicas = replicasOf(keyOn(victim, 'pipeline1-1-'));
  const sick = replicas.slice(0, Math.max(1, Math.floor((replicas.length - 1) / 2)));
  return { sick: { nodes: sick }, healthy: nodes.filter((node) => !sick.includes(node)) };
}

function oneDirection(draw: Stream, { sick, healthy }: Sides) {
  const others = { nodes: healthy };
  return oneOf(draw, [
    { from: sick, to: others },
    { from: others, to: sick },
  ]);
}

/** Returns what a fault adds to a round trip: between a twentieth of the timeout and most of it. */
function slowTicksOf(draw: Stream, { shortTicks }: FaultTargets): number {
  return logUniform(draw, Math.ceil(shortTicks / 20), Math.ceil(0.6 * shortTicks));
}

/** Frequent snapshots would make a disk too slow for the guarantee while it still counts as healthy. */
function slowSyncTicksOf(draw: Stream, targets: FaultTargets): number {
  const least = targets.snapshotsOften ? targets.spareTicks.uncontended + 1 : 0;
  return Math.max(least, slowTicksOf(draw, targets));
}
