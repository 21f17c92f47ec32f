/** Runs numbered tasks on a pool of worker threads and yields the results in task order. */

import { availableParallelism } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import { parentPort, Worker, workerData } from 'node:worker_threads';
import { IS_BUNDLE } from './bundle';
import { breathe } from './terminal';
import { WasStopped } from './time-limit';

/**
 * From this many tasks on, even a single worker beats the main thread, thanks to the GC tuning in
 * `startThread`.
 */
const MANY_PIECES = 100;

/** Runs one task. The result must depend only on the task number, not on the thread. */
export type Doing<Answer> = (piece: number) => Promise<Answer>;

/** A kind of work that can be split into numbered tasks. */
export interface Work<Data, Answer> {
  /** Identifies this kind of work to a worker thread. */
  readonly name: string;
  /** @param data must be plain data, because each thread receives a copy */
  readonly begin: (data: Data) => Promise<Doing<Answer>>;
}

interface Started {
  readonly name: string;
  readonly data: unknown;
}

/** Returns how many threads to use for the given number of tasks. */
export function threadsFor(pieces: number, threads = availableParallelism()): number {
  // Workers load the bundle, so they are unavailable when running from source.
  return IS_BUNDLE ? Math.min(threads, pieces) : 1;
}

/**
 * Yields the result of each task in order, starting at task 0. The caller may stop iterating early.
 * @param threads number of tasks to run concurrently
 * @param signal stops the iteration early
 */
export async function* answers<Data, Answer>(
  work: Work<Data, Answer>,
  data: Data,
  pieces: number,
  threads: number,
  signal?: AbortSignal,
): AsyncGenerator<Answer> {
  if (threads > 1 || (IS_BUNDLE && pieces >= MANY_PIECES)) {
    yield* new Pool<Answer>({ name: work.name, data }, pieces, threads, signal).answers();
    return;
  }
  const does = await work.begin(data);
  for (let piece = 0; piece < pieces && signal?.aborted !== true; piece++) {
    yield await does(piece);
    await breathe();
  }
}

/**
 * Everything that a run allocates is garbage when it ends. With a large young generation and
 * pretenuring disabled, the garbage collector has almost nothing to copy.
 */
function startThread(workerData: Started): Worker {
  setFlagsFromString('--no-allocation-site-pretenuring');
  return new Worker(__filename, { workerData, resourceLimits: { maxYoungGenerationSizeMb: 192 } });
}

/** A pool of worker threads. Each worker gets the next task as soon as it finishes one. */
class Pool<Answer> {
  private readonly done = new Map<number, Answer>();
  private readonly workers: readonly Worker[];
  private next = 0;
  private thrown: { readonly error: unknown } | undefined;
  /** Wakes the consumer that is waiting for the next result. */
  private wake: (() => void) | undefined;

  constructor(
    workerData: Started,
    private readonly pieces: number,
    threads: number,
    private readonly signal: AbortSignal | undefined,
  ) {
    this.workers = Array.from({ length: threads }, () => startThread(workerData));
    signal?.addEventListener('abort', () => {
      this.wake?.();
    });
    for (const worker of this.workers) this.employ(worker);
  }

  async *answers(): AsyncGenerator<Answer> {
    try {
      for (let piece = 0; piece < this.pieces; piece++) {
        while (!this.done.has(piece) && !this.isOver()) {
          await new Promise<void>((resolve) => {
            this.wake = resolve;
          });
        }
        if (this.thrown !== undefined) throw this.thrown.error;
        if (this.isOver()) return;
        yield this.done.get(piece)!;
        this.done.delete(piece);
      }
    } finally {
      await Promise.all(this.workers.map((worker) => worker.terminate()));
    }
  }

  private isOver(): boolean {
    return this.thrown !== undefined || this.signal?.aborted === true;
  }

  private employ(worker: Worker): void {
    let piece = 0;
    const goOn = () => {
      if (this.next >= this.pieces) return;
      piece = this.next++;
      worker.postMessage(piece);
    };
    worker.on('message', (answer: Answer) => {
      this.done.set(piece, answer);
      this.wake?.();
      goOn();
    });
    worker.on('error', (error) => {
      this.thrown ??= { error };
      this.wake?.();
    });
    goOn();
  }
}

/** The main loop of a worker thread: runs the tasks it receives until it is terminated. */
export function serveThread(kinds: readonly Work<never, unknown>[]): void {
  const { name, data } = workerData as Started;
  const doing = kinds.find((kind) => kind.name === name)!.begin(data as never);
  const answer = async (piece: number): Promise<unknown> => {
    const does = await doing;
    for (;;) {
      try {
        return await does(piece);
      } catch (error) {
        if (!(error instanceof WasStopped)) throw error;
      }
    }
  };
  parentPort?.on('message', (piece: number) => {
    void answer(piece).then((answered) => {
      parentPort?.postMessage(answered);
    });
  });
}
