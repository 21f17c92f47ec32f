import type { Expectation } from '../../../src/scenario/model/expectation';
import { AVAILABILITY_CHECKS } from '../../../src/scenario/model/check-traits';
import type { Choices } from '../choices';
import { compareWithDefinitions } from '../compare';
import type { Log } from '../definition';
import { logOf } from '../logs';
import { wildScenario } from '../wild-scenarios';
import { DEFINITIONS } from './definitions';
import { successesOf } from './service';
import {
  productionScenario,
  scriptedScenario,
  sickNodeScenario,
  withError,
  withLateAnswers,
  withWrongGrant,
  withWrongRead,
} from './sources';

const VALUES = [
  'acknowledgedWritesSurvive',
  'noLostUpdates',
  'deletesStayDeleted',
  'readsWereWritten',
] as const;
const GENERAL = [...VALUES, 'readsAreMonotone', 'availability', 'outcome'] as const;
const LOCKS = ['locksAreExclusive', 'tokensNeverFall'] as const;

function cachedLog(seed: string, random: Choices): Log {
  const policy = random.pick(['ttl', 'invalidate', 'validate', 'mixed']);
  const cache = { policy, ttl: random.pick(['200ms', '5s']) };
  const mix = {
    read: '70%',
    delete: '5%',
    ...random.pick([{ put: '25%' }, { put: '10%', compareAndSet: '5%', increment: '10%' }]),
  };
  return logOf(
    productionScenario(random, { cache, mix, ...random.maybe(40, { ttl: '200ms' }) }),
    seed,
  );
}

/** The clients outlast the recovery time of every fault. */
function recoveringLog(seed: string, random: Choices): Log {
  return logOf(
    {
      ...productionScenario(random, { thinkTime: '2s', to: '19s' }),
      duration: random.pick(['20s', '30s']),
    },
    seed,
  );
}

function checks({ run, end }: Log, random: Choices): Expectation[] {
  const times = [0, end - 1, ...run.plan.operations.map(({ at }) => at)];
  const [firstTick = 0, lastTick = 0] = [random.pick(times), random.pick(times)].sort(
    (a, b) => a - b,
  );
  return [
    ...(
      [...VALUES, ...LOCKS, 'readsAreMonotone', 'cacheCoherent', ...AVAILABILITY_CHECKS] as const
    ).map((check) => ({ check })),
    { check: 'availability', atLeast: random.pick([0.5, 0.9, 1]), firstTick, lastTick },
    ...run.plan.operations.slice(-4).map(({ id }): Expectation => ({
      check: 'outcome',
      operation: id,
      is: random.pick(['ok', 'ok', 'fail', 'unknown'] as const),
      ...random.maybe(40, { value: random.pick(run.plan.operations).value }),
    })),
  ];
}

compareWithDefinitions({
  definitions: DEFINITIONS,
  checks,
  sources: {
    wild: {
      seeds: 16,
      only: GENERAL,
      log: (seed) =>
        logOf(wildScenario(seed, ['quorums', 'vectors', 'production', 'atomic']), seed),
    },
    scripted: {
      seeds: 80,
      only: GENERAL,
      log: (seed, random) => logOf(scriptedScenario(random), seed),
    },
    'wrong read': {
      seeds: 80,
      only: VALUES,
      log: (seed, random) => withWrongRead(logOf(scriptedScenario(random), seed), random, 1),
    },
    cache: { seeds: 4, only: ['cacheCoherent', 'readsAreMonotone'], log: cachedLog },
    'wrong cached read': {
      seeds: 8,
      // An increment overlaps a write with a TTL that then fails.
      pinned: [3006],
      only: ['cacheCoherent'],
      log: cachedLog,
      edit: withWrongRead,
    },
    'wrong grant': {
      seeds: 8,
      // A holder starts to release the lock in the tick of the wrong grant, but after it.
      pinned: [30155],
      only: LOCKS,
      log: (seed, random) => logOf(productionScenario(random, { mix: { lock: '100%' } }), seed),
      edit: withWrongGrant,
    },
    error: { seeds: 12, only: ['healthyQuorumServes'], log: recoveringLog, edit: withError },
    'late answers': {
      seeds: 6,
      only: ['healthyQuorumStaysFast'],
      log: (seed, random) => logOf(sickNodeScenario(random), seed),
      edit: withLateAnswers,
    },
  },
  thresholds: {
    'availability.atLeast': {
      range: (log) => [0, successesOf(log).length],
      check: (answered, log) => ({
        check: 'availability',
        atLeast: answered / Math.max(1, successesOf(log).length),
      }),
    },
  },
});
