/**
 * The model of one key of ringsim's store. Its state is the key's value, or null if there is none.
 *
 * Each operation is a precondition on the state plus an optional new value, so most new operations
 * need only a case in `effectOf`. One whose new value depends on the old value must have no
 * footprint.
 */

import type { Model } from '../model';
import { formatValue } from './values';

type Value = string | null;

export type StoreInput =
  /** The output is the value, or null if the key was not found. */
  | { readonly type: 'read' }
  | { readonly type: 'put'; readonly value: string }
  | ConditionalInput
  /**
   * The expiry of `value`. List it as an operation with an unknown outcome that is invoked at the
   * earliest time at which the value's TTL can end.
   */
  | { readonly type: 'expire'; readonly value: string };

/**
 * An operation that depends on whether the key exists. Its output is false if it was rejected for
 * that reason. If `isBlind` is set, the operation is modeled as a write without a precondition.
 */
type ConditionalInput = { readonly isBlind?: boolean } & (
  { readonly type: 'create' | 'update'; readonly value: string } | { readonly type: 'delete' }
);

export type StoreOutput = Value | boolean;

/** Stands for any value in a precondition. */
const EXISTS = Symbol('exists');

interface Effect {
  /** The state that the operation needs; undefined if it is legal in every state. */
  readonly needs?: Value | typeof EXISTS | undefined;
  readonly writes?: Value;
}

function effectOf(input: StoreInput, output: StoreOutput | undefined): Effect {
  switch (input.type) {
    case 'read':
      return { needs: typeof output === 'string' ? output : null };
    case 'put':
      return { writes: input.value };
    case 'expire':
      return { needs: input.value, writes: null };
    case 'create':
    case 'update':
    case 'delete': {
      const isCreate = input.type === 'create';
      if (output === false) return { needs: isCreate ? EXISTS : null };
      const needs = input.isBlind === true ? undefined : isCreate ? null : EXISTS;
      return { needs, writes: input.type === 'delete' ? null : input.value };
    }
  }
}

export const storeModel: Model<Value, StoreInput, StoreOutput> = {
  initial: null,
  step(state, input, output) {
    const { needs = state, writes = state } = effectOf(input, output);
    return (needs === EXISTS ? state !== null : state === needs) ? writes : undefined;
  },
  isReadOnly: (input, output) => effectOf(input, output).writes === undefined,
  footprint(input, output) {
    const { needs, writes } = effectOf(input, output);
    return needs === EXISTS ? { kind: 'if exists', writes } : { kind: '', requires: needs, writes };
  },
  describe(input, output) {
    if (input.type === 'read')
      return `read returned ${typeof output === 'string' ? formatValue(output) : 'nothing'}`;
    const what = input.type === 'delete' ? 'delete' : `${input.type} ${formatValue(input.value)}`;
    if (output !== false) return what;
    return `${what} found ${input.type === 'create' ? 'a value' : 'nothing'}`;
  },
};
