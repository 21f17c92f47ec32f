/** Follows the timed run of a seed with schedules: many in the explorer, and a few in the simulator. */

import { pluginsIn, propertiesOf } from '../../scenario/model/cluster-plugins';
import { makesSystemCalls } from '../../scenario/model/under-test';
import type { Scenario } from '../../scenario/model/scenario';
import { HangError } from '../../simulation/hang-error';
import { silenceConsole } from '../../simulation/leak-guard';
import { mergeBounds, NO_BOUNDS } from '../coverage/bounds';
import { caveatsOf } from '../coverage/caveats';
import { CRASH } from '../../run/failure-identity';
import { mergeTested } from '../coverage/tested';
import { seedNumberOf } from '../plan/seed-number';
import { endingAt } from '../plan/times';
import { type Director, plainDirector, runOnce, type Seed, type SeedRun } from '../runs/single-run';
import type { BareCluster } from './bare-cluster';
import { canRunBare } from './bare-setup';
import { type Explored, mergeExplored, NOTHING_EXPLORED } from '../coverage/explored';
import { Explorer } from './explorer';
import { OrderRun } from './order-run';
import { type ScheduleSource, scheduleSourceOf, withSteps } from './schedule-source';
import { isSegmentKind } from '../../host/base/segment';
import { repeat, type Task } from '../../run/task';

/** Starting and checking a run in the simulator costs about as much as this many events. */
const SETUP_EVENTS = 1000;
/** The explorer's share of a seed, in calls of a handler for each event of the timed run. */
const WORK_PER_EVENT = 2.5;
/**
 * Returning to rare states pays only in a long exploration, and seeds must stay independent. So one
 * seed in 8 gets 8 shares, and one in 64 gets 64.
 */
const LONG_SHARES = [64, 8];
/** Later seeds are reported only after this one, so it must end within a few seconds. */
const WORK_MAX = 500_000;
/** The work between two restarts of the time limit. */
const SLICE_WORK = 500;
/** A schedule shrinks much faster than a timed failure, which repays a longer search for one. */
const KNOWN_FAILURE_FACTOR = 4;
const EXPLORED_CHECKS = ['invariants', 'linearizable', CRASH];
/** Other runs find most exceptions sooner, so an exploration for nothing else has one seed in this many. */
const EXCEPTIONS_PERIOD = 4;

/**
 * If a schedule and the timed run fail the same check, returns the schedule's run, which shrinks to
 * a short list of steps.
 */
export function* searchOrders(seed: Seed, timed: SeedRun): Task<SeedRun> {
  const { result, events } = timed;
  const source = scheduleSourceOf(seed, seed.mode);
  if (source === undefined) {
    const names = pluginsIn(seed.scenario.cluster).map(({ name }) => name);
    const caveats = result.caveats?.concat(caveatsOf('noOrderRuns', names));
    return { ...timed, result: { ...result, ...(caveats && { caveats }) } };
  }
  if (events === undefined) return timed;
  const known = result.failure?.check;
  const search = new OrderSearch(seed, source, known);
  const budget = events * (known === undefined ? 1 : KNOWN_FAILURE_FACTOR);
  // With sockets or files, a schedule in the simulator is no cheaper to shrink than the timed run.
  const sampled = known !== undefined && makesSystemCalls(seed.scenario) ? 0 : budget;
  const run = (yield* search.explore(budget)) ?? (yield* search.sample(sampled));
  const coverage = { ...result.coverage!, explored: search.explored };
  const caveats = [...result.caveats!, ...caveatsOf('unconfirmed', search.unconfirmed)];
  const found = run && { undecided: undefined, failure: run.result.failure };
  const bounds = mergeBounds(search.bounds, result.bounds);
  const tested = mergeTested(result.tested, run?.result.tested);
  return { ...(run ?? timed), result: { ...result, ...found, bounds, caveats, coverage, tested } };
}

function workOf(seed: string, timed: number): number {
  const shares = LONG_SHARES.find((each) => Number(seed) % each === 0) ?? 1;
  return Math.min(WORK_MAX, shares * WORK_PER_EVENT * (timed + SETUP_EVENTS));
}

class OrderSearch {
  explored = NOTHING_EXPLORED;
  bounds = NO_BOUNDS;
  /** The check that failed in the explorer but not in the simulator, if any. */
  readonly unconfirmed: string[] = [];
  /** Whether the explorer has covered every check and kind of step. */
  private isCovered = false;

  /** @param known the only check whose failure is wanted, if any */
  constructor(
    private readonly seed: Seed,
    private readonly source: ScheduleSource,
    private readonly known: string | undefined,
  ) {}

  /** Returns the simulator's run of the schedule that the explorer proposes, if that fails too. */
  *explore(events: number): Task<SeedRun | undefined> {
    const { seed, source, known } = this;
    const { scenario } = source;
    if (!canRunBare(scenario) || !EXPLORED_CHECKS.includes(known ?? CRASH)) return undefined;
    const expect = scenario.expect.filter(({ check }) => EXPLORED_CHECKS.includes(check));
    const hasAim =
      expect.length > 0 ||
      known !== undefined ||
      propertiesOf(scenario.cluster, 'sometimes').length > 0;
    if (!hasAim && seedNumberOf(seed.seed) % EXCEPTIONS_PERIOD !== 0) return undefined;
    const wanted = expect.filter(({ check }) => check === (known ?? check));
    const explorer = new Explorer(
      { ...scenario, expect: wanted },
      seed.seed,
      source,
      seed.properties,
    );
    // Without a check, it can only find exceptions.
    const budget = () => {
      const timed = explorer.workOfRun(events);
      return expect.length > 0 ? workOf(seed.seed, timed) : timed;
    };
    const hasFailed = yield* exploreUpTo(budget, explorer);
    const { schedules, steps, setup, states, cluster } = explorer;
    this.add({ schedules, steps, states: states.hashes() }, setup.arrived);
    this.isCovered = !hasFailed && expect.length === scenario.expect.length && !setup.views;
    if (!hasFailed) return yield* this.confirm(explorer.witnesses.values());
    const { failure } = cluster!;
    const failing = { ...scenario, expect: expect.filter(({ check }) => check === failure?.check) };
    const run = yield* this.simulate(failing, cluster!);
    if (run.evaluation?.unmet.every(({ isUndecided }) => isUndecided))
      this.unconfirmed.push(failure?.check ?? CRASH);
    return this.isWanted(run) ? run : undefined;
  }

  /** Even if the explorer has covered the checks, one run looks for misuse, such as a mutated message. */
  *sample(events: number): Task<SeedRun | undefined> {
    for (let left = this.isCovered ? 1 : events; left > 0;) {
      const order = new OrderRun(this.source);
      const run = yield* this.run(order);
      const steps = run.scenario.schedule!.steps.length;
      this.add({ schedules: 1, simulated: 1, steps }, order.runner?.arrived);
      if (this.isWanted(run)) return run;
      left -= SETUP_EVENTS + (run.events ?? left);
    }
    return undefined;
  }

  /** A `sometimes` property counts as reached only in the simulator. Returns a run that fails there. */
  private *confirm(witnesses: Iterable<BareCluster>): Task<SeedRun | undefined> {
    for (const witness of new Set(witnesses)) {
      const run = yield* this.simulate({ ...this.source.scenario, expect: [] }, witness);
      if (this.isWanted(run)) return run;
    }
    return undefined;
  }

  private simulate(
    scenario: Scenario,
    { stepper: { schedule, steps, now } }: BareCluster,
  ): Task<SeedRun> {
    const proposed = endingAt(
      withSteps(scenario, schedule, steps),
      Math.max(now, schedule.from) + 1,
    );
    return this.run(plainDirector(proposed));
  }

  private *run(director: Director): Task<SeedRun> {
    const run = yield* runOnce(this.seed, director);
    this.bounds = mergeBounds(this.bounds, run.result.bounds);
    return run;
  }

  private isWanted({ result: { failure } }: SeedRun): boolean {
    return failure !== undefined && (this.known === undefined || failure.check === this.known);
  }

  private add(counts: Partial<Explored>, arrived?: ReadonlySet<string>): void {
    const neverArrived = this.source.limits.kinds.filter(
      (kind) => !arrived?.has(kind) && !isSegmentKind(kind),
    );
    this.explored = mergeExplored(this.explored, { ...NOTHING_EXPLORED, ...counts, neverArrived });
  }
}

/** Returns whether the explorer's latest schedule has failed or hung. */
function* exploreUpTo(budget: () => number, explorer: Explorer): Task<boolean> {
  let hasFailed = false;
  const slice = () => {
    silenceConsole();
    const end = Math.min(budget(), explorer.work + SLICE_WORK);
    while (!hasFailed && explorer.work < end) hasFailed = explorer.explore();
    return hasFailed || explorer.work >= budget();
  };
  try {
    yield* repeat(slice);
    return hasFailed;
  } catch (error) {
    if (error instanceof HangError) return true;
    throw error;
  }
}
