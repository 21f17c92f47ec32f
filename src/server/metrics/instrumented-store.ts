/** Wraps a store to count operations by outcome and, if metrics are enabled, to time them. */

import type { Change } from '../../node/data/change';
import type { StoredRecord } from '../../node/data/record';
import { type Info, mergeInfo } from '../info';
import type { ChangeAnswer, StoreResult, KeyPage, KeyValueStore } from '../key-value-store';

export const OPERATIONS = ['read', 'put', 'delete'] as const;
export type OperationName = (typeof OPERATIONS)[number];

export type OutcomeCounts = Readonly<Record<OperationName, Record<StoreResult['outcome'], number>>>;

export interface LatencyObserver {
  observeLatency(operation: OperationName, seconds: number): void;
}

export class InstrumentedStore implements KeyValueStore {
  readonly outcomes: OutcomeCounts = {
    read: { ok: 0, missing: 0, failed: 0, unknown: 0 },
    put: { ok: 0, missing: 0, failed: 0, unknown: 0 },
    delete: { ok: 0, missing: 0, failed: 0, unknown: 0 },
  };

  /**
   * @param extraInfo returns additional INFO sections
   * @param observer if omitted, operations are counted but not timed
   */
  constructor(
    private readonly store: KeyValueStore,
    private readonly extraInfo: () => Info,
    private readonly observer?: LatencyObserver,
  ) {}

  read(key: string, done: (answer: StoreResult) => void): void {
    this.store.read(key, this.instrument('read', done));
  }

  put(
    key: string,
    value: string,
    expiresAt: number | undefined,
    done: (answer: StoreResult) => void,
    context?: StoredRecord,
  ): void {
    this.store.put(key, value, expiresAt, this.instrument('put', done), context);
  }

  remove(key: string, done: (answer: StoreResult) => void): void {
    this.store.remove(key, this.instrument('delete', done));
  }

  change(key: string, change: Change, done: (answer: ChangeAnswer) => void): void {
    this.store.change(key, change, this.instrument('put', done));
  }

  scan(from: number, count: number, done: (page: KeyPage | undefined) => void): void {
    this.store.scan(from, count, done);
  }

  count(done: (keys: number | undefined) => void): void {
    this.store.count(done);
  }

  info(): Info {
    const counts = OPERATIONS.flatMap((operation) =>
      Object.entries(this.outcomes[operation]).map(
        ([outcome, count]) => [`${operation}_${outcome}`, count] as const,
      ),
    );
    return mergeInfo(this.store.info(), this.extraInfo(), {
      Operations: Object.fromEntries(counts),
    });
  }

  /** Starts timing an operation. Returns a callback that counts its result and then calls `done`. */
  instrument<Answer extends Pick<StoreResult, 'outcome'>>(
    operation: OperationName,
    done: (answer: Answer) => void,
  ): (answer: Answer) => void {
    const startMs = this.observer === undefined ? 0 : performance.now();
    return (answer) => {
      this.observer?.observeLatency(operation, (performance.now() - startMs) / 1000);
      this.outcomes[operation][answer.outcome]++;
      done(answer);
    };
  }
}
