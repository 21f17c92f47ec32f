/** Reduces timeouts and limits at random, so that normally rare code paths run often. */

import { type MembershipOptions, parameterOf } from '../../node/membership/parameters';
import { protocolOf } from '../../node/membership/protocols';
import { numberIn, withNumbers } from '../../scenario/parts/field-ranges';
import type { Scenario } from '../../scenario/model/scenario';
import type { RandomRoot } from '../../simulation/random';
import { logUniform } from './random-choice';

/** An absolute value, or a multiple of the round-trip time. */
type Size = number | { readonly roundTrips: number };

interface Limit {
  readonly field: readonly string[];
  readonly min: Size;
  /** Upper bound of the generated value; the scenario's own value by default. */
  readonly max?: number;
}

/** The settings to reduce. A generated value never exceeds the scenario's own. */
const LIMITS: readonly Limit[] = [
  // Causes compaction, and crashes during it, even in a short run.
  { field: ['cluster', 'storage', 'snapshotEvery'], min: 2, max: 60 },
  // Causes operations to time out.
  { field: ['cluster', 'store', 'operationTimeoutTicks'], min: { roundTrips: 2 } },
  // Causes re-replicated records and hints to be sent more than once.
  { field: ['cluster', 'store', 'offerRetryTicks'], min: { roundTrips: 1 } },
  // Causes tombstones to be purged during writes.
  { field: ['cluster', 'store', 'graceTicks'], min: { roundTrips: 2 } },
  // Causes anti-entropy to run during writes.
  { field: ['cluster', 'store', 'antiEntropy', 'everyTicks'], min: { roundTrips: 20 } },
  // Causes replica outages to outlast the hint window.
  { field: ['cluster', 'store', 'hints', 'windowTicks'], min: { roundTrips: 1 } },
  // Gives suspected nodes little time to refute the suspicion.
  { field: ['cluster', 'membership', 'awarenessMax'], min: 1 },
  { field: ['cluster', 'membership', 'suspicionMaxTimeoutMult'], min: 1 },
  // Produces a very unbalanced ring.
  { field: ['cluster', 'ring', 'tokens'], min: 1 },
  // Causes lists to be split across several messages.
  { field: ['network', 'maxMessageBytes'], min: 1500 },
];

/** Reduces each limit in half of the runs. */
export function withSmallLimits(
  scenario: Scenario,
  random: RandomRoot,
  roundTripTicks: number,
): Scenario {
  const sizeOf = (size: Size) =>
    typeof size === 'number' ? size : size.roundTrips * roundTripTicks;
  return LIMITS.reduce(
    (limited, { field, min, max = Infinity }) => {
      const low = sizeOf(min);
      const high = Math.min(numberIn(scenario, field) ?? 0, max);
      const draw = random.stream(`search: ${field.join('.')}`);
      if (high <= low || draw.below(2) === 0) return limited;
      return withNumbers(limited, [{ field, low, high }], () => logUniform(draw, low, high));
    },
    withSlowDisks(withFastMembership(scenario, roundTripTicks), random, roundTripTicks),
  );
}

/**
 * Scales down all membership intervals by one factor, as far as the round-trip time allows. The
 * cluster then converges sooner, which shortens the run.
 */
function withFastMembership(scenario: Scenario, roundTripTicks: number): Scenario {
  const { membership } = scenario.cluster;
  const answerTicks = ['probeTimeoutTicks', 'periodTicks']
    .map((name) => Number(parameterOf(membership, name) ?? 0))
    .find((ticks) => ticks > 0);
  const faster = Math.floor((answerTicks ?? 0) / roundTripTicks);
  if (faster < 2) return scenario;
  const times = Object.entries(protocolOf(membership).parameters).flatMap(([name, { kind }]) => {
    const ticks = kind === 'time' ? Number(parameterOf(membership, name)) : 0;
    return ticks === 0 ? [] : [[name, Math.ceil(ticks / faster)]];
  });
  // Shorten the interval at which nodes try to reconnect to removed members, as in Serf. Nothing
  // else contacts them, and the default is long.
  const heal =
    parameterOf(membership, 'heal') === true ? { healIntervalTicks: 10 * roundTripTicks } : {};
  const fast = { ...membership, ...Object.fromEntries(times), ...heal } as MembershipOptions;
  return { ...scenario, cluster: { ...scenario.cluster, membership: fast } };
}

/** Slows down fsync, so that power failures interrupt writes. */
function withSlowDisks(scenario: Scenario, random: RandomRoot, mostTicks: number): Scenario {
  const { disk, cluster } = scenario;
  const draw = random.stream('search: disk');
  if (cluster.storage?.kind !== 'log' || draw.below(2) === 0) return scenario;
  const fsyncTicks = (disk.fsyncTicks ?? 0) + logUniform(draw, 1, mostTicks);
  return { ...scenario, disk: { ...disk, fsyncTicks } };
}
