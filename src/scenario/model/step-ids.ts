/**
 * Ids derived from a fault step's id: the second occurrence of `cut` is `cut #2`, and the step that
 * undoes that occurrence is `cut #2 heal`.
 */

/**
 * Returns the ids that a `heal` step may use for a link change: its own, and each prefix before `
 * #`.
 */
export function healableIds(id: string): string[] {
  const names = [id];
  for (let i = id.indexOf(' #'); i >= 0; i = id.indexOf(' #', i + 1)) names.push(id.slice(0, i));
  return names;
}

const UNDO_SUFFIX = /( heal| resume| restart)$/;
const NUMBER = / #[0-9]+$/;

/** Returns the ids of the steps that this id could be derived from. */
export function parentStepIds(id: string): string[] {
  const done = id.replace(UNDO_SUFFIX, '');
  return [done, done.replace(NUMBER, '')];
}
