/**
 * Finds the writes that reads have seen but that no recorded command made, for example because they
 * preceded the recordings. Versions identify them even if they wrote the same value as another.
 */

import type { Kinded } from '../../node/message';
import type { AtomicEvent } from '../../node/store/atomic/messages';
import type { StoreEvent } from '../../node/store/events';
import { compareVersions, NO_VERSION, type Version } from '../../node/store/record';
import type { RecordedOperation } from './client-operations';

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
  /** For each round of consensus that changed nothing, the version of the write that it kept. */
  private readonly kept = new Map<string, Version>();

  onEvent(recorded: Kinded): void {
    const event = recorded as StoreEvent | AtomicEvent;
    if (event.kind === 'proposed' && event.changes === 0)
      this.kept.set(nameOf(event.ballot, true), this.originOf(event.base));
    // A purged tombstone explains later reads that find no version at all.
    if (event.kind === 'purged') this.observe(event.key, event.version, undefined);
    if (event.kind !== 'completed' || event.operation !== 'read') return;
    if (event.outcome !== 'unknown')
      this.observe(event.key, event.version, event.outcome === 'ok' ? event.value : undefined);
  }

  finish(operations: readonly RecordedOperation[]): UnrecordedWrite[] {
    const oldestWritten = new Map<string, Version>();
    for (const { attempt, version } of operations) {
      const { operation, key, ttlTicks, isPrepare } = attempt;
      if (operation === 'read' || isPrepare === true) continue;
      if (compareVersions(version, oldestWritten.get(key) ?? version) <= 0)
        oldestWritten.set(key, version);
      if (compareVersions(version, NO_VERSION) === 0) continue;
      const observed = this.observed.get(key);
      // The writes of one round of consensus share a version, and only the last value is stored.
      const name = nameOf(version, true);
      if (observed?.get(name)?.value === attempt.value) observed.delete(name);
      if (operation === 'delete' || ttlTicks !== undefined)
        observed?.delete(nameOf(version, false));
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
    this.kept.clear();
    return writes;
  }

  private originOf(version: Version): Version {
    return this.kept.get(nameOf(version, true)) ?? version;
  }

  private observe(key: string, found: Version, value: string | undefined): void {
    const version = this.originOf(found);
    const observed = this.observed.get(key) ?? new Map<string, Observation>();
    this.observed.set(key, observed.set(nameOf(version, value !== undefined), { version, value }));
  }
}

/** An expired value keeps its version, and sorts after the value itself. */
function compareObservations(a: Observation, b: Observation): number {
  const order = compareVersions(a.version, b.version);
  return order || Number(a.value === undefined) - Number(b.value === undefined);
}

function nameOf({ timestamp, logical = 0, storageId, counter }: Version, hasValue: boolean) {
  return [timestamp, logical, storageId, counter, hasValue].join();
}
