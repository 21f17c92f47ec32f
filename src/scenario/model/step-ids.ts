/**
 * Ids derived from a fault step's id. For a step named `cut`, the second repetition is `cut #2`,
 * and the step that undoes that repetition is `cut #2 heal`. Scenario files and saved runs link
 * steps only by these ids, so their format is fixed. The parts of a series, such as the turns of a
 * rolling restart, are numbered like repetitions.
 */

import type { FaultStep } from './fault-plan';
import { isSeries } from './fault-traits';

/** The start of the id of each step that a client passes to `inject`, as in `inject crash #1`. */
export const INJECTED = 'inject ';

/** Whether a search generated a step. A saved reproducer has no such ids. */
export function isGenerated(id: string): boolean {
  return /^((new )*generated|final requests) /.test(id);
}

/**
 * Returns the ids by which a `heal` step can refer to a fault. For `cut #2`,
 * these are `cut #2` and `cut`.
 */
export function healableIds(id: string): string[] {
  const names = [id];
  for (let i = id.indexOf(' #'); i >= 0; i = id.indexOf(' #', i + 1)) names.push(id.slice(0, i));
  return names;
}

/** Returns `cut` for `cut #2`. */
export function withoutRepetition(id: string): string {
  return id.replace(/ #[0-9]+$/, '');
}

/** Whether `id` is that of a step, or of one of its repetitions or their parts. */
export function isExecutionOf(id: string, isStep: (id: string) => boolean): boolean {
  const parent = withoutRepetition(id);
  return isStep(id) || (parent !== id && isExecutionOf(parent, isStep));
}

/** Returns the step that generates `id`: for a repetition, for a part, or for undoing its fault. */
export function parentStepOf(id: string, byId: ReadonlyMap<string, FaultStep>) {
  const occurrence = id.replace(/ (heal|resume|restart)$/, '');
  const series = healableIds(occurrence)
    .slice(1)
    .flatMap((name) => byId.get(name) ?? [])
    .find((step) => isSeries(step) && isExecutionOf(occurrence, (name) => name === step.id));
  return (
    series ??
    [byId.get(occurrence), byId.get(withoutRepetition(occurrence))].find((step) => {
      if (step === undefined || step.id === id) return false;
      const isRepeated = !('at' in step);
      const isNumbered = occurrence !== step.id;
      const isUndone = 'for' in step || 'restartAfter' in step;
      return isRepeated === isNumbered && (id === occurrence || isUndone);
    })
  );
}
