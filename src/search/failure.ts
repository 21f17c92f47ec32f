/** What a run failed by, in words that are the same for every seed that fails alike. */

import type { Judgement } from '../experiment/judge';
import { InputError } from '../scenario/input-error';
import { ProgramError } from '../simulation/at-work';

/** Two runs failed alike where both parts are equal. */
export interface Failure {
  /** The check or, of a scenario of the course, the test that fell short; `crash` for a run that threw. */
  readonly check: string;
  /** Why, with `…` for what differs from seed to seed: numbers, values, names of nodes and keys. */
  readonly reason: string;
}

/** The first that fell short; undefined where nothing did, or where that cannot be told. */
export function failureOf({ shortfalls }: Pick<Judgement, 'shortfalls'>): Failure | undefined {
  const first = shortfalls.find(({ isOpen }) => !isOpen);
  return first && { check: first.name, reason: inGeneral(first.reason) };
}

/** The failure of a run that threw this. */
export function crashOf(thrown: unknown): Failure {
  const cause = thrown instanceof ProgramError ? thrown.cause : thrown;
  // What a user's protocol threw is told in words already.
  if (cause instanceof InputError) return { check: 'crash', reason: inGeneral(cause.problem) };
  const what = cause instanceof Error ? `${cause.name}: ${cause.message}` : String(cause);
  return { check: 'crash', reason: inGeneral(what) };
}

const VALUES = /"(?:[^"\\]|\\.)*"/gs;
const NODES = /\b[cn]\d+(?:, [cn]\d+)*(?: and \d+ more)?\b/g;
const TIMES = /\btick \d+\b|\b\d+(?:\.\d+)? (?:ticks?|us|ms|s)\b/g;
const NUMBERS = /\d+(?:\.\d+)?/g;
/** Words that tell one from several. */
const SINGULARS: Readonly<Record<string, string>> = { has: 'have', lacks: 'lack', time: 'times' };

/** A reason may name several problems: the first of them. */
function inGeneral(reason: string): string {
  const [first = ''] = reason.replace(VALUES, '…').split('; ');
  return first
    .replace(NODES, '…')
    .replace(TIMES, '…')
    .replace(NUMBERS, '…')
    .replace(/\b(?:has|lacks|time)\b/g, (word) => SINGULARS[word]!);
}
