/** Summarizes the runs of many seeds by counting how often each check failed or was undecided. */

import { describeIdleReason, ineffectiveStepLines } from '../../../analysis/summary/run-summary';
import type { IdleStep } from '../../../application/faults/idle-steps';
import { escapeControlCharacters } from '../../../common/input-error';
import type { UnmetExpectation } from '../../../run/run-evaluator';
import type { CheckedRun } from '../../runs/checked-runs';

/** Maximum number of checks to print; the rest are only counted. */
const PRINTED_MAX = 20;

/** One failed or undecided check of a scenario, and the number of runs it occurred in. */
interface CheckTally {
  readonly first: CheckedRun;
  readonly unmet: UnmetExpectation;
  runs: number;
}

/** A scheduled fault, and the number of runs in which it had no effect. */
interface IdleStepTally extends IdleStep {
  readonly file: string;
  runs: number;
}

export class SeedTally {
  /** Run counts for failed and undecided checks, keyed by scenario file, check index and result. */
  private readonly tallies = new Map<string, CheckTally>();
  private readonly idle = new Map<string, IdleStepTally>();
  /** Number of runs per file. */
  private readonly runs = new Map<string, number>();

  add(run: CheckedRun): void {
    const { file, evaluation, idleSteps } = run;
    this.runs.set(file, (this.runs.get(file) ?? 0) + 1);
    for (const unmet of evaluation.unmet) {
      const key = JSON.stringify([file, unmet.index, unmet.isUndecided]);
      this.tallies.getOrInsert(key, { first: run, unmet, runs: 0 }).runs++;
    }
    for (const step of idleSteps) {
      const key = JSON.stringify([file, step.id, step.why]);
      this.idle.getOrInsert(key, { file, ...step, runs: 0 }).runs++;
    }
  }

  /**
   * Returns the scheduled faults that had no effect, each with the number of runs in which that
   * happened.
   */
  idleSteps(): readonly IdleStepTally[] {
    return [...this.idle.values()];
  }

  /**
   * Formats the failed and undecided checks for printing.
   * @param isBrief true for `--quiet`: omits the course's tests and the suggested commands
   */
  lines(isBrief: boolean): string[] {
    const all = [...this.tallies.values()].filter(
      ({ first }) => !isBrief || first.evaluation.grade === undefined,
    );
    const open = all.filter(({ unmet }) => unmet.isUndecided);
    const printed = [...all.filter((one) => !open.includes(one)), ...open];
    const more = printed.length - PRINTED_MAX;
    return [
      ...printed.slice(0, PRINTED_MAX).flatMap((tallied) => this.formatTally(tallied, isBrief)),
      ...(more > 0 ? [`... and ${more} more; use --json for the full list`] : []),
      ...this.idleLines(),
    ];
  }

  private formatTally({ first, unmet, runs }: CheckTally, isBrief: boolean): string[] {
    const { name, verb, reason } = unmet;
    const where = `${runs} of ${this.runs.get(first.file)} runs of ${first.name}`;
    const line = escapeControlCharacters(
      `${name} ${verb} in ${where} (first seed: ${first.seed}): ${reason}`,
    );
    const explain = first.explain(unmet);
    const why = explain === undefined ? [] : [`  Explain: ${explain}`];
    return isBrief ? [line] : [line, `  Replay: ${first.replay}`, ...why];
  }

  private idleLines(): string[] {
    const steps = this.idleSteps().map(({ file, id, why, isUnfinished, runs }) => {
      const all = this.runs.get(file)!;
      const where = this.runs.size > 1 ? ` of ${file}` : '';
      const share = runs === all ? '' : `, in ${runs} of ${all} runs`;
      return { id: `${id}${where}`, why: `${describeIdleReason(why)}${share}`, isUnfinished };
    });
    return ineffectiveStepLines(steps).map(escapeControlCharacters);
  }
}
