/** Tracks which failures of a run its test has examined. The others fail the test. */

import type { Run } from '../../application/run';
import { siteOfTrace } from '../../common/failure-site';
import { viewLines, type ViewedRun } from '../view-run';
import { currentScope, formatLines, type Scope, SHOWN_MAX } from './test-end';

export interface Failure {
  /** Identifies the failure within a run, and across seeds. */
  readonly subject: string;
  /** The checks, kinds of event and fields of a run that show it. A test looks at one of them. */
  readonly shownBy: readonly string[];
  readonly description: string;
  /** The assertion with which a test says that it expects the failure, if there is one. */
  readonly assertion: string | undefined;
  /** The call that caused it, if that is not the wait. */
  readonly trace?: Error | undefined;
}

/** Finds the failures so far. It may repeat those that it has returned before. */
export interface FailureSources {
  /** Whether the condition of a wait is running, which sees failures before the wait has ended. */
  isWaiting(): boolean;
  /** Must be cheap, because it is called after every wait. */
  recorded(): Failure[];
  /** Evaluates the scenario's checks. Some fail now, and could still pass in a longer run. */
  checks(): (Failure & { readonly isFinal: boolean })[];
}

/** Registered globally, because `jest.resetModules` loads a second copy of the library. */
const FAILURES = Symbol.for('ringsim.failures');

/**
 * A query for one of these kinds counts as a look only if it finds an event. A query for another kind
 * counts even if it finds none, because that is how a test sees a lost ring change.
 */
const EVIDENCE: readonly unknown[] = ['invariantViolated', 'moveRefused'];

export class Failures {
  /** Called whenever the test waits for the run, queries its events or passes it to a matcher. */
  onUse: (() => void) | undefined;
  private readonly subjects = new Set<string>();
  /** The failures that the test has not looked at, each with the way to withdraw it from its scope. */
  private readonly unseen = new Map<Failure, () => void>();
  /** What the checks of the unfinished run said last. They may pass once it has advanced. */
  private provisional: readonly Failure[] = [];
  /** The stack and scope of the last wait, until the checks have been evaluated. */
  private unjudged: { readonly trace: Error; readonly scope: Scope } | undefined;
  private isIgnoringLooks = false;
  private run!: ViewedRun;
  private sources = sourcesOfFinished([]);

  constructor(private readonly strict: boolean | undefined) {}

  /** Returns the failures of a `Simulation`, or of the `Run` that it has returned. */
  static of(run: object): Failures | undefined {
    return Reflect.get(run, FAILURES) as Failures | undefined;
  }

  /**
   * Attaches to a simulation, and later to its finished run. That has no sources of its own, because a
   * test may keep many runs, and they must not keep their simulators in memory.
   */
  attachTo(run: ViewedRun, sources = sourcesOfFinished(this.sources.recorded())): void {
    this.run = run;
    this.sources = sources;
    Object.defineProperty(run, FAILURES, { value: this });
  }

  /** @throws Error with `strict`, if the run has a failure that the test has not looked at */
  afterWait(): void {
    const { run, sources } = this;
    this.onUse?.();
    if (this.strict === false) return;
    this.retract();
    this.add(sources.recorded());
    if (run.scenario.expect.length + run.scenario.faults.length > 0) {
      const scope = currentScope();
      // A check may read the whole history, which would make a test with many waits quadratic.
      if (this.throwsAtOnce()) this.add(sources.checks().filter(({ isFinal }) => isFinal));
      if (scope !== undefined) {
        // A scope keeps only one run in memory for this.
        if (scope.judge !== this.judge) scope.judge?.();
        scope.judge = this.judge;
        this.unjudged = { trace: new Error(), scope };
      }
    }
    this.throwIfStrict();
  }

  /** Like `afterWait`, for the run that has just finished with these failed checks. */
  afterFinish(run: Run, checks: readonly Failure[]): void {
    this.onUse?.();
    // Generated faults may ask for a ring change that must be refused.
    const isOwn = ({ shownBy }: Failure) =>
      run.generated.length === 0 || shownBy.includes('invariants');
    this.retract();
    this.add([...this.sources.recorded().filter(isOwn), ...checks]);
    this.throwIfStrict();
    if (this.unseen.size === 0) return;
    const { expected, verdicts, measures } = run;
    const checksOf = (all: Run['verdicts']) => all.map(({ check }) => check);
    this.watch(run, 'expected', checksOf(expected.map(({ verdict }) => verdict)));
    this.watch(run, 'verdicts', checksOf(verdicts));
    this.watch(run, 'idleSteps', ['idleSteps']);
    if (measures.store !== undefined) this.watch(measures.store, 'refusedMoves', ['moveRefused']);
  }

  /** Notes that the test has looked at these checks, kinds of event or fields. */
  lookAt(names: readonly unknown[]): void {
    if (this.isIgnoringLooks) return;
    this.onUse?.();
    if (this.sources.isWaiting()) this.add(this.sources.recorded());
    const judged = ['idleSteps', ...this.run.scenario.expect.map(({ check }) => check)];
    if (judged.some((name) => names.includes(name))) this.judge();
    for (const failure of this.unseen.keys())
      if (failure.shownBy.some((name) => names.includes(name))) this.withdraw(failure);
  }

  /** Notes a query that has named some kinds of event, and found some. */
  lookAtEvents(named: readonly unknown[], found: readonly unknown[]): void {
    this.lookAt(named.filter((kind) => !EVIDENCE.includes(kind) || found.includes(kind)));
  }

  /** Lets the library read the run, which shows nothing to the test's author. */
  withoutLooking(read: () => void): void {
    this.isIgnoringLooks = true;
    try {
      read();
    } finally {
      this.isIgnoringLooks = false;
    }
  }

  private readonly judge = (): void => {
    if (this.unjudged === undefined) return;
    const { trace, scope } = this.unjudged;
    this.retract();
    this.provisional = this.sources.checks();
    this.add(this.provisional, trace, scope);
  };

  /** Forgets what the checks said of an earlier tick. */
  private retract(): void {
    if (this.unjudged?.scope.judge === this.judge) this.unjudged.scope.judge = undefined;
    this.unjudged = undefined;
    for (const failure of this.provisional.filter((each) => this.unseen.has(each))) {
      this.withdraw(failure);
      this.subjects.delete(failure.subject);
    }
  }

  private add(failures: readonly Failure[], wait?: Error, given?: Scope): void {
    if (this.strict === false) return;
    for (const failure of failures) {
      const { subject, description, assertion, trace = wait ?? new Error() } = failure;
      if (this.subjects.has(subject)) continue;
      this.subjects.add(subject);
      const site = siteOfTrace(trace);
      const text = formatLines([
        description,
        this.describeRun(),
        ...(site === '' ? [] : [`At: ${site}`]),
        ...(assertion === undefined ? [] : [`If you expect this, assert it with ${assertion}.`]),
        'To ignore such failures, pass { strict: false } with the scenario.',
      ]);
      const all = (given ?? currentScope())?.failures ?? new Set();
      // A loop over many failing runs must not keep them all in memory.
      const describe = describerOf(text, all.size < SHOWN_MAX ? this.run : undefined);
      const unexamined = { key: `${site} ${subject}`, trace, describe };
      all.add(unexamined);
      this.unseen.set(failure, () => all.delete(unexamined));
    }
  }

  private withdraw(failure: Failure): void {
    this.unseen.get(failure)!();
    this.unseen.delete(failure);
  }

  private throwsAtOnce(): boolean {
    return this.strict ?? currentScope() === undefined;
  }

  private throwIfStrict(): void {
    if (this.unseen.size === 0 || !this.throwsAtOnce()) return;
    const failures = [...this.unseen.keys()];
    for (const failure of failures) this.withdraw(failure);
    const lines = [...failures.map(({ description }) => description), this.describeRun()];
    throw new Error([formatLines(lines), ...viewLines(this.run)].join('\n'));
  }

  private describeRun(): string {
    return `Run: ${this.run.scenario.name}, seed ${this.run.seed}`;
  }

  /** Makes reading a field count as a look at `names`. */
  private watch<T extends object>(object: T, field: keyof T, names: readonly string[]): void {
    const value = object[field];
    const get = () => {
      this.lookAt(names);
      return value;
    };
    Object.defineProperty(object, field, { get, enumerable: true });
  }
}

function describerOf(text: string, run: ViewedRun | undefined): () => string {
  return () => [text, ...(run ? viewLines(run) : [])].join('\n');
}

function sourcesOfFinished(recorded: Failure[]): FailureSources {
  return { isWaiting: () => false, recorded: () => recorded, checks: () => [] };
}
