/** The model of a counter. */

import type { Model } from '../model';
import { formatValue, rejectInput } from './values';

/**
 * An operation on a counter. The output of `read` is the count. The output of `add` is optional; if
 * present, it is the count after the addition.
 */
export type CounterInput =
  { readonly type: 'read' } | { readonly type: 'add'; readonly value: number };

/** Returns the model of a counter with `read` and `add`. Negative amounts are allowed. */
export function counterModel(initial = 0): Model<number, CounterInput, number> {
  return {
    initial,
    step(count, input, output) {
      switch (input.type) {
        case 'read':
          return output === count ? count : undefined;
        case 'add': {
          const sum = count + input.value;
          return (output ?? sum) === sum ? sum : undefined;
        }
        default:
          return rejectInput(input, 'read or add');
      }
    },
    isReadOnly: ({ type }) => type === 'read',
    describe(input, output) {
      const result = ` returned ${formatValue(output)}`;
      if (input.type === 'read') return `read${result}`;
      return `add ${input.value}${output === undefined ? '' : result}`;
    },
  };
}
