/** Checks that no program failed, violated an assertion or was still running when it had to finish. */

import { formatSite } from '../../runtime/process-types';
import { siteOf } from '../../common/failure-site';
import {
  NOTHING_TO_CHECK,
  nothingToCheck,
  pass,
  type RawVerdict,
  reportProblems,
  type Problem,
  reportProblem,
  UNREACHED,
  HALF_OPEN,
} from '../../history/verdict';
import type { Address } from '../../host/base/address';
import type { EventSink, ViewFor } from '../../host/base/events';
import { programsOf } from '../../scenario/builder/programs';
import {
  type AppAsserted,
  type AppCalled,
  type AppExited,
  errorClassOf,
  errorLineOf,
  formatAssertion,
  loggedBug,
  SIGTERM_EXIT_CODE,
} from '../../scenario/model/app-events';
import { appMachines, hostNamesOf } from '../../scenario/model/machines';
import { hasPrograms } from '../../scenario/model/under-test';
import type { Scenario } from '../../scenario/model/scenario';
import { mustFinish, restartDelayOf } from '../../scenario/sections/apps';
import { type ClientFailure, HalfOpenExcuse } from './apps/half-open-excuse';
import { ProgramActivity } from './apps/program-activity';
import { RedisDifferences } from './apps/redis-differences';
import { SystemActivity } from './apps/system-activity';
import { formatTime } from '../../common/time-format';
import { TOO_HARD } from '../linearizability/format-conflict';
import { KnownFailures } from './apps/known-failures';

const CHECK = 'appsPass';
/** The number of calls that the verdict names for a program that did not finish. */
const LAST_CALLS = 3;

/** A program with `mustFinish` that has not exited. */
interface Unfinished {
  readonly name: string;
  readonly run: string;
  /** Its latest event, or 0 if it never started. */
  event: number;
  readonly calls: (AppCalled & { isAnswered?: true })[];
}

interface Failure {
  readonly problem: Problem;
  readonly event: number;
  /** Its latest occurrence, if a failed request could explain all of them. */
  excusable: ClientFailure | undefined;
}

export class AppsPass implements EventSink {
  readonly kinds = [
    'appStarted',
    'appExited',
    'appCalled',
    'appReplied',
    'appAsserted',
    'appLogged',
    'appDropped',
    'appWaiting',
    'appServed',
    'appDisconnected',
    'appListening',
    'appAnswered',
    'appFaults',
    'appHalfOpen',
    'asked',
    'invoked',
  ] as const;
  /** The first failure with each code and site. */
  private readonly failures = new Map<string, Failure>();
  private readonly nameOf: (machine: Address) => string;
  /** When and where each process last wrote to stderr. */
  private readonly lastErrors = new Map<Address, { time: number; site: string; text: string }>();
  private readonly activity: ProgramActivity;
  /** Undefined unless the scenario has servers or a client. */
  private readonly system: SystemActivity | undefined;
  private readonly known: KnownFailures;
  private readonly differences = new RedisDifferences();
  /** Describes the first long wait at each line. */
  private readonly waits = new Map<string, string>();
  private hasSucceeded = false;
  private hasServerFailed = false;
  private readonly halfOpen = new HalfOpenExcuse();
  /** Why `linearizable` is undecided, if it is. */
  private openHistory: string | undefined;
  /** The verdict on a history that was too hard to check, which no other seed makes up for. */
  private outOfBudget: RawVerdict | undefined;
  /** The latest error reply, and the latest line on stderr. They hint at why nothing was tested. */
  private errorReply: string | undefined;
  private errorOutput: string | undefined;
  /** Whether the run has reached each assertion in the programs' source. */
  private readonly sources = new Map<string, boolean>();
  /** The lines of the assertions that ran, and of those before which a client got stuck. */
  private readonly lines = { asserted: new Set<string>(), skipped: new Set<string>() };
  /** Whether each client has called `node:assert` or `expect`. */
  private readonly clients = new Map<Address, boolean>();
  private readonly unfinished = new Map<Address, Unfinished>();
  /** Whether each `sometimes` assertion has held. */
  private readonly reached = new Map<string, boolean>();
  /** For each name of `exclusively`, its first line, the works in progress and their total time. */
  private readonly sections = new Map<string, { source: string; open: number; ticks: number }>();

  constructor(private readonly scenario: Scenario) {
    this.activity = new ProgramActivity(scenario);
    this.system = hasPrograms(scenario) ? new SystemActivity(scenario) : undefined;
    this.nameOf = hostNamesOf(scenario);
    this.known = new KnownFailures(scenario);
    for (const { address, app, name } of appMachines(scenario)) {
      if (app.client === true) this.clients.set(address, false);
      if (mustFinish(app))
        this.unfinished.set(address, { name, run: app.run, event: 0, calls: [] });
    }
    const tests = (scenario.apps ?? []).flatMap(({ test }) => test ?? []);
    for (const { site, test } of programsOf(scenario).flatMap(({ assertions }) => assertions))
      if (test === undefined || tests.length === 0 || tests.includes(test))
        this.sources.set(formatSite(site), false);
  }

  on({ id, time, node, data: event }: ViewFor<AppsPass>): void {
    if (event.kind === 'asked' || event.kind === 'invoked') {
      if (event.operation !== 'read') this.activity.written.add(event.key);
      return;
    }
    if (event.kind === 'appWaiting') {
      const note = `; ${this.nameOf(node)} is still waiting after ${event.ms / 1000} s (${event.source})`;
      this.waits.getOrInsert(event.source, note);
      return;
    }
    if (event.kind === 'appHalfOpen') {
      this.halfOpen.on(event, this.nameOf(node), time);
      return;
    }
    this.activity.on(node, event);
    // A violated assertion, which may be a known failure, does not count as a test that ran.
    if (event.kind !== 'appAsserted' || event.holds) this.system?.on(node, event);
    this.known.on(this.nameOf(node), event);
    if (this.failures.size === 0) this.differences.on(node, event);
    if (event.kind === 'appServed' || event.kind === 'appDisconnected') return;
    const waiting = this.unfinished.get(node);
    if (waiting !== undefined) waiting.event = id;
    const excusable = waiting && this.halfOpen.isPossible ? { node, time } : undefined;
    if (event.kind === 'appCalled') {
      waiting?.calls.push({ ...event });
      waiting?.calls.splice(0, waiting.calls.length - LAST_CALLS);
    } else if (event.kind === 'appReplied') {
      const answered = waiting?.calls.find(({ call }) => call === event.call);
      if (answered !== undefined) answered.isAnswered = true;
      if (event.isError) this.errorReply = event.reply;
      else this.hasSucceeded = true;
    } else if (event.kind === 'appLogged') {
      if (event.stream === 'stderr') {
        this.errorOutput = event.text.split('\n')[0];
        this.lastErrors.set(node, { time, site: locate(event), text: this.errorOutput! });
      }
      const bug = loggedBug(event);
      // Such a client reports its failed assertions itself, and knows which of them it expected.
      if (bug?.startsWith('AssertionError') && this.clients.get(node)) return;
      if (bug === undefined || this.known.match([bug], event.source) !== undefined) return;
      const what = `${this.nameOf(node)} logged ${JSON.stringify(bug)} at ${formatTime(time, this.scenario.tickMicros)}`;
      this.fail(id, 'logged', locate(event), what + inParentheses(event.source), excusable);
    } else if (event.kind === 'appDropped' && event.command === '') {
      const what = `never settles the promise around a call${inParentheses(event.source)}`;
      const why = `no reply or timer is left at ${formatTime(time, this.scenario.tickMicros)}; resolve or reject it on every path`;
      if (this.isStoppedByKnown(what, event.source)) return;
      this.fail(id, 'stuck', locate(event), `${this.nameOf(node)} ${what}: ${why}`);
    } else if (event.kind === 'appDropped') {
      const what = `waits forever for ${event.command}${inParentheses(event.source)}`;
      const why = `ioredis reconnected at ${formatTime(time, this.scenario.tickMicros)} without resending or rejecting it; set its commandTimeout`;
      if (this.isStoppedByKnown(what, event.source)) return;
      this.fail(id, 'dropped', locate(event), `${this.nameOf(node)} ${what}: ${why}`);
    } else if (event.kind === 'appAsserted') this.onAsserted(event, id, time, node, excusable);
    else if (event.kind === 'appExited') {
      const { code, isFailure, error, source, lastSentAt } = event;
      if (lastSentAt !== undefined) this.halfOpen.onExited(node, lastSentAt);
      if (isFailure || code !== SIGTERM_EXIT_CODE) this.unfinished.delete(node);
      if (waiting !== undefined)
        for (const line of event.skippedAssertions ?? []) this.lines.skipped.add(line);
      if (!isFailure) return;
      // One handler often prints every error and exits, so the printed error identifies the failure.
      const last = this.lastErrors.get(node);
      const printed = error === '' && last?.time === time ? last : undefined;
      const logged = printed && this.system ? `logged ${JSON.stringify(printed.text)} and ` : '';
      const what =
        error === '' ? `${logged}exited with code ${code}` : `threw "${errorLineOf(event)}"`;
      if (this.isKnownExit(node, event, [error, printed?.text ?? '', what])) return;
      this.hasServerFailed ||= waiting === undefined;
      const fix = error === '' ? '; if that is intended, add the code to allowedExitCodes' : '';
      const description = `${this.nameOf(node)} ${what} at ${formatTime(time, this.scenario.tickMicros)}${inParentheses(source)}${fix}`;
      const site = printed?.site ?? locate(event);
      this.fail(
        id,
        error === '' ? `exit ${code}` : errorClassOf(event),
        site,
        description,
        excusable,
      );
    }
  }

  /** @param now the first tick that was not run */
  verdict(now: number): RawVerdict {
    const sometimes = Array.from(this.reached, ([name, hasHeld]) => ({ name, hasHeld }));
    const assertions = Array.from(this.sources, ([source, wasReached]) => ({ source, wasReached }));
    const judged = this.known.addTo(this.judge(now));
    return {
      ...judged,
      reason: judged.reason + (judged.verdict === 'fail' ? '' : [...this.waits.values()].join('')),
      milestones: this.activity.milestones().map(({ name, wasReached }) => ({ name, wasReached })),
      ...(sometimes.length > 0 && { sometimes }),
      ...(assertions.length > 0 && { assertions }),
      ...(this.waits.size > 0 && { waiting: [...this.waits.keys()] }),
    };
  }

  private judge(now: number): RawVerdict {
    const { durationTicks } = this.scenario;
    const waiting = (now < durationTicks ? [] : [...this.unfinished]).filter(
      ([, app]) =>
        !this.isStoppedByKnown(describeUnfinished(app).description, '') &&
        !this.known.excusesClient(),
    );
    const all: Failure[] = [
      ...this.failures.values(),
      ...waiting.map(([node, app]) => ({
        problem: describeUnfinished(app),
        event: app.event,
        excusable: { node, time: now },
      })),
    ];
    if (all.length > 0) {
      const excuses = all.map(({ excusable }) => excusable && this.halfOpen.of(excusable, now));
      const counted = all.filter((_, i) => excuses[i] === undefined);
      if (counted.length === 0) {
        const reason = `${all[0]!.problem.description}; this does not count, because ${excuses[0]!}`;
        return this.outOfBudget ?? reportProblem(CHECK, 'unknown', HALF_OPEN, reason);
      }
      const problems = counted.map(({ problem }) => problem);
      const evidence = counted.flatMap(({ event }) => event || []);
      const failed = reportProblems(CHECK, 'fail', problems, evidence);
      // A client that fails for lack of a reply says only "fetch failed".
      const cause = this.hasServerFailed ? undefined : this.system?.whyRejected();
      const note = cause === undefined ? '' : `; ${cause}`;
      return { ...failed, reason: failed.reason + note + this.differences.describe() };
    }
    if (this.unfinished.size > 0 && this.known.stoppedBy === undefined) {
      const problems = [...this.unfinished.values()].map(describeUnfinished);
      return { ...reportProblems(CHECK, 'unknown', problems, []), neededTicks: durationTicks };
    }
    if (this.outOfBudget !== undefined) return this.outOfBudget;
    const obstacle = this.known.obstacle();
    if (obstacle !== undefined) {
      const reason = `the run did not get past the known failure ${JSON.stringify(obstacle)}`;
      return reportProblem(CHECK, 'unknown', NOTHING_TO_CHECK, reason);
    }
    const empty = this.system?.whyEmpty() ?? this.openHistory;
    if (empty !== undefined) return reportProblem(CHECK, 'unknown', NOTHING_TO_CHECK, empty);
    const skipped = [...this.lines.skipped].find((line) => !this.lines.asserted.has(line));
    if (skipped !== undefined) {
      const reason = `the assertion at ${skipped} never ran: its process exited while awaiting a promise that can never settle`;
      return reportProblem(CHECK, 'unknown', UNREACHED, reason);
    }
    const untested =
      this.system === undefined && this.activity.total('assertions') === 0
        ? this.judgeWithoutAssertions()
        : undefined;
    if (untested !== undefined) return untested;
    const instant = [...this.sections].flatMap(([name, { source, open, ticks }]) =>
      open === 0 && ticks === 0
        ? {
            code: 'instantSection',
            description: `exclusively(${name}) took no time${inParentheses(source)}, so nothing could overlap it; await the work inside`,
          }
        : [],
    );
    if (instant.length > 0) return reportProblems(CHECK, 'unknown', instant, []);
    const unreached = this.activity.milestones().find(({ wasReached }) => !wasReached);
    if (unreached !== undefined)
      return reportProblem(
        CHECK,
        'unknown',
        UNREACHED,
        `not tested: ${unreached.problem}${this.hint()}`,
      );
    const missed = [...this.reached].flatMap(([name, hasHeld]) => (hasHeld ? [] : name));
    const note = missed.length === 0 ? '' : `; never held: sometimes ${missed.join(', ')}`;
    const activities = [this.system?.describe(), this.activity.describe()].filter(Boolean);
    return pass(CHECK, activities.join('; ') + note);
  }

  /** Returns the verdict of a run that reached no assertion, if it tested nothing. */
  private judgeWithoutAssertions(): RawVerdict | undefined {
    const hint = this.hint();
    if (this.activity.total('calls') === 0)
      return nothingToCheck(CHECK, `program made a call or reached an assertion${hint}`);
    if (!this.hasSucceeded && this.errorReply !== undefined)
      return nothingToCheck(CHECK, `call succeeded${hint}`);
    const [first] = this.sources.keys();
    if (first === undefined) return undefined;
    return reportProblem(CHECK, 'unknown', UNREACHED, `no assertion was reached (${first})${hint}`);
  }

  private hint(): string {
    const error = this.errorReply ?? this.errorOutput;
    return error === undefined ? '' : `; the last error was ${JSON.stringify(error)}`;
  }

  private onAsserted(
    event: AppAsserted,
    id: number,
    time: number,
    node: Address,
    excusable?: ClientFailure,
  ): void {
    const { assertion, name, holds, detail, source } = event;
    if (assertion === 'assert' && this.clients.has(node)) this.clients.set(node, true);
    if (assertion === 'exclusively' || assertion === 'release') {
      const section = this.sections.getOrInsert(name, { source, open: 0, ticks: 0 });
      const change = assertion === 'release' ? -1 : 1;
      section.open += change;
      section.ticks -= change * time;
    }
    if (assertion === 'release') return;
    this.lines.asserted.add(source);
    if (this.sources.has(source)) this.sources.set(source, true);
    if (assertion === 'linearizable' && holds && detail !== '') {
      this.openHistory = `linearizable (${source}) is undecided: ${detail}`;
      if (detail === TOO_HARD)
        this.outOfBudget = reportProblem(CHECK, 'unknown', 'outOfBudget', this.openHistory);
    }
    if (assertion === 'sometimes') this.reached.set(name, holds || this.reached.get(name) === true);
    else if (!holds) {
      const message = `violated ${formatAssertion(event)}`;
      const entry = this.known.match([message, detail], source);
      // `linearizable` judges a whole history at once, so its first conflict hides all others.
      if (assertion === 'linearizable') this.known.stoppedBy ??= entry;
      if (entry !== undefined) return;
      if (assertion === 'assert') {
        const what = `${this.nameOf(node)} caught the error of a failed assertion${inParentheses(source)}`;
        const fix = 'move the assertion out of the try block, or retry it with eventually';
        this.fail(id, 'caughtAssertion', locate(event), `${what}: ${detail}; ${fix}`, excusable);
        return;
      }
      const what = `${this.nameOf(node)} ${message} at ${formatTime(time, this.scenario.tickMicros)}`;
      const description = `${what}${inParentheses(source)}${detail === '' ? '' : `: ${detail}`}`;
      // The other assertions name a resource, such as the lock of one key, which varies by seed.
      this.fail(id, assertion, assertion === 'always' ? name : locate(event), description);
    }
  }

  /** For a failure after which the program cannot go on. */
  private isStoppedByKnown(message: string, source: string): boolean {
    const entry = this.known.match([message], source);
    this.known.stoppedBy ??= entry;
    return entry !== undefined;
  }

  private isKnownExit(node: Address, event: AppExited, messages: string[]): boolean {
    const { app, name } = appMachines(this.scenario).find(({ address }) => address === node)!;
    const entry = this.known.match(messages, event.source);
    if (entry !== undefined) this.known.onExited(name, entry, restartDelayOf(app) !== undefined);
    // A false assertion may be another bug, whatever else is wrong.
    const mayBeSymptom = app.client === true && event.isAssertion !== true;
    return entry !== undefined || (mayBeSymptom && this.known.excusesClient());
  }

  private fail(
    event: number,
    code: string,
    site: string,
    description: string,
    excusable?: ClientFailure,
  ): void {
    const identity = `${code} ${site}`;
    const problem = { code, site, description };
    this.failures.getOrInsert(identity, { problem, event, excusable }).excusable &&= excusable;
  }
}

function locate({ source, callers = [] }: Pick<AppAsserted, 'source' | 'callers'>): string {
  return siteOf([source, ...callers]);
}

function describeUnfinished({ name, run, event, calls }: Unfinished): Problem {
  const site = siteOf([run]);
  const what = `${name} did not finish`;
  if (event === 0) return { code: 'notStarted', site, description: `${what}: it never started` };
  const last = calls.map(
    ({ command, key, source, isAnswered }) =>
      `${command} ${JSON.stringify(key)}${inParentheses(source)}${isAnswered ? '' : ' without a reply'}`,
  );
  const detail = last.length === 0 ? '' : `; its last calls were ${last.join(', ')}`;
  return { code: 'unfinished', site, description: what + detail };
}

function inParentheses(source: string): string {
  return source === '' ? '' : ` (${source})`;
}
