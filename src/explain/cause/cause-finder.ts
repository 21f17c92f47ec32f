/** Says which fault steps a failure needs, from what the reruns of its seed have shown so far. */

import type { Verdict } from '../../history/verdict';
import { showProgress, type Task } from '../../run/task';
import type { ResolvedFault } from '../../scenario/model/fault-plan';
import { type Findings, isInTime, noFindings, searchCause } from './cause-search';
import { RemovableSteps } from './removable-steps';
import { except, ExhaustedError, type Failure, type Ids, type Rerun, Reruns } from './reruns';

/** What the check finds without one step. A run that throws counts as one that fails in another way. */
export interface Outcome extends Pick<Verdict, 'verdict' | 'reason'> {
  readonly step: string;
  readonly isSameFailure: boolean;
}

export interface Cause extends Pick<Findings, 'next'> {
  /** A minimal set of steps that gives the same failure, apart from those in `untested`. */
  readonly steps: Ids;
  /** Other minimal sets that give the same failure. */
  readonly others: readonly Ids[];
  readonly notNeeded: Ids;
  /** The steps that the reruns did not reach. */
  readonly untested: Ids;
  /** The result of each rerun that lacked exactly one step. */
  readonly without: readonly Outcome[];
  /** The run with only `steps` and `untested`, if that is the better one to explain. */
  readonly reduced?:
    (Pick<Rerun, 'reason' | 'isOriginal'> & { readonly without: readonly Outcome[] }) | undefined;
}

export class CauseFinder {
  /** The latest report of the search. */
  private findings: Findings;

  /** @param all the steps that the failed run had, if it is itself a rerun of another */
  constructor(
    readonly failure: Failure,
    readonly steps = new RemovableSteps(failure.run, failure.isPremise),
    all = steps.ids,
  ) {
    this.findings = noFindings(new Reruns(failure, steps, all));
  }

  /** The steps that can be a cause. */
  get all(): Ids {
    return this.reruns.all;
  }

  /** The steps that the check relies on, which the reduced run has too. */
  get premises(): Ids {
    return this.reruns.premises;
  }

  private get reruns(): Reruns {
    return this.findings.reruns;
  }

  /** Searches for the cause. A caller may stop it at any time. */
  *rerun(): Task<void> {
    if (this.all.length === 0) {
      this.findings = { ...this.findings, causes: [[]], isComplete: true };
      return;
    }
    const bar = yield* showProgress(this.all.length, 'fault steps ruled out');
    try {
      yield* searchCause({ reruns: this.reruns, bar }, (found) => (this.findings = found));
    } catch (error) {
      if (!(error instanceof ExhaustedError)) throw error;
    } finally {
      bar.stop();
    }
  }

  get cause(): Cause {
    const { all, kept } = this;
    const { causes, isComplete, next } = this.findings;
    const shown = { without: this.outcomesIn(all), reduced: this.reduced() };
    const [first, ...others] = causes;
    if (first !== undefined) {
      // Until the search has ended, any of the remaining steps may be a second cause.
      const rest = except(all, causes.flat());
      const [notNeeded, untested] = isComplete ? [rest, []] : [[], rest];
      return { steps: first, others, notNeeded, untested, ...shown, next };
    }
    const steps = this.outcomesIn(kept).flatMap((each) => (each.isSameFailure ? [] : each.step));
    return { steps, others, notNeeded: except(all, kept), untested: except(kept, steps), ...shown };
  }

  /** The steps of the run that `Cause.reduced` describes. */
  get kept(): Ids {
    return this.findings.causes[0] ?? this.reruns.smallestFailing;
  }

  /** The IDs of the executed steps that belong to no cause. Undefined while any of them might. */
  get innocent(): ReadonlySet<string> | undefined {
    const isOfAnother = !this.reruns.isFew && this.reduced()?.isOriginal === false;
    if (!this.findings.isComplete || isOfAnother) return undefined;
    return new Set(this.steps.executed(this.cause.notNeeded).map(({ id }) => id));
  }

  /** Returns what a step did, in the reduced run if there is one and the step belongs to it. */
  executed(id: string): ResolvedFault[] {
    const isReduced = this.reduced() !== undefined && this.kept.includes(id);
    const rerun = isReduced ? this.rerunOfKept() : undefined;
    return this.steps.executed([id], rerun?.executed ?? this.failure.run.plan.faults);
  }

  private reduced(): Cause['reduced'] {
    const { causes, isComplete, until } = this.findings;
    const rerun = this.rerunOfKept();
    if (this.kept.length === this.all.length || rerun?.failures[0] !== this.failure.kind)
      return undefined;
    const { reason, isOriginal, hasOriginal = isOriginal } = rerun;
    // With few steps, the user's own run is the clearer one, if the cause is that of its problem.
    const isAnother = isComplete && until !== undefined && !hasOriginal;
    if (this.reruns.isFew && causes.length > 0 && !isAnother) return undefined;
    return { reason, isOriginal, without: this.outcomesIn(this.kept, false) };
  }

  private rerunOfKept(): Rerun | undefined {
    return this.reruns.known(this.kept) ?? this.reruns.known(this.kept, this.findings.until);
  }

  /** @param isTimed whether a later failure of the same kind counts as another one */
  private outcomesIn(ids: Ids, isTimed = ids === this.all): Outcome[] {
    const { reruns, findings } = this;
    return ids.flatMap((step) => {
      const kept = except(ids, [step]);
      const rerun = reruns.known(kept);
      if (rerun === undefined) return [];
      const isSameFailure = reruns.shows(rerun) && (!isTimed || isInTime(findings, kept));
      return { step, verdict: rerun.verdict, reason: rerun.reason, isSameFailure };
    });
  }
}
