/**
 * What the simulator saw when it looked into the nodes of a transparent store. A look reaches sinks
 * as an event of the kind `looked`, but it is no event of the run: it has the ID of the event before
 * it, and is neither counted, hashed nor saved. Looking therefore never changes a run, and the looks
 * depend only on the run.
 *
 * A handler that changes its node's records is followed by a look, which has the handler's event as
 * its cause. It comes after the events of that handler, such as `completed`.
 */

import type { Address } from './address';

/** How a node's record of a key differs from that in the previous look of the same boot. */
export interface RecordChange {
  readonly node: Address;
  readonly key: string;
  /** False if the node has dropped the key. */
  readonly isStored: boolean;
  /** Undefined for a tombstone. */
  readonly value: string | undefined;
}

/** What the coordinator of a write knew, from the write's start to its acknowledgment. */
export interface AcknowledgedWrite {
  /** ID of the `completed` event. */
  readonly event: number;
  /** Every node that it took for a replica of the key, and the fewest that it knew at one time. */
  readonly replicas: readonly Address[];
  readonly fewestReplicas: number;
}

/** Two nodes with the same view that place a key on different replicas. */
export interface PlacementConflict {
  readonly key: string;
  readonly sides: readonly {
    readonly node: Address;
    readonly replicas: readonly Address[];
    /** ID of the last change to the node's view, or 0. */
    readonly event: number;
  }[];
}

export interface PlacementComparison {
  /** The tick of the last fault or change of a view. */
  readonly since: number;
  /** The number of keys compared, in each group of nodes with the same view. */
  readonly compared: number;
  readonly conflict?: PlacementConflict;
}

export interface Look {
  readonly changes: readonly RecordChange[];
  /** The keys whose replicas have changed, if the store places its keys itself. */
  readonly placements: readonly (readonly [key: string, replicas: readonly Address[]])[];
  /**
   * False if a handler has run without a look, because a node holds too many keys. Such a look has no
   * changes, and all records are unknown until a current one. That is a sample of all nodes, with the
   * net changes of many handlers. A sample precedes each start or stop of a node, and ends the run.
   */
  readonly isCurrent: boolean;
  /** The writes that the latest handler has acknowledged. */
  readonly acknowledged?: readonly AcknowledgedWrite[];
  readonly comparison?: PlacementComparison;
}
