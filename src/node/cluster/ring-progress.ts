/**
 * Streaming progress of a ring change. The leader collects it and broadcasts it to all other nodes.
 */

import { type Address, nodeName, parseAddress } from '../../host/base/address';
import { address, counter, listOf } from '../../host/base/fields';
import { Catalog } from '../../host/base/message';
import type { RingStatus } from '../../hash-table/ring/ring-status';

/**
 * Lists the nodes that have finished streaming data for the ring change in progress. `epoch`
 * identifies that change.
 */
export interface ProgressMessage {
  readonly kind: 'ringProgress';
  readonly epoch: number;
  readonly ready: readonly Address[];
}

export const progressMessages = Catalog.of<ProgressMessage>({
  ringProgress: { number: 242, fields: { epoch: counter, ready: listOf(address, 0xffff) } },
});

/** Returns the message to broadcast, or undefined if this node has collected no progress. */
export function progressOf({ epoch, movement }: RingStatus): ProgressMessage | undefined {
  if (movement === undefined || movement.ready.length === 0) return undefined;
  return { kind: 'ringProgress', epoch, ready: movement.ready.map((name) => parseAddress(name)!) };
}

/** Merges the most recently received progress message into the local ring status. */
export function withProgress(ring: RingStatus, received: ProgressMessage | undefined): RingStatus {
  const { epoch, movement } = ring;
  if (movement === undefined || received?.epoch !== epoch) return ring;
  const ready = [...new Set([...movement.ready, ...received.ready.map(nodeName)])];
  const awaited = movement.awaited.filter((name) => !ready.includes(name));
  return { ...ring, movement: { ...movement, ready, awaited } };
}
