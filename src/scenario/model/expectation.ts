import { type CheckOptions, LOOKS_AT } from '../generated/validators';

/** A correctness check to apply to a run, and its parameters. Times are in whole ticks. */
export type Expectation = {
  [K in keyof CheckOptions]: { readonly check: K } & CheckOptions[K];
}[keyof CheckOptions];

/**
 * Maximum cluster size for checks that track every node's membership view. Their memory use is
 * quadratic in the number of nodes.
 */
export const PAIRS_NODES_MAX = 2000;

/**
 * Whether a check tracks every node's membership view, which limits it to `PAIRS_NODES_MAX` nodes.
 */
export function needsAllPairs(check: Expectation['check']): boolean {
  return LOOKS_AT[check] === 'views';
}

/** True if a check inspects keys and values, and so cannot run without a store. */
export function needsStore(check: Expectation['check']): boolean {
  return LOOKS_AT[check] === 'store';
}

/** True if a check relies on each write storing its own value in one round trip. */
export function assumesPlainWrites(check: Expectation['check']): boolean {
  const checks: readonly Expectation['check'][] = [
    'acknowledgedWritesSurvive',
    'noLostUpdates',
    'deletesStayDeleted',
    'readsWereWritten',
    'writesReachQuorum',
    'quorumsMeet',
    'oneVersionPerRequest',
  ];
  return checks.includes(check);
}

/** True if a check does not apply to a store that keeps concurrent writes as siblings. */
export function assumesSingleValue(check: Expectation['check']): boolean {
  return check === 'linearizable' || check === 'oneVersionPerRequest';
}
