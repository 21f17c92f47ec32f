/** The faults and runs of a scenario with `cluster.cpu`. */

import { recoveryTimesOf } from '../../../analysis/checks/store/recovers';
import type { FaultKindName } from '../../../common/fault-kinds';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import { workloadClientsOf } from '../../../scenario/model/machines';
import { type Scenario, startingNodes } from '../../../scenario/model/scenario';
import { healableIds } from '../../../scenario/model/step-ids';
import type { Script } from '../../../scenario/sections/workload';
import type { RandomRoot } from '../../../simulation/random';
import { endingAt } from '../../plan/times';
import { type FaultKinds, someNodes } from '../fault-kind';
import { logUniform, oneOf } from '../random-choice';

const FACTOR_MAX = { slowdown: 32, surge: 8 };
/**
 * The work that a trigger adds or postpones, in seconds of the usual load. Unless the backlog feeds
 * itself, a node that is 80% busy clears it in 24 s, which is less than `recovers` allows.
 */
const BACKLOG_UNITS = { min: 1, max: 6 };
/** The time that a new cluster gets before its load is measured. */
const WARM_UP_UNITS = 5;

/** The kinds that mix with other faults. */
export const OVERLOAD_KINDS = {
  slowdown: {
    needs: ['delay'],
    isSevere: true,
    testsDetection: true,
    appliesTo: ({ hasCpu }) => hasCpu,
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const factor = logUniform(draw, 2, FACTOR_MAX.slowdown);
      return [{ id, at, slow: someNodes(draw, nodes), factor, for: ticks }];
    },
  },
  surge: {
    needs: ['load'],
    faultClass: 'delays',
    isSevere: true,
    appliesTo: ({ hasCpu, hasLoad }) => hasCpu && hasLoad,
    steps: (draw, { id, at, ticks }) => {
      const surge = logUniform(draw, 2, FACTOR_MAX.surge);
      return [{ id, at, surge, for: Math.ceil(ticks / surge) }];
    },
  },
} satisfies FaultKinds;

type Trigger = keyof typeof OVERLOAD_KINDS;

/** Returns the faults with which a search can test the scenario's recovery from overload. */
export function triggersOf(scenario: Scenario, named?: readonly FaultKindName[]): Trigger[] {
  if (!scenario.cluster.cpu || scenario.apps || !workloadClientsOf(scenario)) return [];
  return (['slowdown', 'surge'] as const).filter((kind) =>
    OVERLOAD_KINDS[kind].needs.every((name) => named?.includes(name) !== false),
  );
}

/**
 * Replaces the scenario's faults with one trigger, and keeps its clients running for as long as
 * `recovers` needs. The settings and the workload stay, because they decide the cluster's capacity.
 */
export function withTrigger(
  scenario: Scenario,
  random: RandomRoot,
  kind: Trigger,
  id: string,
): Scenario {
  const draw = random.stream('search: overload');
  const clients = workloadClientsOf(scenario)!;
  const { unitTicks, periodTicks, allowedTicks } = recoveryTimesOf(clients, scenario.tickMicros);
  const at =
    Math.max(clients.firstTick, WARM_UP_UNITS * unitTicks) + periodTicks + draw.below(periodTicks);
  const factor = logUniform(draw, 2, FACTOR_MAX[kind]);
  const backlogTicks = unitTicks * draw.between(BACKLOG_UNITS.min, BACKLOG_UNITS.max);
  const ticks = Math.ceil(backlogTicks / (kind === 'surge' ? factor - 1 : 1 - 1 / factor));
  const nodes = startingNodes(scenario.cluster);
  const action =
    kind === 'surge'
      ? { surge: factor }
      : { slow: oneOf(draw, [{ nodes }, someNodes(draw, nodes)]), factor };

  const listed = scenario.expect.filter((each) => each.check === 'recovers');
  const expect: typeof listed = listed.length > 0 ? listed : [{ check: 'recovers' }];
  const withinTicks = Math.max(...expect.map((each) => each.withinTicks ?? allowedTicks));
  const lastTick = at + ticks + withinTicks + periodTicks - 1;
  // Loss that lasts as long as the load is a property of the network, and not a fault.
  const { loss, ...network } = scenario.network;
  const isLossy = loss && loss.firstTick <= clients.firstTick && loss.lastTick >= clients.lastTick;
  const loaded: Scenario = {
    ...scenario,
    network: { ...network, ...(isLossy && { loss: { ...loss, lastTick } }) },
    workload: { ...(scenario.workload as Script), clients: { ...clients, lastTick } },
    faults: [{ id, at, ...action, for: ticks }],
    expect,
  };
  return endingAt(loaded, lastTick + 1);
}

/** Whether `withTrigger` or `withoutCpu` has removed a step of the written scenario. */
export function omitsWrittenFaults({ cluster, faults }: Scenario, generated: Scenario): boolean {
  const isKept = ({ id }: FaultStep) => generated.faults.some((step) => step.id === id);
  return cluster.cpu !== undefined && !faults.every(isKept);
}

/** Returns the scenario with nodes of unlimited speed, which no step can slow down. */
export function withoutCpu(scenario: Scenario): Scenario {
  const { cpu, ...cluster } = scenario.cluster;
  if (cpu === undefined) return scenario;
  const slowIds = scenario.faults.flatMap((step) => ('slow' in step ? healableIds(step.id) : []));
  const isOfSlowdown = (step: FaultStep) =>
    'slow' in step || ('heal' in step && healableIds(step.heal).some((id) => slowIds.includes(id)));
  return { ...scenario, cluster, faults: scenario.faults.filter((step) => !isOfSlowdown(step)) };
}
