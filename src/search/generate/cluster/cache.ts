/** Varies the settings of the clients' caches that do not affect a policy's guarantee. */

import { PREFETCH_MODES } from '../../../node/client/cache/cache-options';
import type { Scenario } from '../../../scenario/model/scenario';
import type { RandomRoot } from '../../../simulation/random';
import { oneOf } from '../random-choice';

/** Randomizes prefetching, the cache size, the key order and whether written values expire. */
export function withGeneratedCache(scenario: Scenario, random: RandomRoot): Scenario {
  const { workload } = scenario;
  if ('course' in workload || workload.clients?.cache === undefined) return scenario;
  const { cache, keys } = workload.clients;
  const draw = random.stream('search: cache');
  const clients = {
    // Give some values a shorter TTL than the cache's, to test that the cache honors expiry.
    ...(draw.below(4) === 0 && { ttlTicks: draw.integer(1, cache.ttlTicks) }),
    ...workload.clients,
    keys: {
      ...keys,
      distribution: oneOf(draw, [
        keys.distribution,
        keys.distribution,
        'sequential',
        'shuffled',
      ] as const),
    },
    cache: {
      ...cache,
      prefetch: oneOf(draw, PREFETCH_MODES),
      maxEntries: oneOf(draw, [cache.maxEntries, cache.maxEntries, draw.integer(1, 8)]),
    },
  };
  return { ...scenario, workload: { ...workload, clients } };
}
