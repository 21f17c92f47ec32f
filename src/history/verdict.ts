import type { Address } from '../host/base/address';
import type { Expectation } from '../scenario/model/expectation';
import { formatRunLength } from '../common/time-format';

/** The result of a check. */
export interface Verdict {
  /** The name of the check. */
  readonly check: string;
  /**
   * The result; `unknown` means undecided.
   */
  readonly verdict: 'pass' | 'fail' | 'unknown';
  /** What the check found. */
  readonly reason: string;
  /** IDs of up to ten events that support the verdict. */
  readonly evidence: readonly number[];
  /** How many things the check judged, such as reads or removals, if it counts them. */
  readonly examined?: number;
  /** How many things an exemption kept from failing the check, by reason, if any. */
  readonly excused?: Readonly<Record<string, number>>;
  /** For `appsPass`, the `sometimes` assertions that the run reached, if any. */
  readonly sometimes?: readonly { readonly name: string; readonly hasHeld: boolean }[];
  /** For `appsPass`, the assertions in the programs' source, as `file:line`, if any. */
  readonly assertions?: readonly { readonly source: string; readonly wasReached: boolean }[];
  /** For `appsPass`, what each program must do in some run to count as tested. */
  readonly milestones?: readonly { readonly name: string; readonly wasReached: boolean }[];
  /** For `appsPass`, where programs were still waiting at the end, as `file:line`, if any. */
  readonly waiting?: readonly string[];
  /** For `appsPass`, each entry of the scenario's `knownFailures`, if any. */
  readonly knownFailures?: readonly { readonly text: string; readonly hasMatched: boolean }[];
  /** For `eventually`, true if clients never rested long enough for more than samples of a pass. */
  readonly isSampled?: boolean;
}

/**
 * One thing that a check found. Its code and site identify it, so they must not vary with the seed
 * or the machine. Saved searches contain them.
 */
export interface Problem {
  /** Distinguishes the ways in which one check can fail. */
  readonly code: string;
  /** The name of the invariant, or the source location. */
  readonly site?: string | undefined;
  /** The affected key, which shrinking tries first. */
  readonly key?: string | undefined;
  /** The member whose place in the views is wrong, if the cited event does not tell. */
  readonly member?: Address | undefined;
  /** The nodes that are wrong about the key or the member, if the cited event does not tell. */
  readonly nodes?: readonly Address[];
  /** When it happened, if the check cites only an earlier event. */
  readonly tick?: number;
  readonly description: string;
}

/** A verdict with the details that only searches and other checks need. */
export interface RawVerdict extends Verdict {
  /** The problems that decide the verdict, in the order of its reason. */
  readonly problems: readonly Problem[];
  /** For an undecided check, the run length in ticks that would decide it. */
  readonly neededTicks?: number;
  /** True if the run contained nothing for this check to examine. */
  readonly isEmpty?: true;
}

/** Whether `explain` can give more detail: the check failed, or is undecided and has evidence. */
export function isExplainable({ verdict, evidence }: Verdict): boolean {
  return verdict === 'fail' || (verdict === 'unknown' && evidence.length > 0);
}

/** One of a scenario's expectations, with its result. */
export interface ExpectationResult {
  /** The check and its parameters, as declared in the scenario. */
  readonly expectation: Expectation;
  /** True if the check is listed under `expectFailure`. */
  readonly isToFail: boolean;
  /** The check's own verdict, regardless of whether it was expected to fail. */
  readonly verdict: Verdict;
  /**
   * `pass` if the verdict is the expected one, `fail` if it is the opposite, `unknown` if
   * undecided.
   */
  readonly result: Verdict['verdict'];
}

export const NOTHING_TO_CHECK = 'nothingToCheck';
/** The code of a run that is undecided because it missed something that another run may reach. */
export const UNREACHED = 'unreached';
/** The code of a run in which a half-open connection explains a client's failure. */
export const HALF_OPEN = 'halfOpen';
export const EVIDENCE_MAX = 10;
/** Maximum number of problems that a verdict describes. It reports any others as "and N more". */
export const PROBLEMS_MAX = 3;
/** Matches the time in a problem's description, such as ` at 5 ms`. */
const TIME = / at (tick \d+|[\d.]+ [mu]?s)\b/g;

export function pass(check: string, reason: string): RawVerdict {
  return { check, verdict: 'pass', reason, evidence: [], problems: [] };
}

/**
 * Returns the undecided verdict of a check that had nothing to examine in this run.
 * @param what completes the reason "no ...", such as `reads to check`
 */
export function nothingToCheck(check: string, what: string): RawVerdict {
  return { ...reportProblem(check, 'unknown', NOTHING_TO_CHECK, `no ${what}`), isEmpty: true };
}

export function reportProblem(
  check: string,
  verdict: 'fail' | 'unknown',
  code: string,
  description: string,
  evidence: readonly number[] = [],
): RawVerdict {
  return reportProblems(check, verdict, [{ code, description }], evidence);
}

/**
 * Builds a failed or undecided verdict from a non-empty list of problems and their events.
 * @param count the total number of problems, if `problems` lists only some of them
 */
export function reportProblems(
  check: string,
  verdict: 'fail' | 'unknown',
  problems: readonly Problem[],
  evidence: readonly number[],
  count = problems.length,
): RawVerdict {
  const first = problems.slice(0, PROBLEMS_MAX).map(({ description }) => description);
  const timeless = first.map((text) => text.replace(TIME, ''));
  // A problem that only recurs is counted, and not described again.
  const named = first.filter((_, i) => timeless.indexOf(timeless[i]!) === i);
  const more = count - named.length;
  const reason = named.join('; ') + (more > 0 ? `; and ${more} more` : '');
  return { check, verdict, reason, evidence: evidence.slice(0, EVIDENCE_MAX), problems };
}

/** A problem that the cluster may still resolve, given enough time. */
export interface PendingProblem extends Problem {
  /** ID of the event that shows the problem, or 0 if there is none. */
  readonly event: number;
  /** The run length in ticks at which the problem becomes a failure; Infinity if it never does. */
  readonly decidedAt: number;
}

/**
 * Fails the check if any problem is past its deadline, and otherwise leaves it undecided.
 * @param now the first tick that was not run
 */
export function reportPendingProblems(
  check: string,
  now: number,
  found: readonly PendingProblem[],
): RawVerdict {
  const decided = found.filter(({ decidedAt }) => decidedAt <= now);
  const open = found.filter(({ decidedAt }) => decidedAt > now);
  const problems = [...decided, ...open];
  const evidence = problems.flatMap(({ event }) => (event === 0 ? [] : event));
  if (decided.length > 0)
    return { ...reportProblems(check, 'fail', problems, evidence), problems: decided };
  const known = open.map(({ decidedAt }) => decidedAt).filter(Number.isFinite);
  const neededTicks = known.reduce((most, ticks) => Math.max(most, ticks), 0);
  const verdict = reportProblems(check, 'unknown', problems, evidence);
  return neededTicks === 0 ? verdict : { ...verdict, neededTicks };
}

/** Returns the public verdict, with the run length that would decide it if the run was too short. */
export function finalizeVerdict(
  { neededTicks, isEmpty: _isEmpty, problems: _problems, ...verdict }: RawVerdict,
  tickMicros?: number,
): Verdict {
  if (neededTicks === undefined) return verdict;
  const length = formatRunLength(neededTicks, tickMicros);
  return {
    ...verdict,
    reason: `${verdict.reason} (too early to decide: needs a run of ${length})`,
  };
}

/**
 * Like {@link finalizeVerdict}, for the checks that are evaluated on every run. Such a check
 * passes, instead of being undecided, if the run contained nothing for it to examine.
 */
export function finalizeDefaultVerdict(judged: RawVerdict, tickMicros?: number): Verdict {
  const verdict = finalizeVerdict(judged, tickMicros);
  return judged.isEmpty === true ? { ...verdict, verdict: 'pass' } : verdict;
}
