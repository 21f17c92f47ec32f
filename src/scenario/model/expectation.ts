import { type CheckOptions, LOOKS_AT } from '../generated/validators';

/** A check and its parameters. Times are in whole ticks. */
export type Expectation = {
  [K in keyof CheckOptions]: { readonly check: K } & CheckOptions[K];
}[keyof CheckOptions];

/** Largest cluster for which every node's view is tracked, which takes quadratic memory. */
export const PAIRS_NODES_MAX = 2000;

/** True if a check needs every node's view, which limits it to `PAIRS_NODES_MAX` nodes. */
export function needsAllPairs(check: Expectation['check']): boolean {
  return LOOKS_AT[check] === 'views';
}

/** True if a check inspects keys and values, and so cannot run without a store. */
export function needsStore(check: Expectation['check']): boolean {
  return LOOKS_AT[check] === 'store';
}
