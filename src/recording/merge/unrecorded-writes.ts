/**
 * Finds the writes that operations have seen but that no recorded command made, for example because
 * they preceded the recordings. Versions identify them even if they wrote the same value as another.
 */

import type { StoreEvent } from '../../hash-table/messages/store-events';
import { compareVersions, NO_VERSION } from '../../hash-table/data/record';
import type { Version } from '../../host/stored-record';
import type { RecordedOperation } from './client-operations';
import { type ConsensusRounds, nameOf, type Source } from './consensus-rounds';

export interface UnrecordedWrite {
  readonly key: string;
  /** Undefined for a delete or an expiry. */
  readonly value: string | undefined;
  /**
   * Whether the write is the key's initial state: it is older than every other write, and no read
   * found an earlier state. Any other unrecorded write may have taken effect at any time.
   */
  readonly isInitial: boolean;
}

interface Observation {
  readonly version: Version;
  readonly value: string | undefined;
}

export class UnrecordedWrites {
  private readonly observed = new Map<string, Map<string, Observation>>();

  constructor(private readonly rounds: ConsensusRounds) {}

  onEvent(event: StoreEvent): void {
    // A purged tombstone explains later reads that find no version at all.
    const isRead =
      event.kind === 'completed' && event.operation === 'read' && event.outcome !== 'unknown';
    if (event.kind !== 'purged' && !isRead) return;
    const value = isRead && event.outcome === 'ok' ? event.value : undefined;
    this.observe(event.key, this.rounds.sourceOf(event.version), value);
  }

  finish(operations: readonly RecordedOperation[]): UnrecordedWrite[] {
    for (const { attempt, source } of operations)
      if (source !== undefined)
        this.observe(attempt.key, source, attempt.effect!.found ?? undefined);
    const oldestWritten = new Map<string, Version>();
    for (const operation of operations) {
      const { attempt, version, end } = operation;
      const { key } = attempt;
      if (attempt.operation === 'read' || attempt.isPrepare === true) continue;
      this.explain(operation);
      if (end?.outcome === 'fail' && compareVersions(version, NO_VERSION) === 0) continue;
      if (compareVersions(version, oldestWritten.get(key) ?? version) <= 0)
        oldestWritten.set(key, version);
    }
    const writes = [...this.observed].flatMap(([key, observed]) => {
      const sorted = [...observed.values()].sort(compareObservations);
      const limit = oldestWritten.get(key);
      return sorted.flatMap(({ version, value }, i) => {
        const isInitial = i === 0 && (limit === undefined || compareVersions(version, limit) < 0);
        const isNoWrite = compareVersions(version, NO_VERSION) === 0;
        return isNoWrite || (isInitial && value === undefined) ? [] : [{ key, value, isInitial }];
      });
    });
    this.observed.clear();
    return writes;
  }

  /** Forgets the observations that a recorded write accounts for. */
  private explain({ attempt, version, ballot, source, end }: RecordedOperation): void {
    const { operation, key, value, ttlTicks, effect } = attempt;
    const observed = this.observed.get(key);
    const plain = operation === 'delete' ? null : value;
    const written = effect === undefined ? plain : effect.written;
    const forget = (stamp: Version | undefined, isExact: boolean) => {
      if (stamp === undefined || compareVersions(stamp, NO_VERSION) === 0) return;
      const name = observationName(stamp, true);
      if (isExact || observed?.get(name)?.value === written) observed?.delete(name);
      if (isExact || written === null || (written !== undefined && ttlTicks !== undefined))
        observed?.delete(observationName(stamp, false));
    };
    // If the whole effect of a change is known, any other trace of it is a violation.
    forget(version, source !== undefined || end?.outcome === 'fail');
    // Of a round that was not recorded, only the last value is known.
    forget(ballot, false);
  }

  private observe(key: string, { stamp, version }: Source, value: string | undefined): void {
    const observed = this.observed.getOrInsertComputed(key, () => new Map());
    const name = observationName(stamp, value !== undefined);
    observed.set(name, { version, value });
  }
}

/** An expired value keeps its version, and sorts after the value itself. */
function compareObservations(a: Observation, b: Observation): number {
  const order = compareVersions(a.version, b.version);
  return order || Number(a.value === undefined) - Number(b.value === undefined);
}

function observationName(stamp: Version, hasValue: boolean): string {
  return `${nameOf(stamp)} ${hasValue}`;
}
