/** Classifies finished operations for counting and coloring. */

import type { Outcome, Reason } from '../../hash-table/messages/store-messages';

/**
 * The outcome classes of an operation. The store reports `notFound`, `exists` and `mismatch` as
 * `fail`, but the viewer separates them because they are normal responses of a healthy cluster.
 */
export const OUTCOMES = ['ok', 'notFound', 'exists', 'mismatch', 'fail', 'unknown'] as const;

export type OutcomeClass = (typeof OUTCOMES)[number];

/** The CSS color variable for each operation outcome. */
export const OUTCOME_COLORS: Readonly<Record<OutcomeClass, string>> = {
  ok: 'good',
  notFound: 'message',
  exists: 'exists',
  mismatch: 'mismatch',
  fail: 'bad',
  unknown: 'open',
};

/** A read changes nothing, so without a result it has simply failed. */
export function classifyOutcome(outcome: Outcome, reason: Reason, isRead: boolean): OutcomeClass {
  if (outcome === 'unknown' && isRead) return 'fail';
  if (outcome !== 'fail') return outcome;
  if (reason === 'no such key') return 'notFound';
  return reason === 'exists' || reason === 'mismatch' ? reason : 'fail';
}
