/** Models of a read-write register and of a compare-and-set register. */

import type { Model } from '../model';
import { isSameValue } from '../value-key';
import { formatValue, rejectInput } from './values';

/** An operation on a register. The output of a read is the value, or null if there is none. */
export type RegisterInput =
  { readonly type: 'read' } | { readonly type: 'write'; readonly value: unknown };

/**
 * An operation on a compare-and-set register. The output of `cas` is false if the register did not
 * hold `expected`. Any other output means that the value was replaced.
 */
export type CasRegisterInput =
  RegisterInput | { readonly type: 'cas'; readonly expected: unknown; readonly value: unknown };

/** Returns the model of a register with `read` and `write`. Values are compared by content. */
export function registerModel(initial: unknown = null): Model<unknown, RegisterInput> {
  return casRegisterModel(initial);
}

/** Returns the model of a register with `read`, `write` and `cas` (compare-and-set). */
export function casRegisterModel(initial: unknown = null): Model<unknown, CasRegisterInput> {
  return {
    initial,
    step(state, input, output) {
      switch (input.type) {
        case 'read':
          return isSameValue(state, output ?? null) ? state : undefined;
        case 'write':
          return input.value ?? null;
        case 'cas': {
          const matches = isSameValue(state, input.expected ?? null);
          if (output === false) return matches ? undefined : state;
          return matches ? (input.value ?? null) : undefined;
        }
        default:
          return rejectInput(input, 'read, write or cas');
      }
    },
    isReadOnly: ({ type }, output) => type === 'read' || (type === 'cas' && output === false),
    footprint(input, output) {
      const kind = input.type;
      if (kind === 'read') return { kind, requires: output ?? null };
      if (kind === 'write') return { kind, writes: input.value ?? null };
      if (output === false) return undefined;
      return { kind, requires: input.expected ?? null, writes: input.value ?? null };
    },
    describe(input, output) {
      if (input.type === 'read') return `read returned ${formatValue(output)}`;
      if (input.type === 'write') return `write ${formatValue(input.value)}`;
      const failure = output === false ? ' failed' : '';
      return `cas ${formatValue(input.expected)} to ${formatValue(input.value)}${failure}`;
    },
  };
}
