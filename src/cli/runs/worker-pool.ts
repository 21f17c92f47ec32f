/** Runs numbered tasks on a pool of worker threads and yields the results in task order. */

import { availableParallelism } from 'node:os';
import { parentPort, Worker, workerData } from 'node:worker_threads';
import { IS_BUNDLE } from '../../common/bundle';
import { yieldToEventLoop } from '../../os/event-loop';
import { unlessAborted } from '../../run/async/turns';

/** The time for which the main thread tries the first task, if that keeps other tasks waiting. */
const TRIAL_MS = 1500;

/** Runs one task. The result must depend only on the task, not on the thread. */
export type TaskRunner<Result, Task = number> = (task: Task) => Promise<Result>;

/** A kind of work that can be split into tasks. */
export interface WorkerJob<Data, Result, Task = number> {
  /** Identifies this kind of work to a worker thread. */
  readonly name: string;
  /** Whether the job must be able to stop even inside a handler, which only a worker thread can. */
  readonly handlesInterrupts?: true;
  /**
   * Prepares a thread for this job and returns the function that runs its tasks.
   * @param data must be plain data, because each thread receives a copy
   */
  readonly begin: (data: Data) => Promise<TaskRunner<Result, Task>>;
}

interface WorkerData {
  readonly name: string;
  readonly data: unknown;
}

/** Returns how many threads to use for the given number of tasks. */
export function chooseThreadCount(taskCount: number, threads = availableParallelism()): number {
  // Workers load the bundle, so they are unavailable when running from source.
  return IS_BUNDLE ? Math.min(threads, taskCount) : 1;
}

/**
 * Yields each task's number and result in order, from task 0. The caller may stop iterating early.
 * @param threads number of tasks to run concurrently
 * @param signals each stops the running tasks. Results of later tasks may then follow a gap.
 * @param triesFirst whether the first result may be the only one needed. A thread can take longer to
 * start than that task, so the main thread tries it.
 */
export async function* runTasks<Data, Result>(
  work: WorkerJob<Data, Result>,
  data: Data,
  taskCount: number,
  threads: number,
  signals: readonly AbortSignal[] = [],
  triesFirst = false,
): AsyncGenerator<[number, Result]> {
  if (threads > 1 || (IS_BUNDLE && work.handlesInterrupts === true)) {
    const trial = threads > 1 ? [...signals, AbortSignal.timeout(TRIAL_MS)] : signals;
    const runFirst = async () => (await work.begin(data))(0);
    const result = triesFirst ? await unlessAborted(trial, runFirst) : undefined;
    if (result !== undefined) yield [0, result];
    const first = result === undefined ? 0 : 1;
    const job = { name: work.name, data };
    const needed = Math.min(threads, taskCount - first);
    yield* new WorkerPool<Result>(job, first, taskCount, needed, signals).runTasks();
    return;
  }
  const runTask = await work.begin(data);
  for (let task = 0; task < taskCount && !signals.some(({ aborted }) => aborted); task++) {
    const result = await unlessAborted(signals, () => runTask(task));
    if (result === undefined) return;
    yield [task, result];
    await yieldToEventLoop();
  }
}

/** @param isSilent whether to discard the thread's output */
export function startThread(workerData: WorkerData, isSilent = false): Worker {
  const worker = new Worker(__filename, {
    workerData,
    stdout: isSilent,
    stderr: isSilent,
    argv: process.argv.slice(2),
  });
  if (isSilent) for (const stream of [worker.stdout, worker.stderr]) stream.resume();
  return worker;
}

/** A pool of worker threads. Each worker gets the next task as soon as it finishes one. */
class WorkerPool<Result> {
  private readonly done = new Map<number, Result>();
  private readonly workers: readonly Worker[];
  private next: number;
  private thrown: { readonly error: unknown } | undefined;
  /** Wakes the consumer that is waiting for the next result. */
  private wake: (() => void) | undefined;

  constructor(
    workerData: WorkerData,
    private readonly first: number,
    private readonly taskCount: number,
    threads: number,
    private readonly signals: readonly AbortSignal[],
  ) {
    this.next = first;
    this.workers = Array.from({ length: threads }, () => startThread(workerData));
    for (const signal of signals) signal.addEventListener('abort', () => this.wake?.());
    for (const worker of this.workers) this.assignTasks(worker);
  }

  async *runTasks(): AsyncGenerator<[number, Result]> {
    try {
      for (let task = this.first; task < this.taskCount; task++) {
        while (!this.done.has(task) && !this.isStopped()) {
          await new Promise<void>((resolve) => {
            this.wake = resolve;
          });
        }
        if (this.thrown !== undefined) throw this.thrown.error;
        if (this.isStopped()) break;
        yield [task, this.done.get(task)!];
        this.done.delete(task);
      }
      yield* [...this.done].sort(([a], [b]) => a - b);
    } finally {
      await Promise.all(this.workers.map((worker) => worker.terminate()));
    }
  }

  private isStopped(): boolean {
    return this.thrown !== undefined || this.signals.some(({ aborted }) => aborted);
  }

  private assignTasks(worker: Worker): void {
    let task = 0;
    const sendNextTask = () => {
      if (this.next >= this.taskCount) return;
      task = this.next++;
      worker.postMessage(task);
    };
    worker.on('message', (answer: Result) => {
      this.done.set(task, answer);
      this.wake?.();
      sendNextTask();
    });
    worker.on('error', (error) => {
      this.thrown ??= { error };
      this.wake?.();
    });
    sendNextTask();
  }
}

/** The main loop of a worker thread: runs the tasks it receives until it is terminated. */
export function serveTasks(kinds: readonly WorkerJob<never, unknown, never>[]): void {
  const { name, data } = workerData as WorkerData;
  const runner = kinds.find((kind) => kind.name === name)!.begin(data as never);
  const answer = async (task: never) => {
    const answered = await (await runner)(task);
    // The last result ends this thread, which would lose a plug-in's buffered output.
    for (const stream of [process.stdout, process.stderr])
      if (stream.writableLength > 0) await new Promise((done) => stream.write('', done));
    parentPort?.postMessage(answered);
  };
  // The answers must have the order of the tasks.
  let last = Promise.resolve();
  parentPort?.on('message', (task: unknown) => {
    last = last.then(() => answer(task as never));
  });
}
