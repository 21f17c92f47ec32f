/** Compares the ring states that nodes report in `ringChanged` events. */

import type { RingChangedEvent } from '../../../hash-table/ring/consensus/ring-events';

/** The owners and queued changes of a ring state, as a difference from the initial ring. */
export type AdoptedRing = Omit<RingChangedEvent, 'kind' | 'checksum' | 'coordinator' | 'boot'>;

export const INITIAL_RING: AdoptedRing = {
  epoch: 1,
  added: [],
  taken: [],
  places: [],
  moving: [],
  replacing: [],
};

/** Whether two ring states have the same owners, tokens and queued changes, in any epochs. */
export function hasSameContent(a: AdoptedRing, b: AdoptedRing): boolean {
  return contentOf(a) === contentOf(b);
}

function contentOf({ added, taken, places, moving, replacing }: AdoptedRing): string {
  const pairs = [places, replacing].map((list) => list.map(({ node, of }) => [node, of]).sort());
  return JSON.stringify([added, taken, moving, pairs]);
}
