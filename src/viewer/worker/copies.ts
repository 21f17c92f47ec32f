/** The three ways to learn what a running node holds for a key. */

import type { ReplicaTracker } from '../../analysis/state/replica-tracker';
import { WriteVersions } from '../../analysis/state/write-versions';
import { NO_VERSION, visibleSiblings } from '../../hash-table/data/record';
import type { History } from '../../history/history';
import type { Address } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { StoredRecord, Version } from '../../host/stored-record';
import type { NodeInspector } from './node-inspector';
import type { RecordLog } from './record-log';

export interface Copy {
  readonly node: Address;
  /** None for a tombstone, and several for siblings. Undefined if a recording lacks the value. */
  readonly values: readonly string[] | undefined;
  /** NO_VERSION if no client wrote the value. */
  readonly version: Version;
}

/**
 * Returns the copies of each key after the first `place` events, in the order of their nodes.
 * @param tracker has seen those events
 */
export type CopyReader = (place: number, tracker: ReplicaTracker) => (key: string) => Copy[];

export function valuesOf({ deleted, value, siblings, receipts = [] }: StoredRecord): string[] {
  if (siblings === undefined) return deleted ? [] : [value];
  return visibleSiblings(siblings, receipts).map((sibling) => sibling.value);
}

export function builtInCopies(log: RecordLog): CopyReader {
  return (place, tracker) => (key) =>
    tracker.nodesStoring(key).flatMap((node) => {
      const record = log.recordAt(place, node, key);
      return record === undefined
        ? []
        : { node, version: record.version, values: valuesOf(record) };
    });
}

/** Calls `stored()` in a rerun, because the run itself only samples a node with many records. */
export function transparentCopies(inspector: NodeInspector): CopyReader {
  return (place, { order }) => {
    const stores = inspector.recordsAt(place);
    return (key) =>
      stores.flatMap(([node, records]): Copy[] => {
        if (!records.has(key)) return [];
        const value = records.get(key);
        if (value === undefined)
          return [{ node, values: [], version: order!.tombstoneVersion(key) }];
        return [{ node, values: [value], version: order!.valueVersion(key, value) ?? NO_VERSION }];
      });
  };
}

/** A recording has no nodes to ask. Its events have the value of a plain put or delete. */
export function recordedCopies(history: Pick<History, 'replayInto'>): CopyReader {
  const writes = new WriteVersions();
  const on = ({ id, data }: EventView<'served' | 'completed'>) => {
    writes.on(id, data);
  };
  history.replayInto({ kinds: ['served', 'completed'], on });
  return (_, tracker) => (key) =>
    tracker.nodesStoring(key).map((node) => {
      const version = tracker.keys.get(key)!.held.get(node)!;
      // With vector clocks, a record may have other siblings than the write of its version.
      const write = version.vector === undefined ? writes.of(version)?.result : undefined;
      return {
        node,
        version,
        values: write && (write.operation === 'delete' ? [] : [write.value]),
      };
    });
}
