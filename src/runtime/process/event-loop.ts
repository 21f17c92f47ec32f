/** Runs the turns of the process, and decides when it ends. */

import type { AssertionError } from 'node:assert';
import { EventEmitter } from 'events';
import { formatSite, type SourceSite } from '../process-types';
import { captureAdvice } from './advice';
import {
  applyBuiltInChanges,
  type Changes,
  undoBuiltInChanges,
  watchSharedObjects,
} from './built-in-changes';
import { active } from './context';
import { host, program, realm } from './current-realm';
import {
  siteWithCallers,
  execution,
  failedRequests,
  markStopped,
  originOf,
  resetSteps,
  stop,
} from './execution';
import { excuse, givenMessages } from './failed-assertions';
import { hideNativeConstructors } from './language/function';
import { inputs, lastJobs, microtasks, runLastJob, ticks } from './jobs';
import { useOverrides } from './language/overrides';
import { pendingAssertions, reportedRejections, unhandledRejections } from './language/promise';
import { useSort } from './language/sort';
import { reportStuckPromises } from './language/stuck-promises';
import { ENGINE_FRAMES_MAX, formatStack, releaseStackHook, packageSiteOf } from './stack';
import { hasReferencedTimer, monotonicMs, nextTimer, resetImmediates } from './timers';
import { stopIfFailedProbe } from './unsupported';
import { format } from './utilities/util';
import { crashIfInjected, isDiskFailure } from './system-call';

const CAUSES_MAX = 3;

/** The part of `process` that the event loop uses. */
export const processEvents: EventEmitter & { exitCode?: unknown } = new EventEmitter();

/** `process.exitCode`, and the site that set it, which says more than the site of the exit. */
let planned: { readonly code?: unknown; readonly site?: number } = {};
Object.defineProperty(processEvents, 'exitCode', {
  enumerable: true,
  get: () => planned.code,
  set: (code: unknown) => {
    if (code !== planned.code) planned = { code, site: execution.site };
  },
});

/** Open sockets and other things that keep the process alive. */
const handles = new Set<object>();

/** A node runs until it is stopped, and its boots would keep each other's handles in memory. */
export function keepAlive(handle: object, isNeeded: boolean): void {
  if (isNeeded && !program.plugin) handles.add(handle);
  else handles.delete(handle);
}

/** Restores what the current turn has replaced; undefined between turns. */
let restore: (() => void) | undefined;
/** The assertions that functions were still waiting to reach when the event loop became empty. */
let skipped: SourceSite[] = [];
let isExiting = false;
let isAwaitingMain = false;
/** When the host will call `wake`. */
let wakeMs = Infinity;

/** Runs a callback and the jobs and immediates that follow from it. */
export function turn(callback: () => void, site: number): void {
  if (execution.stop !== undefined) return;
  if (restore !== undefined) {
    inputs.add(callback, site, { context: undefined });
    return;
  }
  beginTurn();
  realm.openTurn.abort = endTurn;
  try {
    resetImmediates();
    execution.site = site;
    runCallback(callback);
    finishTurn();
  } catch (error) {
    markStopped({ kind: 'host error', error, site: execution.site });
  } finally {
    realm.openTurn.abort = undefined;
    endTurn();
  }
  reportStop();
}

const errorHooks = Error as { stackTraceLimit: number; prepareStackTrace?: unknown };

/** Replaces the simulator's built-ins until `endTurn`. */
export function beginTurn(changes?: Changes, isGuarded?: boolean): void {
  watchSharedObjects();
  const { stackTraceLimit, prepareStackTrace } = errorHooks;
  const hadHook = 'prepareStackTrace' in errorHooks;
  const showNativeConstructors = hideNativeConstructors();
  restore = () => {
    undoBuiltInChanges();
    useSort('native');
    useOverrides(false);
    releaseStackHook();
    setErrorHooks(stackTraceLimit, prepareStackTrace);
    if (!hadHook && 'prepareStackTrace' in errorHooks) delete errorHooks.prepareStackTrace;
    showNativeConstructors();
  };
  setErrorHooks(ENGINE_FRAMES_MAX, formatStack);
  // An error may have ended the last turn, which can belong to another boot.
  active.context = undefined;
  useSort('own');
  useOverrides(true);
  applyBuiltInChanges(changes, isGuarded);
}

function setErrorHooks(limit: number, prepare: unknown): void {
  errorHooks.stackTraceLimit = limit;
  if (errorHooks.prepareStackTrace !== prepare) errorHooks.prepareStackTrace = prepare;
}

export function endTurn(): void {
  restore?.();
  restore = undefined;
}

function reportStop(): void {
  const reason = execution.stop;
  if (reason === undefined || reason.kind === 'killed') return;
  if (reason.kind !== 'host error') host.ended(reason);
  else if (/call stack size|too much recursion/.test(String(reason.error))) {
    // The program filled the stack, which happened to overflow during a call to the simulator.
    const message = captureAdvice()('endless recursion; the call stack overflowed');
    host.ended({ kind: 'unsupported', message, site: siteWithCallers(reason.site) });
  } else throw reason.error;
}

export function wake(): void {
  wakeMs = Infinity;
  turn(() => undefined, execution.site);
}

/** Runs a program that has a top-level `await`. */
export function awaitMain(main: PromiseLike<unknown>): void {
  isAwaitingMain = true;
  void main.then(
    () => (isAwaitingMain = false),
    (error: unknown) => {
      isAwaitingMain = false;
      handleUncaught(error, originOf(error, execution.site));
    },
  );
}

export function exit(code: unknown = processEvents.exitCode): never {
  const site = siteWithCallers(code === planned.code ? planned.site : execution.site);
  emitExit(code);
  if (Number(processEvents.exitCode ?? 0) !== 0) crashIfInjected();
  stop({
    kind: 'exit',
    code: Number(processEvents.exitCode ?? 0) & 0xff,
    site,
    ...(skipped.length > 0 && { skipped }),
  });
}

function emitExit(code: unknown): void {
  processEvents.exitCode = code;
  if (isExiting) return;
  isExiting = true;
  processEvents.emit('exit', Number(code ?? 0));
}

export function raise(signal: string): void {
  if (!processEvents.emit(signal, signal))
    stop({ kind: 'signal', signal, site: siteWithCallers() });
}

function finishTurn(): void {
  for (;;) {
    if (lastJobs.size > 0 && !hasDueTimer()) {
      runCallback(runLastJob);
      continue;
    }
    if (!isAlive())
      runCallback(() => processEvents.emit('beforeExit', processEvents.exitCode ?? 0));
    if (!isAlive()) runCallback(exitWhenIdle);
    const timer = nextTimer();
    if (timer === undefined) {
      if (!processEvents.eventNames().some((name) => String(name).startsWith('SIG')))
        reportStuckPromises();
      return;
    }
    const nowMs = monotonicMs();
    if (timer.dueMs > nowMs) {
      if (timer.dueMs < wakeMs) host.wakeAfter(Math.ceil(timer.dueMs - nowMs));
      wakeMs = Math.min(wakeMs, timer.dueMs);
      return;
    }
    runCallback(() => {
      timer.fire();
    });
  }
}

function hasDueTimer(): boolean {
  return (nextTimer()?.dueMs ?? Infinity) <= monotonicMs();
}

function isAlive(): boolean {
  return handles.size + lastJobs.size > 0 || hasReferencedTimer();
}

function exitWhenIdle(): void {
  skipped = Array.from(new Set(pendingAssertions.values()), (site) => program.sites[site]!);
  if (!isAwaitingMain) exit();
  const message = 'a top-level await can never finish, because no timer or socket is left';
  stop({ kind: 'uncaught', message, site: siteWithCallers() });
}

/** Runs a callback and then all jobs and input. It throws only if the process has stopped. */
function runCallback(callback: () => unknown): void {
  resetSteps();
  active.context = undefined;
  attempt(callback);
  drainJobs();
  while (!inputs.isEmpty) {
    attempt(() => inputs.runNext());
    drainJobs();
  }
}

let isDraining = false;

/** Runs the jobs in the middle of a callback, as Node.js does in some. A job cannot run others. */
export function interleaveJobs(): void {
  if (isDraining) return;
  const { context } = active;
  const { site } = execution;
  drainJobs();
  active.context = context;
  execution.site = site;
}

function drainJobs(): void {
  isDraining = true;
  try {
    while (!ticks.isEmpty || !microtasks.isEmpty || unhandledRejections.size > 0) attempt(runJobs);
  } finally {
    isDraining = false;
  }
}

function attempt(work: () => unknown): void {
  try {
    work();
  } catch (error) {
    if (execution.stop === undefined) handleUncaught(error, originOf(error, execution.site));
  }
  if (execution.stop !== undefined) stop(execution.stop);
}

function runJobs(): void {
  ticks.drain();
  microtasks.drain();
  if (!ticks.isEmpty) return;
  for (const [promise, { reason, site, context }] of unhandledRejections) {
    active.context = context;
    unhandledRejections.delete(promise);
    reportedRejections.set(promise, () => {
      if (processEvents.listenerCount('rejectionHandled') > 0)
        ticks.add(() => processEvents.emit('rejectionHandled', promise));
    });
    if (!processEvents.emit('unhandledRejection', reason, promise)) {
      handleUncaught(reason, site, 'unhandledRejection');
    }
  }
}

/** Adds what a message lacks: an assertion's values, a URL, a package's line, and the causes. */
function describeError(error: Error & Partial<AssertionError>, depth = 0): string {
  const message = givenMessages.get(error) ?? error.message;
  const { name, cause, generatedMessage, operator = '', expected, actual } = error;
  const isEquality =
    generatedMessage === false && /^(strict|deep|deepStrict)Equal$|^==$/.test(operator);
  const values =
    isEquality && expected !== true ? format(' (expected %O, received %O)', expected, actual) : '';
  const request = failedRequests.has(error) ? ` for ${failedRequests.get(error)!}` : '';
  const hasCause = cause instanceof Error && depth < CAUSES_MAX;
  const causes = hasCause ? `, caused by ${describeError(cause, depth + 1)}` : '';
  // A library of assertions is not where a test went wrong.
  const site = isAssertion(error, 0) ? undefined : packageSiteOf(error);
  const place = site ? `\nthrown at ${formatSite(site).replace(/^node_modules\//, '')}` : '';
  return `${name}: ${message}${request}${values}${place}${causes}`;
}

/** @param causes how many of the error's nested causes to examine too */
function isAssertion(error: unknown, causes: number): boolean {
  if (!(error instanceof Error)) return false;
  const isOwn = 'matcherResult' in error || error.name === 'AssertionError';
  return isOwn || (causes > 0 && isAssertion(error.cause, causes - 1));
}

function handleUncaught(error: unknown, site: number, origin = 'uncaughtException'): void {
  stopIfFailedProbe(error);
  try {
    processEvents.emit('uncaughtExceptionMonitor', error, origin);
    if (processEvents.emit('uncaughtException', error, origin)) return;
  } catch (second) {
    error = second;
    site = originOf(second, execution.site);
  }
  if (execution.stop === undefined && isDiskFailure(error)) crashIfInjected();
  const message = error instanceof Error ? describeError(error) : format('%O', error);
  try {
    if (!isExiting) emitExit(1);
  } catch {
    // Neither an error nor `process.exit` in a listener may hide the uncaught error.
    if (execution.stop?.kind === 'exit') execution.stop = undefined;
  }
  // The exit reports this error, which the program has not caught.
  excuse(error);
  const end = { kind: 'uncaught', message, site: siteWithCallers(site) } as const;
  stop(isAssertion(error, CAUSES_MAX) ? { ...end, isAssertion: true } : end);
}
