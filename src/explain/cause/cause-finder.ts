/** Finds the fault steps that a failure needs, by rerunning its seed with subsets of them. */

import { minimize, minimizeSingly } from '../../common/delta-debugging';
import type { RunRecord } from '../../history/run';
import type { Verdict } from '../../history/verdict';
import type { FaultStep } from '../../scenario/model/fault-plan';
import type { SeededScenario } from '../../scenario/model/seeding';
import type { Task } from '../../run/task';
import { RemovableSteps } from './removable-steps';

/** The reruns may simulate this many events. Unlike a time limit, that gives a repeatable result. */
const EVENTS_MAX = 10_000_000;
/** The number of reruns that even the longest run gets, and that even the shortest stays within. */
const RERUNS = { min: 12, max: 100 };
/** Up to this many steps, trying each in turn takes about as many reruns as halving does. */
const FEW_STEPS = 8;

/** What the check finds in a rerun. A run that throws counts as one that fails in another way. */
export interface Outcome extends Pick<Verdict, 'verdict' | 'reason'> {
  readonly isSameFailure: boolean;
}

/** The IDs in these lists are those of the scenario's fault steps. */
export interface Cause {
  /** A minimal set of steps that gives the same failure, apart from those in `untested`. */
  readonly steps: readonly string[];
  /** Other minimal sets that give the same failure. */
  readonly others: readonly (readonly string[])[];
  readonly notNeeded: readonly string[];
  /** The steps that the reruns did not reach. */
  readonly untested: readonly string[];
  /** The check's next failure, once every cause is gone, with a minimal set of steps that gives it. */
  readonly next?: { readonly reason: string; readonly steps: readonly string[] } | undefined;
  /** The result of each rerun that lacked exactly one step. */
  readonly without: readonly (Outcome & { readonly step: string })[];
}

export const THROWN: Rerun = {
  verdict: 'fail',
  reason: 'the run throws an exception',
  failures: [],
};

export interface Rerun extends Pick<Verdict, 'verdict' | 'reason'> {
  /** The kinds of problem that count as a failure in this rerun. */
  readonly failures: readonly string[];
}

/** Something that went wrong in a run, and a way to look for it in a rerun. */
export interface Failure {
  readonly run: RunRecord;
  /** Its kind, as `Rerun.failures` names it. */
  readonly kind: string;
  /** What failed, as in "the check passes". */
  readonly subject: 'check' | 'assertion';
  /** Whether the reason of a verdict states a figure, which is worth giving without each step. */
  readonly hasFigure: boolean;
  readonly judge: (variant: SeededScenario) => Task<Rerun>;
  /** Whether the assertion is about the effect of a step, which every rerun must then keep. */
  readonly isPremise?: ((step: FaultStep) => boolean) | undefined;
  /** Returns the line of a test that injected a step. */
  readonly siteOf?: ((id: string) => string | undefined) | undefined;
}

/** Unwinds the search when the reruns have used up their budget. */
class ExhaustedError extends Error {}

export class CauseFinder {
  readonly steps: RemovableSteps;
  /** The minimal sets that have been found. */
  private causes: (readonly string[])[] = [];
  /** The smallest set that is known to fail, until a minimal one has been found. */
  private smallest: readonly string[];
  private areCausesKnown = false;
  private next: Cause['next'];
  /** The result of each rerun, by the steps that it kept. */
  private readonly reruns = new Map<string, Rerun>();
  private readonly budget: number;

  constructor(readonly failure: Failure) {
    this.steps = new RemovableSteps(failure.run, failure.isPremise);
    this.smallest = this.steps.ids;
    const affordable = Math.floor(EVENTS_MAX / failure.run.counts.events);
    this.budget = Math.min(RERUNS.max, Math.max(RERUNS.min, affordable));
  }

  /** The number of steps that the reruns have cleared or shown to be needed. */
  get tested(): number {
    return this.steps.ids.length - this.cause.untested.length;
  }

  /** What the reruns have shown so far. A caller may stop them at any time. */
  get cause(): Cause {
    const { smallest, causes } = this;
    const all = this.steps.ids;
    const without = all.flatMap((step) => {
      const outcome = this.outcomeOf(except(all, [step]));
      return outcome === undefined ? [] : { step, ...outcome };
    });
    const [first, ...others] = causes;
    if (first !== undefined) {
      // Until the search has ended, any of the remaining steps may be a second cause.
      const rest = except(all, causes.flat());
      const [notNeeded, untested] = this.areCausesKnown ? [rest, []] : [[], rest];
      return { steps: first, others, notNeeded, untested, without, next: this.next };
    }
    const steps = smallest.filter(
      (step) => this.outcomeOf(except(smallest, [step]))?.isSameFailure === false,
    );
    const [notNeeded, untested] = [except(all, smallest), except(smallest, steps)];
    return { steps, others, notNeeded, untested, without };
  }

  /** The IDs of the executed steps that belong to no cause. Undefined until all causes are known. */
  get innocent(): ReadonlySet<string> | undefined {
    if (!this.areCausesKnown) return undefined;
    return new Set(this.steps.executed(this.cause.notNeeded).map(({ id }) => id));
  }

  *rerun(): Task<void> {
    const all = this.steps.ids;
    try {
      for (let failing: readonly string[] | undefined = all; failing !== undefined;) {
        this.causes.push(yield* this.minimalSubset(failing));
        failing = yield* this.findUnexplainedSet();
      }
      yield* this.dropLatentCauses();
      this.areCausesKnown = true;
      yield* this.findNextFailure();
      if (this.failure.hasFigure) for (const step of all) yield* this.fails(except(all, [step]));
    } catch (error) {
      if (!(error instanceof ExhaustedError)) throw error;
    }
  }

  /** Later steps go first, because an explanation is about the earliest problem of a check. */
  private *minimalSubset(
    failing: readonly string[],
    failure = this.failure.kind,
  ): Task<readonly string[]> {
    const startOf = (id: string) => this.steps.executed([id])[0]?.at ?? Number.MAX_VALUE;
    const latestFirst = failing.toSorted((a, b) => startOf(a) - startOf(b)).reverse();
    const inOrder = (ids: readonly string[]) => failing.filter((id) => ids.includes(id));
    // Where a fault can mask another, the result of halving depends on the innocent steps too.
    const isFew = failing.length <= Math.min(FEW_STEPS, this.budget / 3);
    const search = (isFew ? minimizeSingly : minimize)(latestFirst);
    let asked = search.next();
    while (asked.done !== true) {
      const kept = inOrder(asked.value);
      const fails = yield* this.fails(kept, failure);
      if (fails) this.smallest = kept;
      asked = search.next(fails);
    }
    return inOrder(asked.value);
  }

  /** Returns a set of steps that gives the failure, although it contains none of the known causes. */
  private *findUnexplainedSet(): Task<readonly string[] | undefined> {
    const blamed = [...new Set(this.causes.flat())];
    for (const removed of [...blamed.map((step) => [step]), blamed]) {
      const kept = except(this.steps.ids, removed);
      const hasCause = this.causes.some((cause) => except(cause, kept).length === 0);
      if (!hasCause && (yield* this.fails(kept))) return kept;
    }
    return undefined;
  }

  /**
   * Leaving out a step can give another one an effect that it did not have in this run. A set that
   * fails only for that reason lacks a step that the whole scenario needs in order to fail.
   */
  private *dropLatentCauses(): Task<void> {
    if (this.causes.length === 1) return;
    const needed: string[] = [];
    for (const step of new Set(this.causes.flat()))
      if (!(yield* this.fails(except(this.steps.ids, [step])))) needed.push(step);
    const actual = this.causes.filter((cause) => except(needed, cause).length === 0);
    if (actual.length > 0) this.causes = actual;
  }

  /** A step that is not needed would seem harmless, although a cause only hides what it does. */
  private *findNextFailure(): Task<void> {
    const rest = except(this.steps.ids, this.causes.flat());
    const { reason = '', failures: [failure] = [] } = this.reruns.get(JSON.stringify(rest)) ?? {};
    if (failure === undefined || failure === this.failure.kind) return;
    this.next = { reason, steps: yield* this.minimalSubset(rest, failure) };
  }

  private outcomeOf(kept: readonly string[]): Outcome | undefined {
    const rerun = this.reruns.get(JSON.stringify(kept));
    if (rerun === undefined) return undefined;
    const { verdict, reason, failures } = rerun;
    return { verdict, reason, isSameFailure: failures.includes(this.failure.kind) };
  }

  /** Whether the run with only these steps has this failure. */
  private *fails(kept: readonly string[], failure = this.failure.kind): Task<boolean> {
    const name = JSON.stringify(kept);
    const rerun = this.reruns.get(name) ?? (yield* this.runWith(kept));
    this.reruns.set(name, rerun);
    return rerun.failures.includes(failure);
  }

  private *runWith(kept: readonly string[]): Task<Rerun> {
    if (this.reruns.size === this.budget) throw new ExhaustedError();
    const scenario = this.steps.without(except(this.steps.ids, kept));
    return yield* this.failure.judge({ scenario, seed: this.failure.run.seed });
  }
}

function except(ids: readonly string[], removed: readonly string[]): string[] {
  return ids.filter((id) => !removed.includes(id));
}
