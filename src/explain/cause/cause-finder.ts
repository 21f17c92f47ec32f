/** Finds the fault steps that a failure needs, by rerunning its seed with subsets of them. */

import { mapLazily } from '../../common/map-lazily';
import type { Verdict } from '../../history/verdict';
import { FEW_STEPS, follow, reduceSteps } from '../../run/reduce';
import { pause, type ProgressBar, showProgress, type Task } from '../../run/task';
import type { FaultStep, ResolvedFault } from '../../scenario/model/fault-plan';
import { RemovableSteps } from './removable-steps';
import { ExhaustedError, type Failure, type Ids, type Rerun, Reruns } from './reruns';

/** Without some of many steps, the same failure tends to come a little earlier or later. */
const SLACK = 1.1;
/** The parts of the budget after which the optional stages end. */
const SPENT_MAX = { keepingOriginal: 0.4, singleSteps: 0.8 };
/** A cause with more steps is hard to follow, so a simpler one is worth more reruns. */
const CLEAR_STEPS = 4;

/** What the check finds without one step. A run that throws counts as one that fails in another way. */
export interface Outcome extends Pick<Verdict, 'verdict' | 'reason'> {
  readonly step: string;
  readonly isSameFailure: boolean;
}

export interface Cause {
  /** A minimal set of steps that gives the same failure, apart from those in `untested`. */
  readonly steps: Ids;
  /** Other minimal sets that give the same failure. */
  readonly others: readonly Ids[];
  readonly notNeeded: Ids;
  /** The steps that the reruns did not reach. */
  readonly untested: Ids;
  /** A later or different failure once every cause is gone, with a minimal set of steps that gives it. */
  readonly next?: { readonly reason: string; readonly steps: Ids } | undefined;
  /** The result of each rerun that lacked exactly one step. */
  readonly without: readonly Outcome[];
  /** The run with only `steps` and `untested`, if that is the better one to explain. */
  readonly reduced?:
    (Pick<Rerun, 'reason' | 'isOriginal'> & { readonly without: readonly Outcome[] }) | undefined;
}

/** What a rerun must show, if not just a problem of the original kind. */
interface Goal {
  readonly kind?: string;
  readonly needsOriginal?: boolean;
  readonly isOver?: () => boolean;
  /** The sets to try next if this one does not fail. */
  readonly upcoming?: () => Iterable<Ids>;
}

export class CauseFinder {
  private readonly reruns: Reruns;
  /** Among many steps, one cause is enough, and it must give the first problem of its run. */
  private readonly isFew: boolean;
  /** The minimal sets that have been found. */
  private causes: Ids[] = [];
  /** The smallest set that is known to fail. It ends as the first cause. */
  private smallest: Ids;
  /** The steps that began before the failure. */
  private early: Ids;
  /** The tick by which the failure has shown, if reruns can end there. */
  private until: number | undefined;
  private areCausesKnown = false;
  private next: Cause['next'];
  private bar: ProgressBar | undefined;

  /** @param all the steps that the failed run had, if it is itself a rerun of another */
  constructor(
    readonly failure: Failure,
    readonly steps = new RemovableSteps(failure.run, failure.isPremise),
    readonly all = steps.ids,
  ) {
    this.reruns = new Reruns(failure, steps);
    this.smallest = this.early = all;
    this.isFew = all.length <= FEW_STEPS;
  }

  /** What the reruns have shown so far. A caller may stop them at any time. */
  get cause(): Cause {
    const { all, smallest, causes, next } = this;
    const shown = { without: this.outcomesIn(all), reduced: this.reduced() };
    const [first, ...others] = causes;
    if (first !== undefined) {
      // Until the search has ended, any of the remaining steps may be a second cause.
      const rest = except(all, causes.flat());
      const [notNeeded, untested] = this.areCausesKnown ? [rest, []] : [[], rest];
      return { steps: first, others, notNeeded, untested, ...shown, next };
    }
    const steps = this.outcomesIn(smallest).flatMap((each) =>
      each.isSameFailure ? [] : each.step,
    );
    const [notNeeded, untested] = [except(all, smallest), except(smallest, steps)];
    return { steps, others, notNeeded, untested, ...shown };
  }

  /** The steps of the run that `Cause.reduced` describes. */
  get kept(): Ids {
    return this.smallest;
  }

  /** The IDs of the executed steps that belong to no cause. Undefined while any of them might. */
  get innocent(): ReadonlySet<string> | undefined {
    const isOfAnother = !this.isFew && this.reduced()?.isOriginal === false;
    if (!this.areCausesKnown || isOfAnother) return undefined;
    return new Set(this.steps.executed(this.cause.notNeeded).map(({ id }) => id));
  }

  /** Returns what a step did, in the reduced run if there is one and the step belongs to it. */
  executed(id: string): ResolvedFault[] {
    const isReduced = this.reduced() !== undefined && this.smallest.includes(id);
    const rerun = isReduced ? this.knownOfSmallest() : undefined;
    return this.steps.executed([id], rerun?.executed ?? this.failure.run.plan.faults);
  }

  *rerun(): Task<void> {
    if (this.all.length === 0) {
      [this.causes, this.areCausesKnown] = [[[]], true];
      return;
    }
    this.bar = yield* showProgress(this.all.length, 'fault steps ruled out');
    try {
      yield* this.dropLaterSteps();
      const found = yield* this.minimalSubset(yield* this.keepOriginal());
      const isClear = this.isFew || found.length <= CLEAR_STEPS;
      this.smallest = isClear ? found : ((yield* this.findSingleStep()) ?? found);
      this.causes = [this.smallest];
      if (this.isFew) yield* this.findOtherCauses();
      this.areCausesKnown = true;
      if (!this.isFew) return;
      yield* this.leaveOutEach(this.failure.hasFigure ? this.all : this.smallest);
      yield* this.findNextFailure();
    } catch (error) {
      if (!(error instanceof ExhaustedError)) throw error;
    } finally {
      this.bar.stop();
    }
  }

  /**
   * Drops the steps that never began, or only after the failure. A check cites events, but only a
   * rerun shows that it has failed by then.
   */
  private *dropLaterSteps(): Task<void> {
    const { run, ticks } = this.failure;
    const begunBy = (tick: number) =>
      this.all.filter((id) => (this.steps.startOf(id) ?? Infinity) <= tick);
    this.early = begunBy(run.scenario.durationTicks);
    for (const tick of ticks) {
      const early = begunBy(tick);
      const end = Math.floor(this.isFew ? tick : SLACK * tick) + 1;
      const until = Math.min(end, run.scenario.durationTicks);
      if (!(yield* this.fails(early, until))) continue;
      [this.smallest, this.early, this.until] = [early, early, until];
      return;
    }
  }

  /** Many faults can cause many problems of one kind, and the user has asked about the first. */
  private *keepOriginal(): Task<Ids> {
    const { early, until, reruns } = this;
    if (this.isFew || until === undefined || !reruns.known(early, until)!.isOriginal) return early;
    const isOver = () => reruns.spent >= SPENT_MAX.keepingOriginal;
    const found = yield* this.reduce(early, until, { isOver, needsOriginal: true });
    return isOver() ? this.smallest : found;
  }

  private *findSingleStep(): Task<Ids | undefined> {
    const sets = this.early.map((id) => [id]).reverse();
    for (const [i, kept] of sets.entries()) {
      if (this.reruns.spent >= SPENT_MAX.singleSteps) break;
      const upcoming = () => sets.slice(i + 1);
      if ((yield* this.fails(kept, this.until, { upcoming })) && (yield* this.fails(kept)))
        return kept;
    }
    return undefined;
  }

  /**
   * Short reruns are cheap, and lead to the cause of this failure and not of a later one. But a step
   * that only delays the failure would seem needed, so whole reruns have the last word.
   */
  private *minimalSubset(failing: Ids): Task<Ids> {
    const short = this.until === undefined ? failing : yield* this.reduce(failing, this.until);
    for (const ids of [short, failing])
      if (ids.length === this.all.length || (yield* this.fails(ids)))
        return yield* this.reduce(ids);
    return yield* this.reduce(this.all);
  }

  private *reduce(failing: Ids, until?: number, goal: Goal = {}): Task<Ids> {
    const idsOf = (steps: readonly FaultStep[]) => steps.map(({ id }) => id);
    const startOf = ({ id }: FaultStep) => this.steps.startOf(id) ?? Number.MAX_VALUE;
    const begin = () => reduceSteps(this.steps.written(failing), startOf);
    const ask = (steps: readonly FaultStep[], later: () => Iterable<readonly FaultStep[]>) =>
      this.fails(idsOf(steps), until, { ...goal, upcoming: () => mapLazily(later(), idsOf) });
    return idsOf(yield* follow(begin, ask, goal.isOver));
  }

  private *findOtherCauses(): Task<void> {
    for (let failing; (failing = yield* this.findUnexplainedSet());)
      this.causes.push(yield* this.minimalSubset(failing));
    if (this.causes.length === 1) return;
    // Leaving out a step can give another one an effect that it did not have in this run. A set that
    // fails only for that reason lacks a step that the whole scenario needs in order to fail.
    const needed: string[] = [];
    for (const step of new Set(this.causes.flat()))
      if (!(yield* this.fails(except(this.early, [step]), this.until))) needed.push(step);
    const actual = this.causes.filter((cause) => except(needed, cause).length === 0);
    if (actual[0] !== undefined) [this.causes, this.smallest] = [actual, actual[0]];
  }

  /** Returns a set of steps that gives the failure, although it contains none of the known causes. */
  private *findUnexplainedSet(): Task<Ids | undefined> {
    const blamed = [...new Set(this.causes.flat())];
    for (const removed of [...blamed.map((step) => [step]), blamed]) {
      const kept = except(this.early, removed);
      if (this.causes.some((cause) => except(cause, kept).length === 0)) continue;
      if ((yield* this.fails(kept, this.until)) && (yield* this.fails(kept))) return kept;
    }
    return undefined;
  }

  private *leaveOutEach(steps: Ids): Task<void> {
    const sets = steps.map((step) => except(this.all, [step]));
    for (const [i, kept] of sets.entries())
      yield* this.fails(kept, undefined, { upcoming: () => sets.slice(i + 1) });
  }

  /** A step that is not needed would seem harmless, although it breaks the check too. */
  private *findNextFailure(): Task<void> {
    const rest = except(this.all, this.causes.flat());
    if (rest.length === this.all.length) return;
    const isSame = (yield* this.fails(rest)) && this.isInTime(rest);
    const [kind] = this.reruns.known(rest)!.failures;
    if (kind === undefined || isSame) return;
    const steps = yield* this.reduce(rest, undefined, { kind });
    this.next = { reason: this.reruns.known(steps)!.reason, steps };
  }

  private reduced(): Cause['reduced'] {
    const rerun = this.knownOfSmallest();
    if (this.smallest.length === this.all.length || rerun?.failures[0] !== this.failure.kind)
      return undefined;
    const { reason, isOriginal, hasOriginal = isOriginal } = rerun;
    // With few steps, the user's own run is the clearer one, if the cause is that of its problem.
    const isAnother = this.areCausesKnown && this.until !== undefined && !hasOriginal;
    if (this.isFew && this.causes.length > 0 && !isAnother) return undefined;
    return { reason, isOriginal, without: this.outcomesIn(this.smallest, false) };
  }

  private knownOfSmallest(): Rerun | undefined {
    return this.reruns.known(this.smallest) ?? this.reruns.known(this.smallest, this.until);
  }

  /** @param isTimed whether a later failure of the same kind counts as another one */
  private outcomesIn(ids: Ids, isTimed = ids === this.all): Outcome[] {
    return ids.flatMap((step) => {
      const kept = except(ids, [step]);
      const rerun = this.reruns.known(kept);
      if (rerun === undefined) return [];
      const isSameFailure = this.shows(rerun) && (!isTimed || this.isInTime(kept));
      return { step, verdict: rerun.verdict, reason: rerun.reason, isSameFailure };
    });
  }

  /** False if a short rerun has shown that these steps do not fail as early as the original run. */
  private isInTime(kept: Ids): boolean {
    const early = kept.filter((id) => this.early.includes(id));
    const short = this.reruns.known(early, this.until);
    return short === undefined || this.shows(short);
  }

  private shows({ failures }: Rerun, kind = this.failure.kind): boolean {
    return this.isFew ? failures.includes(kind) : failures[0] === kind;
  }

  /** Whether the run with only these steps fails. */
  private *fails(kept: Ids, until?: number, goal: Goal = {}): Task<boolean> {
    let rerun = this.reruns.known(kept, until);
    if (rerun === undefined) {
      yield* pause(this.bar!, this.all.length - this.smallest.length);
      rerun = yield* this.reruns.run(kept, until, goal.upcoming);
    }
    if (!this.shows(rerun, goal.kind)) return false;
    if (this.causes.length === 0 && kept.length < this.smallest.length) this.smallest = kept;
    return rerun.isOriginal || goal.needsOriginal !== true;
  }
}

function except(ids: Ids, removed: Ids): string[] {
  const gone = new Set(removed);
  return ids.filter((id) => !gone.has(id));
}
