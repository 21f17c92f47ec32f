/**
 * Generates the operations of an episode run. An episode is a few close operations on a key of its
 * own. Nothing else writes that key, so the final read of the run still sees any damage. Episodes
 * come in waves, and each wave has its own faults.
 */

import type { Address } from '../../../host/base/address';
import { ATOMIC_OPERATIONS, type OperationName } from '../../../hash-table/messages/store-messages';
import { ringOf } from '../../../hash-table/ring/placement/initial-ring';
import { ringPlan, type Scenario, startingNodes } from '../../../scenario/model/scenario';
import type { ClientsOptions } from '../../../scenario/sections/clients';
import {
  isWithoutValue,
  type OperationStep,
  type Script,
} from '../../../scenario/sections/workload';
import type { RandomRoot, Stream } from '../../../simulation/random';
import type { FaultTargets, Period } from '../fault-kind';
import { roundTripTicksOf } from './fault-targets';
import { logUniform, oneOf, someOf } from '../random-choice';

const EPISODES = 200;
const EPISODES_PER_WAVE_MAX = 50;
const OPERATIONS = { min: 3, max: 5 };
const WAVES_MAX = 20;
/** The shortest wave fits a few operations in a row, and the longest also fits retries and repair. */
const WAVE_ROUND_TRIPS = { min: 8, max: 127 };
const WRITES = ['put', 'update', 'delete', ...ATOMIC_OPERATIONS] as const;

/** Divides the time that faults have into waves of equal length. */
export function wavesOf(
  random: RandomRoot,
  targets: FaultTargets,
  { min, max } = WAVE_ROUND_TRIPS,
): Period[] {
  const { firstTick, firstFaultTick, lastTick, roundTripTicks } = targets;
  const available = lastTick - Math.max(firstTick, firstFaultTick);
  const most = Math.min(max, Math.floor(available / roundTripTicks));
  if (most < min) return [];
  const ticks = roundTripTicks * logUniform(random.stream('search: waves'), min, most);
  const length = Math.min(WAVES_MAX, Math.floor(available / ticks));
  return Array.from({ length }, (_, i) => ({ at: lastTick - (length - i) * ticks, ticks }));
}

/** Adds episodes with the operations of the clients' mix. */
export function withEpisodes(
  scenario: Scenario,
  waves: readonly Period[],
  random: RandomRoot,
): Scenario['workload'] {
  const { durationTicks, workload: written } = scenario;
  if (waves.length === 0) return written;
  const workload = written as Required<Script>;
  const { mix, ttlTicks, firstTick } = workload.clients;
  const taken = new Set(workload.operations.flatMap(({ id, key }) => [id.split('.')[0], key]));
  // A short scenario gets fewer, so that its other runs keep most of the time.
  const count = Math.min(EPISODES, durationTicks / roundTripTicksOf(scenario));
  const perWave = Math.min(EPISODES_PER_WAVE_MAX, Math.floor(count / waves.length));
  const episodes = episodesOf(scenario, waves, random.stream('search: episodes'), {
    mix,
    ttlTicks,
    firstTick,
    taken,
    perWave,
  });
  return { ...workload, operations: [...workload.operations, ...episodes] };
}

interface EpisodeOptions extends Pick<ClientsOptions, 'mix'> {
  readonly ttlTicks?: number | undefined;
  readonly firstTick?: number;
  /** The keys and IDs that are in use. */
  readonly taken?: ReadonlySet<string | undefined>;
  readonly perWave: number;
  /** Decides for each episode whether its operations all start in one tick. */
  readonly isSimultaneous?: () => boolean;
}

export function episodesOf(
  { cluster }: Scenario,
  waves: readonly Period[],
  draw: Stream,
  { mix, ttlTicks, firstTick = 0, taken, perWave, isSimultaneous }: EpisodeOptions,
): OperationStep[] {
  const operations: OperationStep[] = [];
  const coordinatorsOf = coordinatorChooser(draw, cluster);
  let number = 0;
  for (const wave of waves) {
    const choices = choicesOf(draw, mix);
    const waveGapTicks = logUniform(draw, Math.ceil(wave.ticks / 32), Math.ceil(wave.ticks / 6));
    for (let i = 0; i < perWave; i++) {
      const key = `e${++number}`;
      if (taken?.has(key) === true) continue;
      const at = wave.at + draw.integer(1, Math.ceil(wave.ticks / 3));
      // A store need not be ready before the scenario's clients start.
      if (at < firstTick) continue;
      const coordinators = coordinatorsOf(key);
      const gapTicks = isSimultaneous?.() === true ? 0 : waveGapTicks;
      operations.push(...episode(draw, { key, coordinators, at, gapTicks, choices, ttlTicks }));
    }
  }
  return operations;
}

/** Picks the operations of a wave. With few kinds, a particular sequence of them is more likely. */
function choicesOf(draw: Stream, mix: ClientsOptions['mix']): OperationName[] {
  const writes = WRITES.filter((name) => (mix[name] ?? 0) > 0);
  const main = writes[0] ?? 'read';
  const reads = Array<OperationName>(oneOf(draw, [0, 1, 1, 8])).fill('read');
  return [main, main, ...someOf(draw, writes, draw.below(3)), ...reads];
}

/** Operations conflict most if each goes through a different replica of their key. */
function coordinatorChooser(
  draw: Stream,
  cluster: Scenario['cluster'],
): (key: string) => Address[] {
  if ((cluster.coordinator ?? 'node') !== 'node') return () => [];
  const nodes = startingNodes(cluster);
  const { space, owners } = ringPlan(cluster);
  const ring = owners && ringOf(space, owners);
  return (key) => {
    const replicas = ring
      ?.preferenceList(key, cluster.store!.replicas)
      .map(({ address }) => address);
    return someOf(
      draw,
      replicas === undefined || draw.below(4) === 0 ? nodes : replicas,
      OPERATIONS.max,
    );
  };
}

interface Episode {
  readonly key: string;
  /** The nodes that receive the operations in turn; empty if nodes do not coordinate. */
  readonly coordinators: readonly Address[];
  readonly at: number;
  /** The longest time between two operations. */
  readonly gapTicks: number;
  readonly choices: readonly OperationName[];
  readonly ttlTicks: number | undefined;
}

function episode(
  draw: Stream,
  { key, coordinators, at, gapTicks, choices, ttlTicks }: Episode,
): OperationStep[] {
  // As in the clients' workload, a key is created first unless puts can do that.
  const writes = choices.filter((name) => name !== 'read');
  const first = choices.includes('put') ? oneOf(draw, writes) : 'create';
  let expected = '';
  return Array.from({ length: draw.integer(OPERATIONS.min, OPERATIONS.max) }, (_, i) => {
    const operation = i === 0 ? first : oneOf(draw, choices);
    if (i > 0 && gapTicks > 0) at += draw.integer(1, gapTicks);
    const coordinator = coordinators[i % coordinators.length];
    const step = {
      id: `${key}.${i + 1}`,
      at,
      operation,
      key,
      ...(coordinator !== undefined && { coordinator }),
    };
    if (isWithoutValue(operation)) return { ...step, value: operation === 'increment' ? '1' : '' };
    const condition = operation === 'compareAndSet' && { expected };
    // Values are unique in the run, and leave room for increments.
    expected = `${key.slice(1)}${i + 1}0`;
    return { ...step, value: expected, ...condition, ...(ttlTicks !== undefined && { ttlTicks }) };
  });
}
