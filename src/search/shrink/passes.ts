/** The passes that remove steps, operations and nodes from a scenario, shorten it and round its times. */

import type { ClientsOptions } from '../../scenario/sections/clients';
import { isClient } from '../../host/base/address';
import { InputError } from '../../common/input-error';
import { mustFinish } from '../../scenario/sections/apps';
import { traitsOfCheck } from '../../scenario/model/check-traits';
import { padsValues, workloadClientsOf } from '../../scenario/model/machines';
import type { Scenario } from '../../scenario/model/scenario';
import type { FaultStep } from '../../scenario/model/fault-plan';
import type { Faults } from '../../scenario/generated/validators';
import type { Script } from '../../scenario/sections/workload';
import { ClientRequestRecorder, materialize } from './materialize';
import { minimize, bisect } from '../../common/delta-debugging';
import { reduceSteps } from '../../run/reduce';
import type { Task } from '../../run/task';
import { hasPrograms, makesSystemCalls } from '../../scenario/model/under-test';
import {
  endingAt,
  roundingUnitsOf,
  type TimeField,
  unevenTimes,
  withRoundTimes,
} from '../plan/times';
import type { Trials } from './trials';
import { namedCalls, oneLongPause, withoutAudits } from './apps';
import {
  earlierEnd,
  fewerScheduleSteps,
  inExplorer,
  shorterSchedule,
  withSpareTime,
} from './schedule';
import { rounderFractions, withoutRoundingErrors } from './fractions';
import { milderFaults, simplestFaults } from './simplest-faults';
import { fewerServers } from './fewer-servers';
import { fewerNodes, fewerSettings } from './smaller-cluster';

/** The number of keys with scripted writes from which a run is shrunk like an episode run. */
const MANY_KEYS = 20;
/** A slow run is at first cut only to a multiple of this fraction, to leave effort for its steps. */
const COARSE_PARTS = 8;

export function* allPasses(trials: Trials): Task<void> {
  yield* trials.checkpoint();
  yield* withoutRoundingErrors(trials);
  const isCostly = makesSystemCalls(trials.smallest);
  if (isCostly) yield* simplestFaults(trials);
  const { durationTicks, schedule } = trials.smallest;
  if (schedule !== undefined) {
    if (!(yield* inExplorer(trials))) yield* untilStable(SCHEDULE_PASSES, trials);
    yield* withSpareTime(trials);
    return;
  }
  // In a shorter run, a step that was harmless may be enough to push a figure past its threshold.
  if (traitsOfCheck(trials.failure.check)?.property === 'performance') yield* fewerSteps(trials);
  if (trials.smallest.expect.some(({ check }) => check === 'recovers')) {
    // Other nodes, clients or settings would change the capacity, and show a different outage.
    yield* untilStable([shorter, fewerSteps, rounderTimes], trials);
    return;
  }
  if (trials.failure.check === 'conforms') {
    // A rule holds only for the times and the network of its case.
    yield* untilStable([shorter, fewerSteps], trials);
    return;
  }
  yield* withoutAudits(trials);
  yield* allOrNothing(trials);
  yield* oneEpisode(trials);
  yield* shorter(trials, isCostly ? COARSE_PARTS : Infinity);
  const { run } = trials.result;
  if (run !== undefined && !hasPrograms(run.scenario))
    yield* trials.attempt(() => materialize(run));
  yield* cheaperRuns(trials);
  yield* fewerSteps(trials);
  yield* fewerServers(trials);
  if (isCostly) yield* milderFaults(trials);
  yield* namedCalls(trials);
  yield* oneLongPause(trials, durationTicks);
  yield* asOperations(trials);
  yield* untilStable(PASSES, trials);
}

/** Repeats until no pass makes progress. Skips a pass if nothing has changed since it last ran. */
function* untilStable(passes: typeof PASSES, trials: Trials): Task<void> {
  const left = new Map<(typeof passes)[number], Scenario>();
  while (passes.some((pass) => left.get(pass) !== trials.smallest)) {
    for (const pass of passes) {
      if (trials.isExhausted) return;
      if (left.get(pass) !== trials.smallest) yield* pass(trials);
      left.set(pass, trials.smallest);
    }
  }
}

/**
 * The shrinking strategies, in the order tried. Those that make later trial runs faster come first.
 */
const PASSES = [
  fewerSteps,
  fewerServers,
  fewerClients,
  smallerBursts,
  fewerOperations,
  fewerMessageKinds,
  fewerNodes,
  fewerSettings,
  rounderTimes,
  rounderFractions,
  shorter,
];
/** The other passes would move the times and rename the nodes that a schedule's steps refer to. */
const SCHEDULE_PASSES = [
  shorterSchedule,
  earlierEnd,
  fewerScheduleSteps,
  fewerSteps,
  fewerOperations,
];

/** A search can afford only a few runs with dozens of knobs and steps, and a bug may need none of either. */
function* allOrNothing(trials: Trials): Task<void> {
  const { knobs, ...cluster } = trials.smallest.cluster;
  if (knobs === undefined) return;
  yield* trials.attempt(() => ({ ...trials.smallest, faults: [] }));
  yield* trials.attempt(() => ({ ...trials.smallest, cluster }));
}

/**
 * An episode run has hundreds of keys and steps, which are too many to try one by one. A failure
 * usually needs only a key that its check names, and the steps that affect that key.
 */
function* oneEpisode(trials: Trials): Task<void> {
  const whole = trials.smallest;
  const { workload } = whole;
  if ('course' in workload) return;
  const writes = workload.operations.filter(({ operation }) => operation !== 'read');
  const keys = [...new Set(writes.map(({ key }) => key))];
  if (keys.length < MANY_KEYS) return;
  const withKeys = (kept: readonly string[]) => {
    const operations = workload.operations.filter(({ key }) => kept.includes(key));
    return { ...whole, workload: { ...workload, operations } };
  };
  const named = keys.filter((key) => trials.result.keys?.includes(key));
  const isEnough = yield* trials.attempt(() => withKeys(named));
  if (isEnough) yield* trials.search(() => minimize(named), withKeys);
  yield* shorter(trials);
  const { clients: _clients, ...script } = trials.smallest.workload as Script;
  yield* trials.attempt(() => ({ ...trials.smallest, workload: script }));
  if (!isEnough) yield* fewerOperations(trials);
  const faults = trials.smallest.faults.filter(({ id }) => trials.result.idle?.has(id) !== true);
  yield* trials.attempt(() => ({ ...trials.smallest, faults }));
  yield* ownMembership(trials);
}

/** Restores the user's membership settings. The short intervals of a search can double a run's events. */
function* ownMembership(trials: Trials): Task<void> {
  const { smallest, written } = trials;
  const cluster = { ...smallest.cluster, membership: written.cluster.membership };
  yield* trials.attempt(() => ({ ...smallest, cluster }));
}

/**
 * Shortens the run in whole seconds, or in tens of ticks for course scenarios.
 * @param parts the number of lengths to choose from, unless the time of the violation is known
 */
function* shorter(trials: Trials, parts = Infinity): Task<void> {
  const whole = trials.smallest;
  const { durationTicks, tickMicros, apps = [] } = whole;
  // In a shorter run, such a program could fail for lack of time alone.
  if (apps.some(mustFinish)) return;
  const grain = tickMicros === undefined ? 10 : Math.max(1, Math.round(1_000_000 / tickMicros));
  const cutAt = (grains: number) => endingAt(whole, Math.min(grains * grain, durationTicks));
  let tooShort = 0;
  let enough = Math.ceil(durationTicks / grain);
  // The run can usually end at the violation, which two trials confirm.
  const likely = Math.floor((trials.result.tick ?? Infinity) / grain) + 1;
  for (const grains of [likely, likely - 1]) {
    if (grains <= tooShort || grains >= enough) continue;
    if (yield* trials.attempt(() => cutAt(grains))) enough = grains;
    else tooShort = grains;
  }
  const stride = Math.max(1, Math.ceil((enough - tooShort) / parts));
  const strides = () => bisect(0, Math.ceil((enough - tooShort) / stride));
  yield* trials.search(strides, (count) => cutAt(tooShort + count * stride));
}

/** Runs with the preset are slow, so the user's slower membership returns as early as it can. */
function* cheaperRuns(trials: Trials): Task<void> {
  const { smallest } = trials;
  if (smallest.cluster.preset === undefined || workloadClientsOf(smallest) === undefined) return;
  for (const pass of [fewerSteps, fewerClients, shorter]) {
    yield* ownMembership(trials);
    yield* pass(trials);
  }
}

export function* fewerSteps(trials: Trials): Task<void> {
  const whole = trials.smallest;
  const startOf = (step: FaultStep) => ('at' in step ? step.at : (step.first ?? 0));
  yield* trials.search(
    () => reduceSteps(whole.faults, startOf),
    (faults) => ({ ...whole, faults }),
  );
}

/**
 * Tries to replace the workload clients with an explicit list of the operations that they sent. If
 * that does not reproduce the failure, tries the operations on one key at a time.
 */
function* asOperations(trials: Trials): Task<void> {
  yield* tinyValues(trials);
  const whole = trials.smallest;
  const { workload } = whole;
  // A list would spell out every padded value.
  if ('course' in workload || workload.clients === undefined || padsValues(whole)) return;
  const asked = new ClientRequestRecorder();
  yield* trials.observe(asked);
  const all = [...workload.operations, ...asked.operations];
  const { announcements } = workload;
  const hasOtherClients = whole.apps !== undefined || whole.cluster.coordinator === 'client';
  const faults = hasOtherClients ? whole.faults : whole.faults.flatMap(withoutClients);
  for (const wanted of [undefined, ...new Set(all.map(({ key }) => key))]) {
    const operations = all.filter(({ key }) => key === (wanted ?? key));
    const make = () => ({ ...whole, faults, workload: { announcements, operations } });
    if (yield* trials.attempt(make)) return;
  }
}

function* tinyValues(trials: Trials): Task<void> {
  const { smallest } = trials;
  if (!padsValues(smallest)) return;
  const workload = smallest.workload as Script;
  const { valueSize: _valueSize, ...clients } = workload.clients!;
  yield* trials.attempt(() => ({ ...smallest, workload: { ...workload, clients } }));
}

/** Removes the clients from a partition, which would be invalid without them. */
function withoutClients(step: FaultStep): FaultStep[] {
  if (!('partition' in step)) return [step];
  const partition = step.partition
    .map((group) =>
      'nodes' in group ? { nodes: group.nodes.filter((node) => !isClient(node)) } : group,
    )
    .filter((group) => !('nodes' in group) || group.nodes.length > 0);
  return partition.length < 2 ? [] : [{ ...step, partition }];
}

/**
 * Reduces the number of clients, the number of keys and the request rate. This shrinks the workload
 * when it cannot be replaced by a list of operations, such as when the failure needs client
 * retries.
 */
function* fewerClients(trials: Trials): Task<void> {
  const whole = trials.smallest;
  const { workload } = whole;
  if ('course' in workload || workload.clients === undefined) return;
  const { count: clientCount, keys: keySet } = workload.clients;
  const withClients = (change: (clients: ClientsOptions) => Partial<ClientsOptions>) => {
    const { smallest } = trials;
    const { clients, ...others } = smallest.workload as Script;
    return { ...smallest, workload: { ...others, clients: { ...clients!, ...change(clients!) } } };
  };
  yield* trials.search(
    () => bisect(0, clientCount),
    (count) =>
      withClients(({ libraryCount = 0, grpcCount = 0 }) => ({
        count,
        ...(libraryCount > count && { libraryCount: count }),
        ...(grpcCount > 0 && { grpcCount: Math.min(grpcCount, Math.max(0, count - libraryCount)) }),
      })),
  );
  yield* trials.search(
    () => bisect(0, keySet.count),
    (count) => withClients(({ keys }) => ({ keys: { ...keys, count } })),
  );
  const slower = () =>
    withClients(({ intervalTicks }) => {
      if (intervalTicks > whole.durationTicks)
        throw new InputError('clients', 'would send no requests');
      return { intervalTicks: 2 * Math.ceil(intervalTicks) };
    });
  while (yield* trials.attempt(slower));
}

/** Reduces the keys and the requests of each `burst` step. */
function* smallerBursts(trials: Trials): Task<void> {
  for (const [i, step] of trials.smallest.faults.entries()) {
    if (!('burst' in step)) continue;
    const changed = (change: Partial<Faults['burst']>) => {
      const { faults } = trials.smallest;
      return {
        ...trials.smallest,
        faults: faults.with(i, { ...(faults[i] as typeof step), ...change }),
      };
    };
    const { keys: allKeys = [], count: most = 0 } = step;
    yield* trials.search(
      () => minimize(allKeys),
      (keys) => changed({ keys }),
    );
    yield* trials.search(
      () => bisect(0, most),
      (count) => changed({ count }),
    );
  }
}

function* fewerMessageKinds(trials: Trials): Task<void> {
  for (const [i, step] of trials.smallest.faults.entries()) {
    if (!('link' in step) || step.messages === undefined) continue;
    const whole = trials.smallest;
    const kinds = step.messages;
    yield* trials.search(
      () => minimize(kinds),
      (messages) => {
        return { ...whole, faults: whole.faults.with(i, { ...step, messages }) };
      },
    );
  }
}

export function* fewerOperations(trials: Trials): Task<void> {
  const whole = trials.smallest;
  const { workload } = whole;
  if (!('operations' in workload)) return;
  const keys = [...new Set(workload.operations.map(({ key }) => key))];
  yield* trials.search(
    () => minimize(keys),
    (kept) => {
      const operations = workload.operations.filter(({ key }) => kept.includes(key));
      return { ...whole, workload: { ...workload, operations } };
    },
  );
  const { smallest } = trials;
  const left = (smallest.workload as typeof workload).operations;
  yield* trials.search(
    () => minimize(left),
    (operations) => {
      return { ...smallest, workload: { ...workload, announcements: [], operations } };
    },
  );
}

export function* rounderTimes(
  trials: Trials,
  mayRound: (time: TimeField) => boolean = () => true,
): Task<void> {
  for (const grain of roundingUnitsOf(trials.smallest)) {
    const whole = trials.smallest;
    const uneven = unevenTimes(whole, grain).filter(mayRound);
    yield* trials.search(
      () => minimize(uneven),
      (kept) => {
        const rounded = uneven.filter((place) => !kept.includes(place));
        return withRoundTimes(whole, rounded, grain);
      },
    );
  }
}
