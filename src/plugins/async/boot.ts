/**
 * One boot of an async plug-in on one node. A runtime takes milliseconds to create, so all boots of
 * a module share one. That is safe because no job outlasts its turn, and all other state is here.
 *
 * `Date`, timers and the other globals act on whichever node is running. Synchronous plug-ins run
 * outside this runtime, because they may rely on real files, environment variables or a test's
 * mocks.
 */

import type { PluginHost } from '../running/plugin-api';
import {
  DEFAULT_TICK_MICROS,
  inTicks,
  type PluginTime,
  TIME_EXPECTED,
} from '../running/plugin-time';
import type { AtomicResult, Respond } from '../running/store-api';
import type { LibraryCache, SourceSite } from '../../runtime/process-types';
import type { AsyncDeclarations, CallObserver, LineObserver } from './loader';
import { latest } from '../../runtime/process/advice';
import type { Changes } from '../../runtime/process/built-in-changes';
import { program, realm } from '../../runtime/process/current-realm';
import { beginTurn, endTurn } from '../../runtime/process/event-loop';
import {
  callHost,
  execution,
  originOf,
  resetSteps,
  siteWithCallers,
  stop,
} from '../../runtime/process/execution';
import { inputs, lastJobs, microtasks, runLastJob, ticks } from '../../runtime/process/jobs';
import { unhandledRejections } from '../../runtime/process/language/promise';
import {
  monotonicMs,
  resetImmediates,
  type Timeout,
  type TimerQueue,
  timers,
} from '../../runtime/process/timers';
import { loading } from '../../runtime/process/unsupported';
import { format } from '../../runtime/process/utilities/util';
import { callerOf, isDiskFailure } from '../../runtime/process/system-call';
import type { Machine } from '../../runtime/machine/machine';

/** The boot whose code is running. */
export let current: Boot;

/** No line of the program is responsible for the turn. */
const NO_SITE = -1;

const immediates = new Set<Timeout>();
const { openTurn } = realm;

export class Boot implements TimerQueue {
  readonly active = new Map<number, Timeout>();
  readonly referenced = new Set<Timeout>();
  lastId = 0;
  readonly tickMs: number;
  /** The number of calls so far, and those that wait for a reply. */
  calls = 0;
  readonly waiting = new Map<
    number,
    {
      resolve: (value: unknown) => void;
      timer: number | undefined;
      onEnd: ReturnType<CallObserver> | undefined;
    }
  >();
  readonly responders = new WeakMap<object, Respond<AtomicResult>>();
  /** Each function returns the variables of a module. */
  readonly scopes = new Map<number, () => Record<string, unknown>>();
  /** Whether the module or `create` is still running. */
  isStarting = true;
  /** Present in the explorer, if the plug-in has libraries. */
  libraryCache: LibraryCache | undefined;
  onLine: (() => void) | undefined;
  /** The boots share `execution`, so each turn installs its boot's observer. */
  private onBranch: typeof execution.onBranch;
  private readonly changes: Changes = new Map();
  private ownMachine: Machine | undefined;

  constructor(
    public host: PluginHost & {
      readonly machine: () => Machine;
      readonly libraryCache?: LibraryCache;
      readonly tickMicros?: number;
      readonly onLine?: LineObserver;
      readonly onCall?: CallObserver;
    },
    readonly nodes: readonly number[],
    readonly declared: AsyncDeclarations,
  ) {
    this.tickMs = (host.tickMicros ?? DEFAULT_TICK_MICROS) / 1000;
  }

  /** It is created on first use. Reading the host tells `libraries` that a load has used it. */
  get machine(): Machine {
    const create = this.host.machine;
    if (this.ownMachine === undefined) {
      this.ownMachine = create();
      this.ownMachine.attach(callerOf(this.turn.bind(this)));
      this.onBranch = execution.onBranch;
    }
    return this.ownMachine;
  }

  /** Returns the next step of a file call, for code that cannot wait for the disk. */
  skipDiskWait(): (() => void) | undefined {
    return this.ownMachine?.skipDiskWait();
  }

  /** Each timer is one of the host's, so that schedules and explanations can refer to it. */
  add(timer: Timeout, delayMs: number): () => void {
    if (delayMs === 0) {
      immediates.add(timer);
      return () => immediates.delete(timer);
    }
    const id = this.setTimer(delayMs / this.tickMs, this.expire.bind(this, timer));
    return () => {
      current.host.cancel(id);
    };
  }

  /**
   * As in Node.js, timers fire in the order of their times, even if those fall in one long tick,
   * and all that are due precede the immediates that they start.
   */
  private expire(timer: Timeout): void {
    const { dueMs } = timer;
    if (this.tickMs > 1) this.fireAll((each) => each.dueMs < dueMs || each === timer);
    else timer.fire();
    runJobs();
    if (immediates.size === 0) return;
    const nowMs = Math.max(dueMs, monotonicMs());
    this.fireAll((each) => each.dueMs <= nowMs && !immediates.has(each));
  }

  private fireAll(isDue: (timer: Timeout) => boolean): void {
    const due = [...this.active].flatMap(([id, timer]) =>
      isDue(timer) ? { id, timer, dueMs: timer.dueMs } : [],
    );
    for (const { id, timer, dueMs } of due.sort((a, b) => a.dueMs - b.dueMs)) {
      if (this.active.has(id) && timer.dueMs === dueMs) timer.fire();
      runJobs();
    }
  }

  setTimer(delay: PluginTime, callback: () => unknown): number {
    return callHost(() => {
      const ticks = Math.ceil(Number(inTicks(delay, this.host.tickMicros)));
      if (isNaN(ticks)) throw new TypeError(format('expected %s, not %O', TIME_EXPECTED, delay));
      return this.host.setTimer(ticks, this.asTurn(callback));
    });
  }

  /** Wraps a callback for the host, which rejects anything but a function. */
  asTurn(callback: () => unknown): () => void {
    const { site } = execution;
    return typeof callback === 'function' ? () => void this.turn(callback, site) : callback;
  }

  /** Runs the turn in which the module loads. */
  firstTurn(callback: () => unknown): void {
    this.turn(callback, NO_SITE, true);
  }

  /**
   * Runs a callback and all jobs that follow from it, and throws any error that they leave unhandled.
   * @param isGuarded whether to notice changes that `Object.assign` and the like make to built-ins.
   *   That is slow, and polyfills make them while they load. Reusable libraries always need it.
   */
  turn<T>(callback: () => T, site = NO_SITE, isGuarded = false): T {
    // A report may call `inspect` during a handler. A nested turn would end the handler's too.
    if (current === this && openTurn.abort === abortTurn) return callback();
    // eslint-disable-next-line @typescript-eslint/no-this-alias -- the globals follow this variable
    timers.queue = current = this;
    execution.site = site;
    execution.onLine = this.onLine;
    execution.onBranch = this.onBranch;
    latest.calls = 0;
    resetSteps();
    resetImmediates();
    openTurn.abort = abortTurn;
    beginTurn(this.changes, isGuarded || program.plugin!.libraryBytes > 0);
    try {
      const result = callback();
      settle();
      execution.onLine?.();
      if (this.libraryCache) {
        this.libraryCache.calls += latest.calls;
        this.libraryCache.jobs += execution.jobs;
      }
      endTurn();
      return result;
    } catch (thrown) {
      const error = failureOf(thrown);
      abortTurn();
      if (isDiskFailure(error)) this.ownMachine?.crashIfInjected();
      throw error;
    } finally {
      openTurn.abort = undefined;
    }
  }
}

function runJobs(): void {
  do {
    ticks.drain();
    microtasks.drain();
    if (execution.stop !== undefined) stop(execution.stop);
  } while (!ticks.isEmpty || inputs.runNext());
}

function settle(): void {
  for (;;) {
    runJobs();
    if (unhandledRejections.size + immediates.size + lastJobs.size === 0) return;
    for (const { reason, site } of unhandledRejections.values()) {
      execution.site = site;
      throw reason;
    }
    if (immediates.size > 0) immediates.values().next().value!.fire();
    else runLastJob();
  }
}

/** Leaves nothing behind for the next run. */
function abortTurn(): void {
  endTurn();
  for (const each of [ticks, microtasks, inputs, immediates, lastJobs, unhandledRejections])
    each.clear();
  execution.stop = openTurn.abort = undefined;
  loading.isPackage = false;
}

function failureOf(thrown: unknown): unknown {
  const { stop } = execution;
  if (stop?.kind === 'host error') return locate(stop.error, siteWithCallers(stop.site));
  if (stop?.kind === 'unsupported') {
    const { message, site } = stop;
    // Code that never waits is a bug, which a search should shrink.
    if ('isRunaway' in stop) return locate(new Error(message), site);
    const place = (site ? `${site.file}:${site.line}` : program.file).replace(/.*[/\\]/, '');
    return locate(new realm.UnsupportedError(place, message), site);
  }
  if (stop !== undefined && 'site' in stop)
    return locate(new Error('the plug-in ended its process'), stop.site);
  return locate(thrown, siteWithCallers(originOf(thrown, execution.site)));
}

/** Gives an error the stack that reports and test runners read the user's line from. */
function locate(thrown: unknown, site: SourceSite | undefined): Error {
  const error = thrown instanceof Error ? thrown : new Error(format('threw %O', thrown));
  const sites = site === undefined ? [] : [site, ...(site.callers ?? [])];
  const frames = sites.map(({ file, line }) => `\n    at ${file}:${line}:1`);
  Reflect.set(error, 'stack', String(error) + [...new Set(frames)].join(''));
  return error;
}
