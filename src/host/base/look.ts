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

export interface Look {
  readonly changes: readonly RecordChange[];
  /** The keys whose replicas have changed, if the store places its keys itself. */
  readonly placements: readonly (readonly [key: string, replicas: readonly Address[]])[];
  /**
   * False if a handler has run without a look, because a node holds too many keys. Such a look is
   * empty, and all records are unknown until the next one. That is a sample of all nodes, with the
   * net changes of many handlers. A sample precedes each start or stop of a node, and ends the run.
   */
  readonly isCurrent: boolean;
}
