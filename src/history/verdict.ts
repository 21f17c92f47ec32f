import type { Expectation } from '../scenario/expectation';
import { convertTicks, lengthInWords } from '../scenario/time-words';

/** What a check comes to. */
export interface Verdict {
  readonly check: string;
  /** `unknown` where the run ended before it could be told, or had nothing to judge. */
  readonly verdict: 'pass' | 'fail' | 'unknown';
  /** What was found, in words. */
  readonly reason: string;
  /** Ids of events that show it, at most ten. */
  readonly evidence: readonly number[];
}

/** A verdict, with what is yet to be said of it where it is `unknown`. */
export interface Judged extends Verdict {
  /** It could be told in a run of so many ticks. */
  readonly neededTicks?: number;
  /** True where nothing that any protocol could have done would have failed the check. */
  readonly isEmpty?: true;
}

/** Whether more can be said of a verdict than its reason: it did not pass, and had something to judge. */
export function isExplained({ verdict, evidence }: Verdict): boolean {
  return verdict === 'fail' || (verdict === 'unknown' && evidence.length > 0);
}

/** An expectation with what came of it. */
export interface Expected {
  readonly expectation: Expectation;
  /** True where the check is there to fail. */
  readonly isToFail: boolean;
  readonly verdict: Verdict;
  /** `pass` where it is as expected; `unknown` where that cannot be told. */
  readonly result: Verdict['verdict'];
}

export const EVIDENCE_MAX = 10;
/** So many problems are said in words; the others are counted. */
export const NAMED_MAX = 3;

/** A passed check. */
export function pass(check: string, reason: string): Verdict {
  return { check, verdict: 'pass', reason, evidence: [] };
}

/** @param what there was none of, such as `read` */
export function nothingToJudge(check: string, what: string): Judged {
  return { check, verdict: 'unknown', reason: `no ${what}`, evidence: [], isEmpty: true };
}

/**
 * A check that something speaks against: `problems` in words, not empty, with their events.
 * @param count how many there were in all, where not all are given
 */
export function against(
  check: string,
  verdict: 'fail' | 'unknown',
  problems: readonly string[],
  evidence: readonly number[],
  count = problems.length,
): Verdict {
  const named = problems.slice(0, NAMED_MAX).join('; ');
  const more = count - NAMED_MAX;
  const reason = more > 0 ? `${named}; and ${more} more` : named;
  return { check, verdict, reason, evidence: evidence.slice(0, EVIDENCE_MAX) };
}

/** Something that is wrong, and that time may yet mend. */
export interface OpenProblem {
  readonly inWords: string;
  /** The event that shows it; 0 where none does. */
  readonly event: number;
  /** In a run of so many ticks it is wrong for good; Infinity where that cannot be told. */
  readonly decidedAt: number;
}

/**
 * A check that these speak against: it fails where one of them is wrong for good.
 * @param now the first tick that was not run
 */
export function againstInTime(check: string, now: number, found: readonly OpenProblem[]): Judged {
  const decided = found.filter(({ decidedAt }) => decidedAt <= now);
  const open = found.filter(({ decidedAt }) => decidedAt > now);
  const problems = [...decided, ...open].map(({ inWords }) => inWords);
  const evidence = [...decided, ...open].flatMap(({ event }) => (event === 0 ? [] : event));
  if (decided.length > 0) return against(check, 'fail', problems, evidence);
  const known = open.map(({ decidedAt }) => decidedAt).filter(Number.isFinite);
  const neededTicks = known.reduce((most, ticks) => Math.max(most, ticks), 0);
  const verdict = against(check, 'unknown', problems, evidence);
  return neededTicks === 0 ? verdict : { ...verdict, neededTicks };
}

/** A verdict whole. @param tickMicros of the scenario */
export function asAsked(
  { neededTicks, isEmpty: _, ...verdict }: Judged,
  tickMicros?: number,
): Verdict {
  const reason = convertTicks(verdict.reason, tickMicros);
  if (neededTicks === undefined) return { ...verdict, reason };
  const length = lengthInWords(neededTicks, tickMicros);
  return { ...verdict, reason: `${reason} (too early to tell: needs a run of ${length})` };
}

/** The same of a check that nobody asked for: one that had nothing to judge found nothing wrong. */
export function asGiven(judged: Judged, tickMicros?: number): Verdict {
  const verdict = asAsked(judged, tickMicros);
  return judged.isEmpty === true ? { ...verdict, verdict: 'pass' } : verdict;
}
