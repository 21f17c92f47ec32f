import type { RequestKey } from '../../history/request-key';

/** Observes an answered read. It returns a function that is called for each flaw of that read. */
export type ReadObserver = (id: RequestKey, time: number) => () => void;

/** Holds reads that only writes in flight explain. Such a read is wrong if all of them fail. */
export class ProvisionalReads<Write> {
  private readonly waiting = new Map<Write, (() => void)[]>();

  begin(write: Write): void {
    this.waiting.set(write, []);
  }

  end(write: Write, hasFailed: boolean): void {
    if (hasFailed) for (const onFailure of this.waiting.get(write)!) onFailure();
    this.waiting.delete(write);
  }

  /** Calls `report` once all of `writes` have failed, or at once if there are none. */
  ifAllFail(writes: readonly Write[], report: () => void): void {
    let left = writes.length;
    if (left === 0) report();
    for (const write of writes)
      this.waiting.get(write)?.push(() => {
        if (--left === 0) report();
      });
  }
}
