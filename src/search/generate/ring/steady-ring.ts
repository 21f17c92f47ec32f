/**
 * The run that tests quorums. Its faults touch only the store's messages, so the ring stays as it is,
 * and overlapping quorums must return every acknowledged write. Some of its writes are simultaneous.
 */

import { nodeName } from '../../../host/base/address';
import type { Stream } from '../../../simulation/random';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import { workloadClientsOf } from '../../../scenario/model/machines';
import type { OperationStep } from '../../../scenario/sections/workload';
import { guaranteedChecks } from '../../plan/guaranteed-checks';
import { byLink, LINK_KINDS } from '../cluster/episode-kinds';
import { episodesOf } from '../cluster/episodes';
import { withGeneratedWorkload } from '../cluster/workload';
import type { FaultKinds, Period } from '../fault-kind';
import { logUniform, someOf } from '../random-choice';
import {
  blackoutOf,
  FRESH_READS,
  type RingPlan,
  type RingSetting,
  survivesBlackout,
} from './ring-run';

const WAVES = 4;
const EPISODES_PER_WAVE = 12;
const WAVE_ROUND_TRIPS = { min: 12, max: 48 };
const TIES_PER_WAVE = 3;
const LAST_KEYS = 16;
/** One sync ends before the power fails. It does not cover the writes that arrived while it ran. */
const SYNC_SHARE = 0.55;

const KINDS: FaultKinds = {
  ...LINK_KINDS,
  'duplicates by link': {
    needs: ['duplicate'],
    steps: (draw, span, targets) => byLink(draw, span, targets, () => ({ duplicate: 1 })),
  },
};

export function steadyRing(setting: RingSetting): RingPlan | undefined {
  const { scenario, random, targets, allows } = setting;
  const kinds = Object.entries(KINDS).filter(([, { needs }]) => allows(...needs));
  const clients = workloadClientsOf(withGeneratedWorkload(scenario, random));
  if (kinds.length === 0 || !clients) return undefined;
  const draw = random.stream('search: steady ring');
  const ticks =
    targets.roundTripTicks * logUniform(draw, WAVE_ROUND_TRIPS.min, WAVE_ROUND_TRIPS.max);
  const waves = Array.from({ length: WAVES }, (_, i): Period => {
    return { at: targets.firstTick + i * ticks, ticks };
  });
  // One kind can hide the effect of another, so each wave has only some.
  const faults = waves.flatMap((wave, i) =>
    kinds.flatMap(([name, kind]) => {
      const span = { ...wave, id: `generated ${name} ${i + 1}`, since: wave.at };
      return draw.below(3) === 0 ? [] : kind.steps(draw, span, targets);
    }),
  );
  const operations = episodesOf(scenario, waves, draw, {
    mix: clients.mix,
    perWave: EPISODES_PER_WAVE,
    isSimultaneous: () => draw.below(3) === 0,
  });
  if (scenario.cluster.customStore) operations.push(...ties(setting, waves, draw));
  // A store must not take an empty value for a missing one.
  operations.push({
    id: 'empty value',
    at: targets.firstTick,
    operation: 'put',
    key: 'empty',
    value: '',
  });
  const calmAt = targets.firstTick + (WAVES + 1) * ticks + targets.shortTicks;
  const last = blackout(setting, calmAt, clients.mix.delete > 0);
  return {
    faults: [...faults, ...(last?.faults ?? [])],
    operations: [...operations, ...(last?.operations ?? [])],
    endTick: last?.endTick ?? calmAt,
    quorumChecks: scenario.cluster.customStore ? FRESH_READS : guaranteedChecks(scenario),
  };
}

/** Lists pairs of puts that start in one tick on two nodes, and that every replica must execute. */
function ties(
  { scenario, targets }: RingSetting,
  waves: readonly Period[],
  draw: Stream,
): OperationStep[] {
  const quorum = scenario.cluster.store!.replicas;
  return waves.flatMap(({ at }, wave) =>
    Array.from({ length: TIES_PER_WAVE }, (_, i) => `tie${wave * TIES_PER_WAVE + i + 1}`).flatMap(
      (key) =>
        someOf(draw, targets.nodes, 2).map((coordinator): OperationStep => {
          const value = `from ${nodeName(coordinator)}`;
          return {
            id: `${key} ${value}`,
            at: at + 1,
            operation: 'put',
            key,
            value,
            coordinator,
            quorum,
          };
        }),
    ),
  );
}

/**
 * Cuts the power of all nodes after two kinds of write: some that one node misses, and some whose syncs
 * are slow. The ring then forms again as it was, so the final reads must find every acknowledged write.
 */
function blackout(setting: RingSetting, at: number, mayDelete: boolean): RingPlan | undefined {
  if (!survivesBlackout(setting)) return undefined;
  const { nodes, victim, storeMessages: messages, roundTripTicks, shortTicks } = setting.targets;
  const coordinator = nodes.find((node) => node !== victim)!;
  const phaseTicks = LAST_KEYS * roundTripTicks + shortTicks;
  const writes = (phase: number, gapTicks: number, prefix: string, deletes = false) =>
    Array.from({ length: LAST_KEYS }, (_, i): OperationStep => {
      const step = { id: `last write ${phase}.${i + 1}`, key: `${prefix}${i + 1}`, coordinator };
      const timed = { ...step, at: at + phase * phaseTicks + i * gapTicks };
      if (deletes && i % 2 === 0) return { ...timed, operation: 'delete', value: '' };
      return { ...timed, operation: 'put', value: `${phase}.${i + 1}` };
    });
  const gapTicks = Math.ceil(roundTripTicks / 4);
  const slowAt = at + 2 * phaseTicks;
  const cutAt = slowAt + LAST_KEYS * gapTicks;
  const missed: FaultStep = {
    id: 'generated missed writes',
    at: at + phaseTicks - 1,
    link: { loss: 1 },
    to: { nodes: [victim] },
    messages,
    for: cutAt - at - phaseTicks + 1,
  };
  const mayMiss = setting.allows('loss', 'partition') && messages.length > 0;
  return {
    faults: [
      ...(mayMiss ? [missed] : []),
      ...blackoutOf(setting, nodes, slowAt, cutAt, SYNC_SHARE),
    ],
    operations: [
      ...writes(0, roundTripTicks, 'missed'),
      ...writes(1, roundTripTicks, 'missed', mayDelete),
      ...writes(2, gapTicks, 'last'),
    ],
    endTick: cutAt + 2,
  };
}
