/** Aggregates many runs into a few lines per failed or undecided check. */

import { describeIdleReason, idleLines } from '../analysis/summary/run-summary';
import type { IdleStep } from '../experiment/faults/idle';
import { onOneLine } from '../scenario/input-error';
import type { Shortfall } from '../experiment/judge';
import type { JudgedRun } from './judged-runs';

/** Maximum number of checks to print; the rest are only counted. */
const TOLD_MAX = 20;

/** One failed or undecided check of a scenario, and the number of runs it occurred in. */
interface Tallied {
  readonly first: JudgedRun;
  readonly shortfall: Shortfall;
  runs: number;
}

/** A fault step of a scenario, and the number of runs in which it had no effect. */
interface IdleIn extends IdleStep {
  readonly file: string;
  runs: number;
}

export class SeedTally {
  /** Keyed by file, index of the check, and whether the check is undecided. */
  private readonly shortfalls = new Map<string, Tallied>();
  private readonly idle = new Map<string, IdleIn>();
  /** Number of runs per file. */
  private readonly runs = new Map<string, number>();

  add(run: JudgedRun): void {
    const { file, judgement, idleSteps } = run;
    this.runs.set(file, (this.runs.get(file) ?? 0) + 1);
    for (const shortfall of judgement.shortfalls) {
      const key = JSON.stringify([file, shortfall.place, shortfall.isOpen]);
      const known = this.shortfalls.get(key);
      if (known === undefined) this.shortfalls.set(key, { first: run, shortfall, runs: 1 });
      else known.runs++;
    }
    for (const { id, why } of idleSteps) {
      const key = JSON.stringify([file, id, why]);
      const known = this.idle.get(key);
      if (known === undefined) this.idle.set(key, { file, id, why, runs: 1 });
      else known.runs++;
    }
  }

  /** Returns the fault steps that had no effect, each with its number of runs. */
  idleSteps(): readonly IdleIn[] {
    return [...this.idle.values()];
  }

  /** @param isBrief omit the commands and list only undecided checks, as `--quiet` does */
  lines(isBrief: boolean): string[] {
    const all = [...this.shortfalls.values()];
    const open = all.filter(({ shortfall }) => shortfall.isOpen);
    const told = isBrief ? open : [...all.filter((one) => !open.includes(one)), ...open];
    const more = told.length - TOLD_MAX;
    return [
      ...told.slice(0, TOLD_MAX).flatMap((tallied) => this.linesOf(tallied, isBrief)),
      ...(more > 0 ? [`... and ${more} more: --json lists all`] : []),
      ...this.idleLines(),
    ];
  }

  private linesOf({ first, shortfall, runs }: Tallied, isBrief: boolean): string[] {
    const { name, did, reason } = shortfall;
    const where = `${runs} of ${this.runs.get(first.file)} runs of ${first.name}`;
    const line = onOneLine(`${name} ${did} in ${where}, first with seed ${first.seed}: ${reason}`);
    const explain = first.explain(shortfall);
    const why = explain === undefined ? [] : [`  To see why: ${explain}`];
    return isBrief ? [line] : [line, `  Replay: ${first.replay}`, ...why];
  }

  private idleLines(): string[] {
    const steps = this.idleSteps().map(({ file, id, why, runs }) => {
      const all = this.runs.get(file)!;
      const where = this.runs.size > 1 ? ` of ${file}` : '';
      const share = runs === all ? '' : `, in ${runs} of ${all} runs`;
      return { id: `${id}${where}`, why: `${describeIdleReason(why)}${share}` };
    });
    return idleLines(steps).map(onOneLine);
  }
}
