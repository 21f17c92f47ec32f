/** Runs the trials that a task is likely to ask for next, while the main thread runs the current one. */

import type { Worker } from 'node:worker_threads';
import type { TrialRequest } from '../../run/task';
import type { Trial } from '../../run/trial';
import { workMeter } from '../../runtime/work-meter';
import { pluginPathsOf } from '../../scenario/builder/plugins';
import { maxConcurrentRuns } from '../process/memory-check';
import { type TrialAnswer, trialJob } from './trial-job';
import { chooseThreadCount, startThread } from './worker-pool';

/** A thread takes about this long to start, so shorter work does without. */
const SOLO_MS = 300;
/** A thread may still be running a trial that has become unnecessary. */
const QUEUED_MAX = 2;

class TrialThread {
  isReady = false;
  /** Resolves each trial that the thread has yet to answer, in order. */
  readonly queue: ((answer: TrialAnswer) => void)[] = [];
  private readonly worker: Worker;

  /** @param first a trial whose result is not used, with which the thread loads the user's code */
  constructor(first: TrialRequest) {
    this.worker = startThread({ name: trialJob.name, data: pluginPathsOf(first.scenario) }, true);
    this.worker.on('message', (answer: TrialAnswer) => {
      this.queue.shift()!(answer);
    });
    // The main thread runs the trials of a thread that has died, and reports any error itself.
    this.worker.on('error', () => undefined);
    this.worker.on('exit', () => {
      this.isReady = false;
      for (const resolve of this.queue.splice(0)) resolve(undefined);
    });
    void this.run(JSON.stringify(first)).then(() => (this.isReady = this.worker.threadId !== -1));
  }

  run(json: string): Promise<TrialAnswer> {
    this.worker.postMessage(json);
    return new Promise((resolve) => this.queue.push(resolve));
  }

  async stop(): Promise<void> {
    await this.worker.terminate();
  }
}

export class TrialPool {
  private readonly startMs = performance.now();
  private threads: readonly TrialThread[] | undefined;
  /** The answers to the last trials that were handed out, by the JSON of their requests. */
  private readonly answers = new Map<string, Promise<TrialAnswer>>();

  /** @param threadsMax includes the main thread */
  constructor(private readonly threadsMax: number | undefined) {}

  /** Implements `offerTrial`. */
  async offer(
    request: TrialRequest,
    upcoming: () => Iterable<TrialRequest>,
  ): Promise<Trial | undefined> {
    if (performance.now() - this.startMs < SOLO_MS) return undefined;
    this.threads ??= this.startThreads(request);
    const answer = await this.answers.get(JSON.stringify(request));
    if (answer === undefined) {
      this.handOut(upcoming());
      return undefined;
    }
    workMeter.steps += answer.work.steps;
    workMeter.bootBytes += answer.work.bootBytes;
    const { trial, run } = answer;
    return { ...trial, ...(run && { run: { ...run, scenario: request.scenario } }) };
  }

  async stop(): Promise<void> {
    await Promise.all((this.threads ?? []).map((thread) => thread.stop()));
  }

  private startThreads(request: TrialRequest): TrialThread[] {
    const count = chooseThreadCount(maxConcurrentRuns(request.scenario), this.threadsMax);
    return Array.from({ length: count - 1 }, () => new TrialThread(request));
  }

  private handOut(requests: Iterable<TrialRequest>): void {
    this.answers.clear();
    const free = this.threads!.filter(({ isReady, queue }) => isReady && queue.length < QUEUED_MAX);
    if (free.length === 0) return;
    for (const request of requests) {
      const json = JSON.stringify(request);
      if (this.answers.has(json)) continue;
      this.answers.set(json, free.pop()!.run(json));
      if (free.length === 0) return;
    }
  }
}
