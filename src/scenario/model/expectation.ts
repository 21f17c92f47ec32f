import type { CheckOptions } from '../generated/validators';

/** A correctness check to apply to a run, and its parameters. Times are in whole ticks. */
export type Expectation = {
  [K in keyof CheckOptions]: { readonly check: K } & CheckOptions[K];
}[keyof CheckOptions];

/**
 * Maximum cluster size for checks that track every node's membership view. Their memory use is
 * quadratic in the number of nodes.
 */
export const PAIRS_NODES_MAX = 2000;

/** Whether a run of the scenario has `workPending` events, which only `goesQuiet` needs. */
export function samplesWork({
  expect,
  expectFailure,
}: Readonly<Record<'expect' | 'expectFailure', readonly Expectation[]>>): boolean {
  return [...expect, ...expectFailure].some(({ check }) => check === 'goesQuiet');
}
