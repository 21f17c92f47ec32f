/** The state of the running code: its position, its remaining steps, and whether it has stopped. */

import {
  CALLERS_MAX,
  NEAR_CALLERS,
  NOT_SIMULATED,
  type ProcessEnd,
  type SourceSite,
} from '../process-types';
import { captureAdvice } from './advice';
import { program, realm } from './current-realm';

/** Steps, not time, limit a turn, so that the limit is the same on every machine. */
const STEPS_PER_TURN = 20_000_000;
/** The cost of a promise, a job or a call to the host. It also bounds their memory use. */
export const HEAVY_STEPS = 100;

export type Stop =
  | (ProcessEnd & { readonly isRunaway?: true })
  | { readonly kind: 'killed' }
  | { readonly kind: 'host error'; readonly error: unknown; readonly site: number };

export const execution = {
  /** The last site that the user's code reached. Jobs and timers inherit it from their creator. */
  site: -1,
  steps: STEPS_PER_TURN,
  /** The number of jobs that have run in this turn. */
  jobs: 0,
  stop: undefined as Stop | undefined,
  throwsIfUnsupported: false,
  /**
   * Called before the user's code leaves `site`, with the next line unless a function returns, and
   * with what that line awaits. Only coverage and the replay for a report set it.
   */
  onLine: undefined as ((next?: number, awaited?: unknown) => void) | undefined,
  /** Called with the index of each branch that the user's code takes, if a run records them. */
  onBranch: undefined as ((branch: number) => void) | undefined,
  /** The same for a package. Only the replay for a report sets it. */
  onBlock: undefined as ((file: number, line: number, block: number) => void) | undefined,
};

/** Unwinds the stack of a stopped process. A `catch` gains nothing, because every step rethrows it. */
const STOPPED = new Error('the process has stopped');

/**
 * A site is the number of a path times this base, plus the index of a line. Whatever inherits a site
 * thus inherits its callers, without an allocation.
 */
const BASE = program.sites.length + 1;
/**
 * A new path keeps only its near callers once there are this many. A parser's recursion can have
 * millions, so it must leave room for other code.
 */
const PATHS_MAX = { recursive: 10_000, all: 30_000 };

/** The indexes of the calling lines of each path, innermost first. No two are equal. */
const paths: (readonly number[])[] = [[]];
const pathNumbers = new Map<string, number>();
const frames = new Map([[-1, 0]]);
const described = new Map<number, SourceSite>();

export function frameOf(caller: number): number {
  return frames.get(caller) ?? addFrame(caller);
}

function addFrame(caller: number): number {
  const path = bounded(callersOf(caller));
  const key = path.join();
  if (!pathNumbers.has(key)) pathNumbers.set(key, paths.push(path) - 1);
  const frame = pathNumbers.get(key)! * BASE;
  frames.set(caller, frame);
  return frame;
}

/** Keeps only the latest round of a recursion. That one may be a wrapper that is used inside itself. */
function bounded(path: number[]): number[] {
  const second = path.indexOf(path[0]!, 1);
  const last = path.lastIndexOf(path[0]!);
  if (second > 0) path.splice(second, last - second);
  const hasRoom = paths.length < PATHS_MAX[second > 0 ? 'recursive' : 'all'];
  return path.slice(0, hasRoom ? CALLERS_MAX : NEAR_CALLERS);
}

/** Identifies the calls that led to the current site. */
export function currentFrame(): number {
  return Math.floor(execution.site / BASE);
}

/** Returns the same object for the same line. */
export function currentSite(): SourceSite | undefined {
  return program.sites[execution.site % BASE];
}

/** Returns the same object for the same line and path. */
export function siteWithCallers(site = execution.site): SourceSite | undefined {
  if (site >= 0 && !described.has(site)) {
    const [line, ...callers] = callersOf(site).map((index) => program.sites[index]!);
    described.set(site, { ...line!, callers });
  }
  return described.get(site);
}

/** Returns the index of a site's line in `CompiledProgram.sites`. */
export function indexOf(site: number): number {
  return site % BASE;
}

/** Returns the indexes of a site's line and of its callers, innermost first. */
export function callersOf(site: number): number[] {
  return site < 0 ? [] : [indexOf(site), ...paths[Math.floor(site / BASE)]!];
}

let grantedSteps = STEPS_PER_TURN;

/** Sets the remaining steps, and reports those that have been spent. */
function grantSteps(steps: number): void {
  realm.workMeter.steps += grantedSteps - execution.steps;
  execution.steps = grantedSteps = steps;
}

export function resetSteps(): void {
  grantSteps(STEPS_PER_TURN);
  execution.jobs = 0;
}

/** Stops the process. Only the first reason counts. */
export function markStopped(reason: Stop): void {
  execution.stop ??= reason;
  // Unwinding the stack enters `catch` and `finally` blocks, but runs none of their code.
  execution.onLine = execution.onBranch = execution.onBlock = undefined;
  grantSteps(0);
}

export function stop(reason: Stop): never {
  markStopped(reason);
  throw STOPPED;
}

export function unsupported(message: string, throws = execution.throwsIfUnsupported): never {
  if (throws) throw Object.assign(new Error(message), { code: NOT_SIMULATED });
  stop({ kind: 'unsupported', message, site: currentSite() });
}

/** Stops the run, and names the package that caused the problem. */
export function refuse(problem: string): never {
  if (execution.stop !== undefined) stop(execution.stop);
  unsupported(captureAdvice(true)(problem));
}

/** Stops a program that would otherwise use time or memory without bound. */
export function stopRunaway(problem: string): never {
  if (execution.stop !== undefined) stop(execution.stop);
  const message = captureAdvice()(problem);
  stop({ kind: 'unsupported', message, site: currentSite(), isRunaway: true });
}

export function spend(steps: number): void {
  if ((execution.steps -= steps) >= 0) return;
  const isChain = execution.jobs * HEAVY_STEPS > STEPS_PER_TURN / 20;
  const what = isChain
    ? 'chain of promises or nextTick callbacks'
    : `loop (${STEPS_PER_TURN / 1e6} million steps without waiting)`;
  stopRunaway(
    `endless ${what}; simulated time advances only while the program waits for a timer or a reply, so check for a missing \`await\``,
  );
}

/** Calls the simulator. Its errors must not reach the program, which could swallow them. */
export function callHost<T>(call: () => T): T {
  spend(HEAVY_STEPS);
  try {
    return call();
  } catch (error) {
    if (Reflect.get(Object(error) as object, 'code') === NOT_SIMULATED) throw error;
    return stop({ kind: 'host error', error, site: execution.site });
  }
}

export function isObject(value: unknown): value is object {
  return (typeof value === 'object' && value !== null) || typeof value === 'function';
}

/** The request with which each error of `fetch` failed. Only a report shows it. */
export const failedRequests = new WeakMap<object, string>();

const origins = new WeakMap<object, number>();

/** Returns the site that an error or its cause came from, which is `site` if both are new. */
export function originOf(error: unknown, site: number): number {
  if (!isObject(error)) return site;
  if (site >= 0 && !origins.has(error)) {
    const cause = Object.getOwnPropertyDescriptor(error, 'cause')?.value as object;
    origins.set(error, origins.get(cause) ?? site);
  }
  return origins.get(error) ?? site;
}
