/**
 * What the simulator saw when it looked into the nodes of a transparent store. A look reaches sinks
 * as an event of the kind `looked`, but it is no event of the run: it has the ID of the event before
 * it, and is neither counted, hashed nor saved. Looking therefore never changes a run.
 */

import type { Address } from './address';

/** How a node's record of a key differs from that in the previous look. */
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
   * Whether every run of the scenario and seed has this look. The others depend on who watches the
   * run, so a verdict that a search must be able to replay cannot depend on their timing.
   * A regular look stays accurate until the next look, because an empty one follows when a store runs.
   */
  readonly isRegular: boolean;
}
