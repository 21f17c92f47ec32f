/** The queues of `nextTick` callbacks, microtasks and input. */

import { active, type Scope } from './context';
import { callHost, execution, HEAVY_STEPS, spend } from './execution';
import { invalidType } from './node-errors';

interface Job extends Scope {
  readonly run: () => void;
  readonly site: number;
  next: Job | undefined;
}

class JobQueue {
  private first: Job | undefined;
  private last: Job | undefined;

  get isEmpty(): boolean {
    return this.first === undefined;
  }

  add(run: () => void, site = execution.site, from: Scope = active): void {
    spend(HEAVY_STEPS);
    const job = { run, site, context: from.context, next: undefined };
    if (this.first === undefined) this.first = job;
    else this.last!.next = job;
    this.last = job;
  }

  clear(): void {
    this.first = this.last = undefined;
  }

  /** Returns false if there was no job. */
  runNext(): boolean {
    const job = this.first;
    if (job === undefined) return false;
    this.first = job.next;
    execution.site = job.site;
    active.context = job.context;
    execution.jobs++;
    spend(1);
    job.run();
    return true;
  }

  /** If a job throws, the next call continues with the job after it. */
  drain(): void {
    while (!this.isEmpty) this.runNext();
    active.context = undefined;
  }
}

export const ticks = new JobQueue();
export const microtasks = new JobQueue();
/** The I/O callbacks of the current turn. As in Node.js, all ticks and microtasks precede each. */
export const inputs = new JobQueue();
/** The machine's work. Each job runs, in order, when the turn has nothing else left to do. */
export const lastJobs = new Set<() => void>();

/** Returns false if there was none. */
export function runLastJob(): boolean {
  const [job] = lastJobs;
  if (job !== undefined && lastJobs.delete(job)) callHost(job);
  return job !== undefined;
}

export function requireCallback(callback: unknown): void {
  if (typeof callback !== 'function') throw invalidType('callback', 'function');
}

export function nextTick(callback: (...args: unknown[]) => void, ...args: unknown[]): void {
  requireCallback(callback);
  ticks.add(() => {
    callback(...args);
  });
}

export function queueMicrotask(callback: () => void): void {
  requireCallback(callback);
  microtasks.add(callback);
}
