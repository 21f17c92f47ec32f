/** Reruns a failed run with subsets of its fault steps, within a budget. */

import type { RunRecord } from '../../history/run';
import type { Verdict } from '../../history/verdict';
import { FEW_STEPS } from '../../run/reduce';
import type { Task, TrialRequest } from '../../run/task';
import type { FaultStep, ResolvedFault } from '../../scenario/model/fault-plan';
import type { RemovableSteps } from './removable-steps';

/** The reruns may simulate this many events. Unlike a time limit, that gives a repeatable result. */
const EVENTS_MAX = 10_000_000;
/** The number of reruns that even the longest run gets, and that even the shortest stays within. */
const RERUNS = { min: 12, max: 300 };

export interface Rerun extends Pick<Verdict, 'verdict' | 'reason'> {
  /** The kinds of problem that count as a failure in this rerun, in order. */
  readonly failures: readonly string[];
  /** Whether its first problem is the one that the original run had, and not only one of its kind. */
  readonly isOriginal: boolean;
  /** Whether it has that problem at all, at whatever time. */
  readonly hasOriginal?: boolean;
  readonly executed?: readonly ResolvedFault[] | undefined;
}

export const THROWN: Rerun = {
  verdict: 'fail',
  reason: 'the run throws an exception',
  failures: [],
  isOriginal: false,
};

/** Something that went wrong in a run, and a way to look for it in a rerun. */
export interface Failure {
  readonly run: RunRecord;
  /** Its kind, as `Rerun.failures` names it. */
  readonly kind: string;
  /** What failed, as in "the check passes". */
  readonly subject: 'check' | 'assertion' | 'run';
  /** Whether the reason of a verdict states a figure, which is worth giving without each step. */
  readonly hasFigure: boolean;
  /** The ticks at which it may have happened. Empty if only the whole run can show it. */
  readonly ticks: readonly number[];
  readonly judge: (variant: TrialRequest, upcoming: () => Iterable<TrialRequest>) => Task<Rerun>;
  /** Whether the assertion is about the effect of a step, which every rerun must then keep. */
  readonly isPremise?: ((step: FaultStep) => boolean) | undefined;
  /** Returns the line of a test that injected a step. */
  readonly siteOf?: ((id: string) => string | undefined) | undefined;
}

/** The IDs of fault steps, in the order of the scenario. */
export type Ids = readonly string[];

export function except(ids: Ids, removed: Ids): string[] {
  const gone = new Set(removed);
  return ids.filter((id) => !gone.has(id));
}

/** Unwinds the search when the reruns have used up their budget. */
export class ExhaustedError extends Error {}

export class Reruns {
  private readonly results = new Map<string, Rerun & { readonly kept: Ids }>();
  private events = 0;

  constructor(
    readonly failure: Failure,
    readonly steps: RemovableSteps,
    /** The steps of the failed run that a rerun may leave out. */
    readonly all: Ids,
    /** The steps that every rerun keeps. */
    readonly premises: Ids = [],
  ) {}

  /** Among many steps, one cause is enough, and it must give the first problem of its run. */
  get isFew(): boolean {
    return this.all.length <= FEW_STEPS;
  }

  /** The first of the smallest sets that are known to fail. */
  get smallestFailing(): Ids {
    return [...this.results.values()]
      .filter((rerun) => this.shows(rerun))
      .reduce((least, { kept }) => (kept.length < least.length ? kept : least), this.all);
  }

  shows({ failures }: Rerun, kind = this.failure.kind): boolean {
    return this.isFew ? failures.includes(kind) : failures[0] === kind;
  }

  /** The part of the budget that has been spent. */
  get spent(): number {
    const { size } = this.results;
    return Math.max(size / RERUNS.max, Math.min(size / RERUNS.min, this.events / EVENTS_MAX));
  }

  /** @param until the first tick that is not run; by default, the run has its full length */
  known(kept: Ids, until?: number): Rerun | undefined {
    return this.results.get(JSON.stringify([kept, until]));
  }

  *run(kept: Ids, until?: number, upcoming: () => Iterable<Ids> = () => []): Task<Rerun> {
    const { run, judge } = this.failure;
    if (this.spent >= 1) throw new ExhaustedError();
    const ticks = run.counts.ticks ?? run.scenario.durationTicks;
    this.events += run.counts.events * Math.min(1, (until ?? ticks) / ticks);
    const requestFor = (ids: Ids) => ({
      scenario: this.steps.only([...this.premises, ...ids]),
      seed: run.seed,
      until,
    });
    const later = () => Iterator.from(this.unknown(upcoming(), until)).map(requestFor);
    const rerun = yield* judge(requestFor(kept), later);
    this.results.set(JSON.stringify([kept, until]), { ...rerun, kept });
    return rerun;
  }

  private *unknown(sets: Iterable<Ids>, until: number | undefined): Iterable<Ids> {
    for (const ids of sets) if (this.known(ids, until) === undefined) yield ids;
  }
}
