/** Collects the violations that a check finds. Keeps the first few and the first of each code. */

import {
  reportProblems,
  EVIDENCE_MAX,
  type RawVerdict,
  PROBLEMS_MAX,
  nothingToCheck,
  pass,
  type Problem,
} from '../../history/verdict';

export class Violations {
  /** Whether the check has had anything to verify. If it has not, the verdict is undecided. */
  hasChecked = false;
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
    if (this.count === 0)
      return this.hasChecked ? pass(check, passed) : nothingToCheck(check, what);
    return reportProblems(check, 'fail', this.problems, this.evidence, this.count);
  }
}
