/** Varies the client workload by seed. The request rate stays the same, so runs take no longer. */

import type { ClientsOptions } from '../../scenario/parts/clients';
import type { Scenario } from '../../scenario/model/scenario';
import type { RandomRoot } from '../../simulation/random';
import { oneOf } from './random-choice';

/**
 * The fraction of reads in a write-heavy workload. Some reads remain so that read consistency can
 * be checked.
 */
const FEW_READS = 0.1;

/**
 * Randomizes the workload's key count and operation mix. Few keys make operations conflict, whereas
 * many keys make it less likely that a wrong value is overwritten before a check sees it.
 */
export function withGeneratedWorkload(scenario: Scenario, random: RandomRoot): Scenario {
  const { workload } = scenario;
  if ('course' in workload || workload.clients === undefined) return scenario;
  const { keys, mix } = workload.clients;
  const draw = random.stream('search: clients');
  const clients = {
    ...workload.clients,
    keys: { ...keys, count: oneOf(draw, [keys.count, draw.integer(1, 2), draw.integer(16, 48)]) },
    mix: draw.below(2) === 0 ? mix : mostlyWrites(mix),
  };
  return { ...scenario, workload: { ...workload, clients } };
}

/** Replaces most reads with deletes and writes, if the workload has deletes at all. */
function mostlyWrites(mix: ClientsOptions['mix']): ClientsOptions['mix'] {
  if (mix.delete === 0 || mix.read <= FEW_READS) return mix;
  return (mix.put ?? 0) > 0
    ? { read: FEW_READS, update: 0.1, put: 0.4, delete: 0.4 }
    : { ...mix, read: FEW_READS, update: 0.5, delete: 0.4 };
}
