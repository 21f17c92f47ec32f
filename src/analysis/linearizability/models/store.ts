/**
 * The model of one key of ringsim's store. Its state is the key's value, or null if there is none.
 *
 * Most operations are a precondition on the state plus an optional new value, and need only a case
 * in `effectOf`. An increment keeps the TTL of the value that it started from, so its state is the
 * sum followed by `ORIGIN` and that value.
 */

import type { RecordedChange } from '../../../history/event';
import type { Model } from '../model';
import { integerSum } from './arithmetic';
import { formatValue } from './values';

type Value = string | null;

export type StoreInput =
  /**
   * The output is the value, or null if the key was not found. A read `isLate` if it returned a value
   * after the end of its TTL, which no state explains.
   */
  | { readonly type: 'read'; readonly isLate?: boolean }
  | { readonly type: 'put'; readonly value: string }
  | ConditionalInput
  /** The output is true, or false if the key had another value, or null if it had none. */
  | { readonly type: 'compareAndSet'; readonly expected: string; readonly value: string }
  /** Adds the integer `value`. The output is the sum, or false if there is no integer sum. */
  | { readonly type: 'increment'; readonly value: string }
  /** An atomic change in a recording. It has no output. */
  | ({ readonly type: 'change'; readonly operation: string } & RecordedChange)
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
  | { readonly type: 'create' | 'setIfAbsent' | 'update'; readonly value: string }
  | { readonly type: 'delete' }
);

export type StoreOutput = Value | boolean;

/** Stands for any value in a precondition. */
const EXISTS = Symbol('exists');

/** A lone surrogate, which no stored value contains. */
const ORIGIN = '\ud800';

interface Effect {
  /** The state that the operation needs; undefined if it is legal in every state. */
  readonly needs?: Value | typeof EXISTS | undefined;
  readonly writes?: Value | undefined;
}

/** Returns undefined if the operation is not a precondition plus a fixed new value. */
function effectOf(input: StoreInput, output: StoreOutput | undefined): Effect | undefined {
  switch (input.type) {
    case 'read':
      if (input.isLate === true) return { needs: ORIGIN };
      return { needs: typeof output === 'string' ? output : null };
    case 'put':
      return { writes: input.value };
    case 'expire':
      return { needs: input.value, writes: null };
    case 'change': {
      const { found, written } = input;
      return { needs: found, writes: written === found ? undefined : written };
    }
    case 'increment':
      return undefined;
    case 'compareAndSet':
      if (output === false) return undefined;
      return output === null ? { needs: null } : { needs: input.expected, writes: input.value };
    case 'create':
    case 'setIfAbsent':
    case 'update':
    case 'delete': {
      const isCreate = input.type === 'create' || input.type === 'setIfAbsent';
      if (output === false) return { needs: isCreate ? EXISTS : null };
      const needs = input.isBlind === true ? undefined : isCreate ? null : EXISTS;
      return { needs, writes: input.type === 'delete' ? null : input.value };
    }
  }
}

/** Completes a sentence whose subject is the change: `found "1" and left "2"`. It may be empty. */
export function describeChange({ found, written }: RecordedChange): string {
  const phrase = (verb: string, value: Value | undefined) =>
    value === undefined ? [] : [`${verb} ${value === null ? 'nothing' : formatValue(value)}`];
  return [...phrase('found', found), ...phrase('left', written)].join(' and ');
}

export const storeModel: Model<Value, StoreInput, StoreOutput> = {
  initial: null,
  step(state, input, output) {
    const mark = state?.indexOf(ORIGIN) ?? -1;
    const value = mark < 0 ? state : state!.slice(0, mark);
    const origin = mark < 0 ? state : state!.slice(mark + 1);
    if (input.type === 'increment') {
      const sum = integerSum(value ?? '0', input.value).value;
      if (output === false) return sum === undefined ? state : undefined;
      if (sum === undefined || (output ?? sum) !== sum) return undefined;
      return sum + ORIGIN + (origin ?? '');
    }
    if (input.type === 'compareAndSet' && output === false)
      return value !== null && value !== input.expected ? state : undefined;
    const actual = input.type === 'expire' ? origin : value;
    const { needs = actual, writes = state } = effectOf(input, output)!;
    return (needs === EXISTS ? actual !== null : actual === needs) ? writes : undefined;
  },
  isReadOnly: (input, output) =>
    input.type === 'increment' ? output === false : effectOf(input, output)?.writes === undefined,
  footprint(input, output) {
    const effect = effectOf(input, output);
    if (effect === undefined) return undefined;
    const { needs, writes } = effect;
    return needs === EXISTS ? { kind: 'if exists', writes } : { kind: '', requires: needs, writes };
  },
  describe(input, output) {
    if (input.type === 'read')
      return `read returned ${typeof output === 'string' ? formatValue(output) : 'nothing'}`;
    if (input.type === 'change') return [input.operation, describeChange(input)].join(' ').trim();
    if (input.type === 'increment' && output === false)
      return `increment by ${input.value} had no integer sum`;
    if (input.type === 'increment')
      return `increment by ${input.value}${typeof output === 'string' ? ` returned ${output}` : ''}`;
    if (input.type === 'compareAndSet') {
      const found =
        output === null ? ' found nothing' : output === false ? ' found another value' : '';
      return `compareAndSet ${formatValue(input.expected)} to ${formatValue(input.value)}${found}`;
    }
    const what = input.type === 'delete' ? 'delete' : `${input.type} ${formatValue(input.value)}`;
    if (output !== false) return what;
    return `${what} found ${input.type === 'update' || input.type === 'delete' ? 'nothing' : 'a value'}`;
  },
};
