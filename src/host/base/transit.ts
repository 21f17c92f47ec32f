/**
 * What the simulator did to a message, and why. This record is not part of the event log, and is kept
 * only if a sink has `needsTransits`.
 */

import type { DropReason } from './drop-reasons';

export type Place =
  | 'latency'
  | 'zone latency'
  | 'hold' // on a link that holds messages, or on a reliable link that is cut
  | 'order' // behind an earlier message of a FIFO link, or until the receiver first starts
  | 'bandwidth'
  | 'pause' // in the mailbox of a paused receiver
  | 'cpu' // in the receiver's queue, or in service
  | 'schedule'
  | 'disk';

export interface Wait {
  readonly place: Place;
  readonly from: number;
  readonly until: number;
  /** The IDs of the fault steps that each suffice to cause it. Empty if a setting caused it. */
  readonly steps: readonly string[];
  /** For a disk, the latency of each operation that was in progress. */
  readonly operationTicks?: number;
}

export interface Transit {
  /**
   * Returns the consecutive waits from the send until a tick, such as that of the delivery. A wait
   * on a link may end later, because the network decides its length in advance.
   */
  waitsUntil(tick: number): Wait[];
  /** Returns the steps that each sufficed to lose or drop the message in a tick. */
  stepsBehind(fate: 'lost' | DropReason, tick: number): readonly string[];
  /** Returns what the receiver's disk was busy with between two ticks. */
  diskWaits(from: number, until: number): Wait[];
  /** The probability of the loss, or the capacity of the link, that discarded the message. */
  readonly limit: number | undefined;
  /** When a limited link finished sending it, and the time that its own bytes took. */
  readonly transmission: { readonly until: number; readonly ticks: number } | undefined;
}
