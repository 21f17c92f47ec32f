/**
 * Adds WATCH to the model of a key. A transaction can run only if no write and no expiry came
 * between its WATCH and itself. It may always abort, so aborted ones are left out of the history.
 */

import type { Model } from '../model';
import type { ExpiringInput, ExpiringOutput } from './expiring';

export type WatchedInput = ExpiringInput & {
  /** The name of the watch that the operation begins, or that it depends on. */
  readonly begins?: string | undefined;
  readonly needs?: string | undefined;
};

/** @param model its initial state must be that of a missing key */
export function withWatches<S>(
  model: Model<S, ExpiringInput, ExpiringOutput>,
): Model<readonly [state: S, watches: readonly string[]], WatchedInput, ExpiringOutput> {
  return {
    initial: [model.initial, []],
    step([before, watches], input, output) {
      const after = model.step(before, input, output);
      if (after === undefined) return undefined;
      const { begins, needs } = input;
      const isMissing = before === model.initial;
      // An expiry shows in this mark, because only a write can bring the key back.
      const marked = (watch: string) => `${watch} ${isMissing}`;
      if (needs !== undefined && !watches.includes(marked(needs))) return undefined;
      if (begins !== undefined) return [after, [...watches, marked(begins)].sort()];
      const writesNothing =
        input.type === 'expire' ||
        model.isReadOnly!(input, output) ||
        (isMissing && (after === before || input.mayBePast === true));
      return [after, writesNothing ? watches : []];
    },
    isReadOnly: (input, output) => input.begins === undefined && model.isReadOnly!(input, output),
  };
}
