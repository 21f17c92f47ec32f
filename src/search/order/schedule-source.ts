/** Generates the schedules of a seed, for the explorer and for the simulator. */

import { FAULT_KINDS } from '../../common/fault-kinds';
import type { Stepper } from '../../application/schedule/stepper';
import { customProtocolOf } from '../../membership/protocols';
import { CHECK_TRAITS, needsStore } from '../../scenario/model/check-traits';
import type { Expectation } from '../../scenario/model/expectation';
import type { Scenario } from '../../scenario/model/scenario';
import type { SeededScenario } from '../../scenario/model/seeding';
import type { Schedule, ScheduleStep } from '../../scenario/sections/schedule';
import { RandomRoot, type Stream } from '../../simulation/random';
import { faultToleranceOf } from '../plan/fault-tolerance';
import { checksOf } from '../generate/checks';
import { withoutCpu } from '../generate/cluster/overload';
import { generateScenario } from '../generate/generate-scenario';
import { logUniform, oneOf } from '../generate/random-choice';
import type { FaultMode } from '../plan/options';
import { type OrderLimits, orderLimitsOf } from './order-limits';
import { STRATEGIES } from './strategies';
import type { Strategy } from './strategy';
import { omitUndefined } from '../../common/omit-undefined';

const SEEDS = 100_000;
/** The schedules that begin once the cluster has formed, instead of at its boot. */
const LATE_START_PERCENT = 12;
/** For a new schedule, and for the continuation of an earlier one. */
const STEPS_PER_NODE = { fresh: [12, 60], continued: [3, 20] } as const;

/** Returns undefined if the order of events cannot be searched. */
export function scheduleSourceOf(
  { scenario: written, seed }: SeededScenario,
  mode: FaultMode,
): ScheduleSource | undefined {
  const { realistic: _, ...scenario } = withoutCpu(written);
  const random = new RandomRoot(seed);
  const named = mode === 'beyond' ? FAULT_KINDS : typeof mode === 'string' ? undefined : mode;
  const limits = orderLimitsOf(scenario, random, faultToleranceOf(scenario, named));
  if (limits === undefined) return undefined;
  const expect = checksOf(scenario).filter((each) => testsPlugin(each, scenario));
  const { maxMessageBytes, maxInFlight, limitRequests, localhost, splitReads } = scenario.network;
  const { latencyTicks, fsyncTicks = 0, maxRecords, fileSystem } = scenario.disk;
  const syncTicks = limits.stalls ? 0 : latencyTicks + fsyncTicks;
  const scheduled: Scenario = {
    ...scenario,
    // The cluster gets as much time to converge as after timed faults.
    durationTicks: generateScenario({ ...scenario, expect }, seed, { isFixed: true }).durationTicks,
    // Only the steps delay events.
    network: {
      delay: { distribution: 'constant', ticks: limits.minDelayTicks },
      maxInFlight,
      ...omitUndefined({ maxMessageBytes, limitRequests, localhost, splitReads }),
    },
    disk: {
      latencyTicks: 0,
      maxRecords,
      ...omitUndefined({ fileSystem }),
      ...(syncTicks > 0 && { fsyncTicks: syncTicks }),
    },
    workload: { announcements: [], operations: [] },
    faults: [],
    expect,
    expectFailure: [],
  };
  return new ScheduleSource(scheduled, limits, random.stream('search: schedules'));
}

function testsPlugin({ check }: Expectation, { cluster }: Scenario): boolean {
  if (CHECK_TRAITS[check].reads === 'views')
    return customProtocolOf(cluster.membership) !== undefined;
  // A schedule is too short for stabilization, and looks would only slow it down.
  if (check === 'stabilizes') return false;
  return needsStore(check) ? cluster.customStore !== undefined : check !== 'sometimes';
}

export class ScheduleSource {
  private readonly limitsOf;
  private readonly settings: Omit<Schedule, 'from' | 'steps'>;
  /** Decreases whenever a schedule starts after the protocol has finished. */
  private latestStart: number;

  /** @param scenario lacks only a schedule */
  constructor(
    readonly scenario: Scenario,
    readonly limits: OrderLimits,
    readonly draw: Stream,
  ) {
    const { maxDelayTicks, pauses, clients, readyTick } = limits;
    const bare = { ...limits, tears: false };
    const noCrashes = { restarts: false, powerFailures: false, expendable: [], newcomers: [] };
    this.limitsOf = { simulator: limits, bare, fixedViews: { ...bare, ...noCrashes } };
    this.latestStart = readyTick;
    this.settings = {
      ...(maxDelayTicks !== undefined && { maxDelayTicks }),
      ...(pauses && { pause: true }),
      ...(clients && { clientsFrom: clients.firstTick }),
      // A scenario with one client may rely on having one operation at a time.
      ...(clients?.count === 1 && { clientTimeoutTicks: clients.timeoutTicks }),
    };
  }

  /** Returns a schedule without steps. */
  begin(): Schedule {
    const { draw, latestStart, settings } = this;
    const from = draw.below(100) < LATE_START_PERCENT ? latestStart : 0;
    return { from, seed: draw.below(SEEDS), steps: [], ...settings };
  }

  /** Returns a strategy that adds to the steps so far. */
  strategy(stepper: Stepper, host: keyof ScheduleSource['limitsOf']): Strategy {
    const { draw } = this;
    const { fresh, continued } = STEPS_PER_NODE;
    const perNode =
      stepper.steps.length > 0 ? draw.integer(...continued) : logUniform(draw, ...fresh);
    const steps = perNode * stepper.settings.nodes;
    return new (oneOf(draw, STRATEGIES))(stepper, this.limitsOf[host], draw, steps);
  }

  end({ steps, schedule }: Stepper): void {
    if (steps.length === 0 && schedule.from > 0) this.latestStart = schedule.from >> 1;
  }
}

/** Returns a scenario with a schedule of these steps, without their default options. */
export function withSteps(
  scenario: Scenario,
  schedule: Schedule,
  steps: readonly ScheduleStep[],
): Scenario {
  const brief = (step: ScheduleStep): ScheduleStep =>
    Object.fromEntries(Object.entries(step).filter(([, value]) => value !== 0 && value !== false));
  const { clientsFrom: _from, clientTimeoutTicks: _timeout, ...withoutClients } = schedule;
  const settings = steps.some(({ operation }) => operation) ? schedule : withoutClients;
  return { ...scenario, schedule: { ...settings, steps: steps.map(brief) } };
}
