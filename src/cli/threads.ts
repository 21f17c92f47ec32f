/** Work in numbered pieces on several threads, and what each piece comes to, in the order of the numbers. */

import { availableParallelism } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import { parentPort, Worker, workerData } from 'node:worker_threads';
import { IS_BUNDLE } from './bundle';
import { breathe } from './terminal';
import { WasStopped } from './time-limit';

/** For so many it pays to start a thread though only one is to work: see `startThread`. */
const MANY_PIECES = 100;

/** Does one piece: the same for its number on whichever thread. */
export type Doing<Answer> = (piece: number) => Promise<Answer>;

/** A kind of work. */
export interface Work<Data, Answer> {
  /** By which a thread finds it. */
  readonly name: string;
  /** @param data plain data: threads get copies */
  readonly begin: (data: Data) => Promise<Doing<Answer>>;
}

/** What a thread is started with. */
interface Started {
  readonly name: string;
  readonly data: unknown;
}

/** How many of so many pieces are done at once, where so many threads may be used. */
export function threadsFor(pieces: number, threads = availableParallelism()): number {
  // A thread is started from the bundle's file, or not at all.
  return IS_BUNDLE ? Math.min(threads, pieces) : 1;
}

/**
 * What the pieces from 0 on come to, one by one. Whoever has enough breaks off.
 * @param threads so many are done at once
 * @param signal ends it early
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
 * All that a run makes is garbage at its end. With room for that among the young objects, and none taken for old from
 * its start, the collector copies next to nothing.
 */
function startThread(workerData: Started): Worker {
  setFlagsFromString('--no-allocation-site-pretenuring');
  return new Worker(__filename, { workerData, resourceLimits: { maxYoungGenerationSizeMb: 192 } });
}

/** Threads, each of which gets the next piece as soon as it is done with one. */
class Pool<Answer> {
  private readonly done = new Map<number, Answer>();
  private readonly workers: readonly Worker[];
  private next = 0;
  private thrown: { readonly error: unknown } | undefined;
  /** Goes on with whoever waits for an answer. */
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

/** What a thread does that was started for one of these kinds of work, until it is ended. */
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
