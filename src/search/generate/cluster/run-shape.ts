/**
 * Chooses what a run tests. Under unrestricted faults, few requests have a
 * healthy quorum, so some runs restrict the faults in order to test availability.
 */

import { spareRoundTripTicks } from '../../../analysis/state/cluster-health';
import { type Scenario, startingNodes } from '../../../scenario/model/scenario';
import { maxClockSkew } from './clock-skew';
import type { RandomRoot } from '../../../simulation/random';
import { exceedsTolerance, isSafe, losesData } from '../../plan/fault-tolerance';
import { lastingFaultsOf } from '../../plan/lasting-faults';
import { roundTripTicksOf } from './fault-targets';
import { OVERLAP_WAVE_ROUND_TRIPS } from './overlap';
import { oneOf } from '../random-choice';
import { allowsGeneratedOperations } from './workload';

export type RunShape =
  /** Any node can have any fault, and temporary faults end before the run does. */
  | 'recovery'
  /** The faults of a majority end, and those of the other nodes never do. */
  | 'liveness'
  /** There is one kind of fault, in most runs on only one node. */
  | 'single fault'
  /** Many keys get a few close operations each, while each link has its own faults. */
  | 'episodes'
  /** Streams, rebuilds, purges and compactions run at once, while messages stall and nodes crash. */
  | 'overlap'
  /** One node or zone restarts after another, under steady load. */
  | 'rolling restart';

/** One run in this many has episodes. They cost more than others, which must keep most of the time. */
const RUNS_PER_EPISODE_RUN = 5;
/** One in this many of the other runs is an overlap run. */
const RUNS_PER_OVERLAP_RUN = 3;

/** Whether the settings guarantee that a healthy quorum serves every request. */
export function promisesAvailability(scenario: Scenario): boolean {
  const { preset, store } = scenario.cluster;
  if (preset === undefined || store?.atomic !== true) return false;
  const maxSkew = store.clockGuard === true ? Infinity : (store.maxClockOffsetTicks ?? Infinity);
  if (maxClockSkew(scenario.faults, scenario.durationTicks) > maxSkew) return false;
  return isSafe(scenario) && spareRoundTripTicks(scenario) > 0;
}

/** Episodes have concurrent operations, so the settings or the clients must allow for those. */
function allowsEpisodes(scenario: Scenario): boolean {
  const { cluster, workload } = scenario;
  if (cluster.store === undefined || 'course' in workload) return false;
  if (!allowsGeneratedOperations(cluster)) return false;
  if (startingNodes(cluster).length < 2 || exceedsTolerance(scenario)) return false;
  return isSafe(scenario) || (workload.clients?.count ?? 0) > 1;
}

/** Faults get over half of a run, which must fit a few waves. `failedRemoved` needs a lasting crash. */
function allowsOverlap(scenario: Scenario): boolean {
  const waveTicks = OVERLAP_WAVE_ROUND_TRIPS.min * roundTripTicksOf(scenario);
  return (
    scenario.durationTicks >= 6 * waveTicks &&
    scenario.expect.every(({ check }) => check !== 'failedRemoved')
  );
}

/** Whether one more node may fail, while the others must keep serving. */
function hasSpareNode(scenario: Scenario): boolean {
  const { stopsNodes, separatesNodes } = lastingFaultsOf(scenario);
  return (
    promisesAvailability(scenario) &&
    scenario.cluster.cpu === undefined &&
    !('course' in scenario.workload) &&
    startingNodes(scenario.cluster).length >= 3 &&
    !(stopsNodes || separatesNodes || losesData(scenario) || exceedsTolerance(scenario))
  );
}

const IS_ALLOWED: Readonly<Record<RunShape, (scenario: Scenario) => boolean>> = {
  recovery: () => true,
  liveness: hasSpareNode,
  'single fault': hasSpareNode,
  'rolling restart': hasSpareNode,
  episodes: allowsEpisodes,
  overlap: (scenario) => hasSpareNode(scenario) && allowsOverlap(scenario),
};

/** @param due the shape whose turn it is, if seeds take turns */
export function runShapeOf(scenario: Scenario, random: RandomRoot, due?: RunShape): RunShape {
  const shape = due ?? drawShape(scenario, random);
  return IS_ALLOWED[shape](scenario) ? shape : 'recovery';
}

function drawShape(scenario: Scenario, random: RandomRoot): RunShape {
  const isDrawn = (shape: RunShape, stream: string, runs: number) =>
    random.stream(stream).below(runs) === 0 && IS_ALLOWED[shape](scenario);
  if (isDrawn('episodes', 'search: episode run', RUNS_PER_EPISODE_RUN)) return 'episodes';
  if (isDrawn('overlap', 'search: overlap run', RUNS_PER_OVERLAP_RUN)) return 'overlap';
  return oneOf(random.stream('search: shape'), [
    'recovery',
    'recovery',
    'liveness',
    'single fault',
  ]);
}
