/** The names by which users select generated faults, in `--fault-kinds` and in `tolerates`. */

import { InputError, quoteInput } from './input-error';
import { suggestName } from './nearest-word';

export const FAULT_KINDS = [
  'loss',
  'delay',
  'duplicate',
  'reorder',
  'partition',
  'pause',
  'crash',
  'restart',
  'power-failure',
  'slow-disk',
  'full-disk',
  'disk-error',
  'disk-loss',
  'clock',
  'membership',
  'load',
  'reset',
  'split-read',
  'upgrade',
] as const;

/**
 * A kind of fault that `search` can generate. After a `crash`, a node stays down. After a
 * `restart` or a `power-failure`, it returns with only what its disk holds. `membership` adds nodes
 * to the cluster and removes them. `crash`, `restart`, `pause` and `clock` also apply to `apps`.
 * `reset` and `split-read` apply only to the TCP connections of apps and plug-ins, and `upgrade`
 * only to servers that have an `upgrade` file.
 */
export type FaultKindName = (typeof FAULT_KINDS)[number];

/**
 * Returns the given kinds in their standard order.
 * @throws InputError unless the value is a list of fault kinds
 */
export function requireFaultKinds(place: string, given: unknown): FaultKindName[] {
  if (!Array.isArray(given))
    throw new InputError(place, "must be a list such as ['loss', 'crash']");
  for (const name of given.map(String)) {
    if (!(FAULT_KINDS as readonly string[]).includes(name))
      throw new InputError(
        place,
        `unknown fault kind ${quoteInput(name)}, ${suggestName(name, FAULT_KINDS)}`,
      );
  }
  return FAULT_KINDS.filter((name) => given.includes(name));
}
