/** The model of a key-value store of strings with get, put and append. */

import type { Model } from '../model';
import { formatValue, rejectInput } from './values';
import { binarySearch } from '../../../common/binary-search';

/** An operation on one key. The output of `get` is the value; null counts as the empty string. */
export type KeyValueInput =
  { readonly type: 'get' } | { readonly type: 'put' | 'append'; readonly value: string };

/** Returns the model of a store with `get`, `put` and `append`. Set `key` on each operation. */
export function keyValueModel(initial = ''): Model<string, KeyValueInput, string | null> {
  return {
    initial,
    step(value, input, output) {
      switch (input.type) {
        case 'get':
          return value === (output ?? '') ? value : undefined;
        case 'put':
          return input.value;
        case 'append':
          return value + input.value;
        default:
          return rejectInput(input, 'get, put or append');
      }
    },
    isReadOnly: ({ type }) => type === 'get',
    footprint(input, output) {
      if (input.type === 'get') return { kind: 'get', requires: output ?? '' };
      return input.type === 'put' ? { kind: 'put', writes: input.value } : undefined;
    },
    // Appending only extends a value, so a value matters only if some get returned an extension.
    usefulStates(operations) {
      const gets = operations.filter(({ input }) => input.type === 'get');
      const results = gets.map(({ output }) => output ?? '').sort();
      return { has: (value) => firstAtLeast(results, value)?.startsWith(value) ?? false };
    },
    describe: (input, output) =>
      input.type === 'get'
        ? `get returned ${formatValue(output)}`
        : `${input.type} ${formatValue(input.value)}`,
  };
}

function firstAtLeast(sorted: readonly string[], value: string): string | undefined {
  return sorted[binarySearch(0, sorted.length, (i) => sorted[i]! >= value)];
}
