/** Wraps a store to count operations by outcome and, if metrics are enabled, to time them. */

import {
  type Cancel,
  type Command,
  type Done,
  isDeferred,
  type Result,
} from '../../hash-table/requests/command';
import { type Info, mergeInfo } from '../../node/redis/commands/info';
import type { KeyPage, KeyValueStore } from '../../node/redis/key-value-store';

export const OPERATIONS = ['read', 'put', 'delete'] as const;
export type OperationName = (typeof OPERATIONS)[number];

type CountedOutcome = 'ok' | 'missing' | 'failed' | 'unknown';
export type OutcomeCounts = Readonly<Record<OperationName, Record<CountedOutcome, number>>>;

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

  submit(command: Command, done: Done): Cancel | undefined {
    const { operation } = command;
    const count = this.instrument(
      operation === 'read' || operation === 'delete' ? operation : 'put',
    );
    return this.store.submit(command, (result) => {
      if (!isDeferred(result)) count(countedOutcomeOf(command, result));
      done(result);
    });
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

  /** Starts timing an operation. Returns a callback that counts its outcome. */
  instrument(operation: OperationName): (outcome: CountedOutcome) => void {
    const startMs = this.observer === undefined ? 0 : performance.now();
    return (outcome) => {
      this.observer?.observeLatency(operation, (performance.now() - startMs) / 1000);
      this.outcomes[operation][outcome]++;
    };
  }
}

function countedOutcomeOf(
  { operation }: Command,
  { outcome, status, existed }: Result,
): CountedOutcome {
  if (outcome !== 'ok') return outcome === 'fail' ? 'failed' : outcome;
  const isMissing = operation === 'read' ? !existed : operation === 'delete' && status === 'unmet';
  return isMissing ? 'missing' : 'ok';
}
