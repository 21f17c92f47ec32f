/** Converts the arguments of a fault method of `Simulation` to the value of its step in a file. */

import { InputError } from '../../common/input-error';
import { requireKnownOptions } from '../../common/options';

/** The long forms of the targets that are words. Only a long form can stand beside options. */
const SELECTORS = new Map<unknown, object>([
  ['random', { random: 1 }],
  ['busiest', { busiest: true }],
  ['introducers', { introducers: true }],
]);

const DURATIONS = ['for', 'restartAfter'];

/**
 * @param subject the step's value, in its short or long form
 * @param options further keys of the long form, which must be among `names`
 * @param subjectKey the key that holds the short form in the long one
 */
export function stepValueOf(
  call: string,
  subject: unknown,
  options: unknown,
  names: readonly string[],
  subjectKey = 'nodes',
): object {
  // `names.forEach(sim.crash, sim)` passes an index.
  const given = typeof options === 'number' ? {} : (options ?? {});
  requireKnownOptions(call, given, names);
  const isMap = typeof subject === 'object' && subject !== null && !Array.isArray(subject);
  const long = isMap ? subject : (SELECTORS.get(subject) ?? { [subjectKey]: subject });
  const fields: Record<string, unknown> = { ...long, ...given };
  // The library takes a number of ticks wherever it takes a time.
  for (const key of DURATIONS)
    if (typeof fields[key] === 'number') fields[key] = `${fields[key]} ticks`;
  return fields;
}

/** Returns the argument of `inject` as a file would write it. */
export function withFileKeys(step: unknown): unknown {
  const { plant, restart } = Object(step) as { plant?: unknown; restart?: unknown };
  if (restart !== undefined)
    throw new InputError('inject', 'a restart is a `crash` and a `start` step; call sim.restart()');
  const { deleted, ...others } = Object(plant) as { deleted?: unknown };
  if (deleted === undefined) return step;
  if ('tombstone' in others) throw new InputError('plant', 'give either `deleted` or `tombstone`');
  return { ...(step as object), plant: { ...others, tombstone: deleted } };
}
