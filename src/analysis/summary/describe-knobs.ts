import { pluralize } from '../../common/pluralize';
import { KNOBS } from '../../node/cluster/knobs';
import type { Scenario } from '../../scenario/model/scenario';

/** Shrinking leaves few knobs, whereas a generated run can have dozens. */
const NAMED_MAX = 6;

/** Returns a sentence about the knobs that a scenario lowers, if there are any. */
export function describeKnobs({ cluster }: Scenario): string[] {
  const lowered = Object.entries(cluster.knobs ?? {});
  if (lowered.length === 0) return [];
  const start = `The run lowers ${pluralize(lowered.length, 'internal limit')} (cluster.knobs)`;
  if (lowered.length > NAMED_MAX) return [`${start}.`];
  const changes = lowered.map(([name, value]) => `${name} ${KNOBS.get(name)!.normal} → ${value}`);
  return [`${start}: ${changes.join(', ')}.`];
}
