/** How far a change of the ring is: one owner is told who has what it gains, and tells all others. */

import { type Address, nodeName, parseAddress } from '../address';
import { address, counter, listOf } from '../fields';
import { Catalogue } from '../message';
import type { RingStatus } from '../ring/ring-status';

/** Who has all that it gains by the change that is under way in this epoch. */
export interface ProgressMessage {
  readonly kind: 'ringProgress';
  readonly epoch: number;
  readonly ready: readonly Address[];
}

export const progressMessages = Catalogue.of<ProgressMessage>({
  ringProgress: { number: 242, fields: { epoch: counter, ready: listOf(address, 0xffff) } },
});

/** What a node has to tell, where it is that owner. */
export function progressOf({ epoch, movement }: RingStatus): ProgressMessage | undefined {
  if (movement === undefined || movement.ready.length === 0) return undefined;
  return { kind: 'ringProgress', epoch, ready: movement.ready.map((name) => parseAddress(name)!) };
}

/** What a node knows itself, and what it was told last. */
export function withProgress(ring: RingStatus, told: ProgressMessage | undefined): RingStatus {
  const { epoch, movement } = ring;
  if (movement === undefined || told?.epoch !== epoch) return ring;
  const ready = [...new Set([...movement.ready, ...told.ready.map(nodeName)])];
  const awaited = movement.awaited.filter((name) => !ready.includes(name));
  return { ...ring, movement: { ...movement, ready, awaited } };
}
