/**
 * Ids derived from a fault step's id. For a step named `cut`, the second repetition is `cut #2`,
 * and the step that undoes that repetition is `cut #2 heal`.
 */

/**
 * Returns the ids by which a `heal` step can refer to a partition or link change. For `cut #2`,
 * these are `cut #2` and `cut`.
 */
export function healableIds(id: string): string[] {
  const names = [id];
  for (let i = id.indexOf(' #'); i >= 0; i = id.indexOf(' #', i + 1)) names.push(id.slice(0, i));
  return names;
}

const UNDO_SUFFIX = /( heal| resume| restart)$/;
const NUMBER = / #[0-9]+$/;

/**
 * Returns the ids of the fault steps from which `id` could have been derived. For `cut #2 heal`,
 * these are `cut #2` and `cut`.
 */
export function parentStepIds(id: string): string[] {
  const done = id.replace(UNDO_SUFFIX, '');
  return [done, done.replace(NUMBER, '')];
}
