/** Collects what a check finds: the things that it examined or excused, and the violations. */

import {
  reportProblems,
  EVIDENCE_MAX,
  type RawVerdict,
  PROBLEMS_MAX,
  nothingToCheck,
  pass,
  type Problem,
} from '../../history/verdict';

/** Counts what a check has seen. A thing that an exemption skips does not count as examined. */
export class Tally {
  examined = 0;
  private readonly excused = new Map<string, number>();

  /**
   * Counts things to which a documented exemption applies.
   * @param reason a constant that follows any number, as in "2 `during a ring change`"
   */
  excuse(reason: string, count = 1): void {
    if (count > 0) this.excused.set(reason, (this.excused.get(reason) ?? 0) + count);
  }

  /**
   * Adds the counts to a verdict. A pass becomes undecided if nothing was examined. The reason of
   * a failure stays as it is, because no excuse qualifies it.
   * @param what what the run lacked if nothing was examined, such as `reads to check`
   */
  conclude(found: RawVerdict, what: string): RawVerdict {
    const { examined, excused } = this;
    const isEmpty = found.verdict === 'pass' && examined === 0;
    const verdict = { ...(isEmpty ? nothingToCheck(found.check, what) : found), examined };
    if (excused.size === 0) return verdict;
    const counts = [...excused].map(([reason, count]) => `${count} ${reason}`).join(', ');
    const note = verdict.verdict === 'fail' ? '' : ` (excused: ${counts})`;
    return { ...verdict, reason: verdict.reason + note, excused: Object.fromEntries(excused) };
  }
}

/** Keeps the first few violations, and the first of each code. */
export class Violations extends Tally {
  private readonly problems: Problem[] = [];
  private readonly evidence: number[] = [];
  private count = 0;

  /**
   * Records one violation.
   * @param events IDs of the events that show it, most relevant first
   */
  add(problem: Problem, ...events: readonly number[]): void {
    this.count++;
    const isNew = !this.problems.some(({ code }) => code === problem.code);
    if (isNew || this.problems.length < PROBLEMS_MAX) this.problems.push(problem);
    if (this.evidence.length < EVIDENCE_MAX) this.evidence.push(...events);
  }

  /**
   * Returns the verdict: failed if there are violations, undecided if nothing was checked, and
   * otherwise passed.
   * @param passed the reason to report if there are no violations
   * @param what what the run lacked if nothing was checked, such as `reads to check`
   */
  verdict(check: string, passed: string, what: string): RawVerdict {
    const found =
      this.count === 0
        ? pass(check, passed)
        : reportProblems(check, 'fail', this.problems, this.evidence, this.count);
    return this.conclude(found, what);
  }
}
