/** Reduces a failure to a signature that is the same for all seeds that fail the same way. */

import type { RunEvaluation } from '../experiment/run-evaluator';
import { InputError } from '../common/input-error';
import { ProgramError } from '../simulation/execution-context';

/** Two runs failed the same way if both fields are equal. */
export interface FailureSignature {
  /** The name of the failed check or course test, or `crash` if the run threw an exception. */
  readonly check: string;
  /** The reason, with `…` in place of numbers, times, node names, keys and values. */
  readonly reason: string;
}

/** The signature of the first failed check; undefined if every check passed or is undecided. */
export function failureSignature({
  unmet,
}: Pick<RunEvaluation, 'unmet'>): FailureSignature | undefined {
  const first = unmet.find(({ isUndecided }) => !isUndecided);
  return first && { check: first.name, reason: generalizeReason(first.reason) };
}

/** The signature of a run that threw an exception. */
export function crashSignature(thrown: unknown): FailureSignature {
  const cause = thrown instanceof ProgramError ? thrown.cause : thrown;
  // An error from a custom protocol already has a readable description.
  if (cause instanceof InputError)
    return { check: 'crash', reason: generalizeReason(cause.problem) };
  const what = cause instanceof Error ? `${cause.name}: ${cause.message}` : String(cause);
  return { check: 'crash', reason: generalizeReason(what) };
}

const VALUES = /"(?:[^"\\]|\\.)*"/gs;
const NODES = /\b[cn]\d+(?:, [cn]\d+)*(?: and \d+ more)?\b/g;
const TIMES = /\btick \d+\b|\b\d+(?:\.\d+)? (?:ticks?|us|ms|s)\b/g;
const NUMBERS = /\d+(?:\.\d+)?/g;
/** Maps singular forms to plural, so that the count does not affect the signature. */
const PLURALS: Readonly<Record<string, string>> = { has: 'have', lacks: 'lack', time: 'times' };

/** Keeps only the first problem in a reason and masks its seed-specific details. */
function generalizeReason(reason: string): string {
  const [first = ''] = reason.replace(VALUES, '…').split('; ');
  return first
    .replace(NODES, '…')
    .replace(TIMES, '…')
    .replace(NUMBERS, '…')
    .replace(/\b(?:has|lacks|time)\b/g, (word) => PLURALS[word]!);
}
