/** What clients ask for, as a seed draws it. They ask no more often, so that a run takes no longer. */

import type { ClientsOptions } from '../scenario/clients';
import type { Scenario } from '../scenario/scenario';
import type { RandomRoot } from '../simulation/random';
import { oneOf } from './scales';

/** Checks of reads still have some to judge. */
const FEW_READS = 0.1;

/**
 * The scenario with the keys and the shares of operations that the seed draws. On few keys operations get in
 * each other's way; on many, what went wrong with one is not written over before it shows.
 */
export function withDrawnClients(scenario: Scenario, random: RandomRoot): Scenario {
  const { workload } = scenario;
  if ('course' in workload || workload.clients === undefined) return scenario;
  const { keys, mix } = workload.clients;
  const draw = random.stream('search: clients');
  const clients = {
    ...workload.clients,
    keys: { ...keys, count: oneOf(draw, [keys.count, draw.whole(1, 2), draw.whole(16, 48)]) },
    mix: draw.below(2) === 0 ? mix : mostlyWrites(mix),
  };
  return { ...scenario, workload: { ...workload, clients } };
}

/** Deletes, and what brings keys back, in the place of most reads; only where clients delete anyway. */
function mostlyWrites(mix: ClientsOptions['mix']): ClientsOptions['mix'] {
  if (mix.delete === 0 || mix.read <= FEW_READS) return mix;
  return (mix.put ?? 0) > 0
    ? { read: FEW_READS, update: 0.1, put: 0.4, delete: 0.4 }
    : { ...mix, read: FEW_READS, update: 0.5, delete: 0.4 };
}
