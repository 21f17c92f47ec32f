/**
 * The run that tests quorums. Its faults touch only the store's messages, so the ring stays as it is,
 * and overlapping quorums must return every acknowledged write. Some of its writes are simultaneous.
 */

import { hasWal } from '../../../hash-table/storage/storage-options';
import { storeBehind } from '../../../plugins/running/attached-store';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import { workloadClientsOf } from '../../../scenario/model/machines';
import type { OperationStep } from '../../../scenario/parts/workload';
import { syncsItsLog } from '../../fault-tolerance';
import { guaranteedChecks } from '../../guaranteed-checks';
import { byLink, LINK_KINDS } from '../cluster/episode-kinds';
import { episodesOf } from '../cluster/episodes';
import { withGeneratedWorkload } from '../cluster/workload';
import type { FaultKinds, Period } from '../fault-kind';
import { logUniform } from '../random-choice';
import { FRESH_READS, type RingPlan, type RingSetting } from './ring-run';

const WAVES = 4;
const EPISODES_PER_WAVE = 12;
const WAVE_ROUND_TRIPS = { min: 12, max: 48 };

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
  const calmAt = targets.firstTick + (WAVES + 1) * ticks + targets.shortTicks;
  const last = blackout(setting, calmAt);
  return {
    faults: [...faults, ...(last?.faults ?? [])],
    operations: [...operations, ...(last?.operations ?? [])],
    endTick: last?.endTick ?? calmAt,
    quorumChecks: scenario.cluster.customStore ? FRESH_READS : guaranteedChecks(scenario),
  };
}

/**
 * Cuts the power of all nodes just after some writes, whose syncs are slow. The ring then forms again
 * as it was, so the final reads must find every write that was acknowledged.
 */
function blackout({ scenario, targets, allows }: RingSetting, at: number): RingPlan | undefined {
  const { customStore, storage } = scenario.cluster;
  const isDurable =
    storeBehind(customStore)?.usesDisk ?? (hasWal(storage) && syncsItsLog(scenario));
  if (!isDurable || !allows('power-failure')) return undefined;
  const all = { nodes: targets.nodes };
  const cutAt = at + 4 * targets.roundTripTicks;
  const id = 'generated blackout';
  const slowSyncTicks = Math.min(2 * (cutAt - at), targets.bounds.diskDelayTicks ?? Infinity);
  const slowSyncs: FaultStep[] = [
    { id: `${id} slow syncs`, at, disk: all, slowSyncTicks },
    { id: `${id} ends`, at: cutAt, disk: all, slowSyncTicks: 0 },
  ];
  const operations = Array.from({ length: cutAt - at }, (_, i): OperationStep => {
    return {
      id: `last write ${i + 1}`,
      at: at + i,
      operation: 'put',
      key: `last${i + 1}`,
      value: `${i}`,
    };
  }).filter((_, i) => i % Math.ceil(targets.roundTripTicks / 4) === 0);
  const cut: FaultStep = { id, at: cutAt, crash: all, unsynced: 'lost', restartAfter: 1 };
  return {
    faults: [cut, ...(allows('slow-disk') ? slowSyncs : [])],
    operations,
    endTick: cutAt + 2,
  };
}
