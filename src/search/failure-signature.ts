/** Reduces a failure to a signature that is the same for all seeds that fail the same way. */

import type { RunEvaluation } from '../experiment/run-evaluator';
import { InputError } from '../common/input-error';
import { ReactorError } from '../simulation/execution-context';

/** The check name under which exceptions and infinite loops are reported. */
export const CRASH = 'crash';
/** The check name under which a failure is reported if a second run of its seed differs. */
export const NONDETERMINISM = 'nondeterminism';

/**
 * Identifies a kind of failure. Two runs with equal signatures are considered to fail the same way.
 */
export interface FailureSignature {
  /** The name of the failed check or course test, or `crash` if the run threw an exception. */
  readonly check: string;
  /** The failure message, with `…` in place of numbers, times, node names, keys and values. */
  readonly reason: string;
}

/** A signature together with the message that it was derived from. */
export interface Finding extends FailureSignature {
  readonly example: string;
}

/** The signature of the first failed check; undefined if every check passed or is undecided. */
export function failureSignature({
  unmet,
}: Pick<RunEvaluation, 'unmet'>): FailureSignature | undefined {
  const first = unmet.find(({ isUndecided }) => !isUndecided);
  return first && signatureOf(first.name, first.reason);
}

/** The signature of a run that threw an exception. */
export function crashSignature(thrown: unknown): FailureSignature {
  return signatureOf(CRASH, describeCrash(thrown));
}

export function findingOf(check: string, message: string): Finding {
  return { ...signatureOf(check, message), example: message };
}

/** Describes an exception without the node, tick and event that the simulator adds to it. */
export function describeCrash(thrown: unknown): string {
  const cause = thrown instanceof ReactorError ? thrown.cause : thrown;
  // The text of an InputError already describes the error in a plug-in.
  if (cause instanceof InputError) return cause.problem;
  return cause instanceof Error ? `${cause.name}: ${cause.message}` : String(cause);
}

function signatureOf(check: string, message: string): FailureSignature {
  return { check, reason: generalizeReason(message) };
}

const VALUES = /"(?:[^"\\]|\\.)*"/gs;
const NODES = /\b[cn]\d+(?:, [cn]\d+)*(?: and \d+ more)?\b/g;
const TIMES = /\btick \d+\b|\b\d+(?:\.\d+)? (?:ticks?|us|ms|s)\b/g;
const NUMBERS = /\d+(?:\.\d+)?/g;
/** The list of conflicting operations that ends a failure message of the check `linearizable`. */
const OPERATIONS = /(?<=^no order of the operations on … explains: ).*/s;
/**
 * Maps singular words to their plurals, so that messages about one item and about several have the
 * same signature.
 */
const PLURALS: Readonly<Record<string, string>> = { has: 'have', lacks: 'lack', time: 'times' };

/**
 * Reduces a failure message to its first problem, and masks the details that vary between seeds.
 */
function generalizeReason(reason: string): string {
  const [first = ''] = reason.replace(VALUES, '…').split('; ');
  return first
    .replace(OPERATIONS, '…')
    .replace(NODES, '…')
    .replace(TIMES, '…')
    .replace(NUMBERS, '…')
    .replace(/\b(?:has|lacks|time)\b/g, (word) => PLURALS[word]!);
}
