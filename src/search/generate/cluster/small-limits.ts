/** Reduces timeouts and limits at random, so that normally rare code paths run often. */

import { FAILOVER_FACTOR, ROUND_TRIPS_PER_TIMEOUT } from '../../../analysis/state/cluster-health';
import { hasWal } from '../../../hash-table/storage/storage-options';
import { type MembershipOptions, parameterOf } from '../../../membership/core/parameters';
import { protocolOf } from '../../../membership/protocols';
import { numberIn, withNumbers } from '../../../scenario/values/field-ranges';
import type { Scenario } from '../../../scenario/model/scenario';
import { hasUserCode } from '../../../scenario/model/under-test';
import { COURSE_MESSAGE_BYTES } from '../../../simulation/network/emulnet';
import type { RandomRoot } from '../../../simulation/random';
import { logUniform } from '../random-choice';
import { snapshotsOften } from './fault-targets';
import type { RunShape } from './run-shape';

/** How many consecutive failure detections a run should have time for. */
const DETECTIONS = 8;

/** A setting's value, given as a plain number or as a multiple of the request round-trip time. */
type Size = number | { readonly roundTrips: number };

interface Limit {
  readonly field: readonly string[];
  readonly min: Size;
  /** Upper bound of the generated value; the scenario's own value by default. */
  readonly max?: number;
  /** Whether a lower value makes requests fail, so that runs that test availability keep it. */
  readonly causesErrors?: true;
}

/**
 * The settings that a search may lower at random. It never raises one above its value in the
 * scenario.
 */
const LIMITS: readonly Limit[] = [
  // Frequent snapshots let even a short run exercise WAL compaction and crashes during it.
  { field: ['cluster', 'storage', 'snapshotEvery'], min: 2, max: 60 },
  // A short timeout makes operations time out.
  {
    field: ['cluster', 'store', 'operationTimeoutTicks'],
    min: { roundTrips: 2 },
    causesErrors: true,
  },
  // A short retry interval makes nodes send re-replicated records and hints more than once.
  { field: ['cluster', 'store', 'offerRetryTicks'], min: { roundTrips: 1 } },
  // A short grace period makes nodes purge tombstones while writes are in flight.
  { field: ['cluster', 'store', 'graceTicks'], min: { roundTrips: 2 }, causesErrors: true },
  // A short interval makes anti-entropy run while writes are in flight.
  { field: ['cluster', 'store', 'antiEntropy', 'everyTicks'], min: { roundTrips: 20 } },
  // A short hint window makes hints expire before a failed replica returns.
  { field: ['cluster', 'store', 'hints', 'windowTicks'], min: { roundTrips: 1 } },
  // A low cap on Lifeguard's local health multiplier makes slow nodes suspect their peers sooner.
  { field: ['cluster', 'membership', 'awarenessMax'], min: 1 },
  { field: ['cluster', 'membership', 'suspicionMaxTimeoutMult'], min: 1 },
  // Few tokens per node make the ring very unbalanced.
  { field: ['cluster', 'ring', 'tokens'], min: 1 },
  // A small message size limit forces nodes to split long lists across several messages.
  { field: ['network', 'maxMessageBytes'], min: 1500 },
];

/**
 * Returns the scenario with each setting in `LIMITS` lowered, with probability 1/2, to a random
 * value.
 */
export function withSmallLimits(
  scenario: Scenario,
  random: RandomRoot,
  roundTripTicks: number,
  shape: RunShape,
): Scenario {
  const sizeOf = (size: Size) =>
    typeof size === 'number' ? size : size.roundTrips * roundTripTicks;
  // The built-in protocols work with any size limit, but the user's code need not.
  const unset = hasUserCode(scenario) ? {} : { maxMessageBytes: COURSE_MESSAGE_BYTES };
  const own = { ...scenario, network: { ...unset, ...scenario.network } };
  const limited = LIMITS.filter(
    ({ causesErrors }) => shape === 'recovery' || causesErrors !== true,
  ).reduce(
    (before, { field, min, max = Infinity }) => {
      const low = sizeOf(min);
      const high = Math.min(numberIn(own, field) ?? 0, max);
      const draw = random.stream(`search: ${field.join('.')}`);
      if (high <= low || draw.below(2) === 0) return before;
      return withNumbers(before, [{ field, low, high }], () => logUniform(draw, low, high));
    },
    withFastMembership(scenario, roundTripTicks),
  );
  const slowestTicks = slowestSyncOf(scenario, snapshotsOften(limited));
  return withSlowDisks(withCopyOnWrite(limited, random), random, roundTripTicks, slowestTicks);
}

/** With frequent snapshots, a contended write has time for a failover only if syncs are this fast. */
function slowestSyncOf({ cluster: { preset, store } }: Scenario, hasSnapshots: boolean): number {
  if (preset === undefined || store === undefined || !hasSnapshots) return Infinity;
  const syncs = 2 * FAILOVER_FACTOR * ROUND_TRIPS_PER_TIMEOUT.contended;
  return Math.floor(store.operationTimeoutTicks / syncs);
}

/** A failed fsync loses unsynced writes, so the node must not have acknowledged any. */
function withCopyOnWrite(scenario: Scenario, random: RandomRoot): Scenario {
  const { preset, storage } = scenario.cluster;
  const isTolerated = preset !== undefined && hasWal(storage) && storage.fsync !== 'never';
  if (!isTolerated || random.stream('search: copy-on-write').below(2) === 0) return scenario;
  return { ...scenario, disk: { copyOnWrite: true, ...scenario.disk } };
}

/**
 * Scales down all membership intervals by one factor, until `DETECTIONS` failure detections fit
 * into the run or the round-trip time allows no more. Shorter intervals would only add messages.
 */
export function withFastMembership(scenario: Scenario, roundTripTicks: number): Scenario {
  const { membership, nodes } = scenario.cluster;
  const answerTicks = ['probeTimeoutTicks', 'periodTicks']
    .map((name) => Number(parameterOf(membership, name) ?? 0))
    .find((ticks) => ticks > 0);
  const noticeTicks = protocolOf(membership).noticeTicks(membership, nodes, scenario.tickMicros);
  const faster = Math.min(
    Math.floor((answerTicks ?? 0) / roundTripTicks),
    Math.ceil((DETECTIONS * noticeTicks) / scenario.durationTicks),
  );
  if (faster < 2) return scenario;
  const times = Object.entries(protocolOf(membership).parameters).flatMap(([name, { kind }]) => {
    const ticks = kind === 'time' ? Number(parameterOf(membership, name)) : 0;
    return ticks === 0 ? [] : [[name, Math.ceil(ticks / faster)]];
  });
  // Shorten the interval at which nodes try to reconnect to removed members. After a partition,
  // only these attempts can merge the cluster again, and the default interval is long.
  const hasInterval = parameterOf(membership, 'heal') === true && 'healIntervalTicks' in membership;
  const heal = hasInterval ? { healIntervalTicks: 10 * roundTripTicks } : {};
  const fast = { ...membership, ...Object.fromEntries(times), ...heal } as MembershipOptions;
  return { ...scenario, cluster: { ...scenario.cluster, membership: fast } };
}

/** Slows down fsync, so that power failures interrupt writes, but not so much that all writes time out. */
function withSlowDisks(
  scenario: Scenario,
  random: RandomRoot,
  roundTripTicks: number,
  slowestTicks: number,
): Scenario {
  const { disk, cluster } = scenario;
  const draw = random.stream('search: disk');
  const spareTicks = (cluster.store?.operationTimeoutTicks ?? 0) - roundTripTicks;
  const maxTicks = Math.min(roundTripTicks, slowestTicks, Math.floor(spareTicks / 4));
  if (!hasWal(cluster.storage) || maxTicks < 1 || draw.below(2) === 0) return scenario;
  const fsyncTicks = (disk.fsyncTicks ?? 0) + logUniform(draw, 1, maxTicks);
  return { ...scenario, disk: { ...disk, fsyncTicks } };
}
