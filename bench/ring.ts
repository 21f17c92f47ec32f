/** Measures preference list lookups and the cost of adding a ring owner. */

import { ringOf } from '../src/node/ring/placement/initial-ring';
import { createTokenSpace } from '../src/node/ring/placement/token-space';
import { changedRanges } from '../src/node/ring/placement/token-ring';

/** One result line of the benchmark. */
export interface RingLine {
  readonly what: string;
  readonly figure: string;
  readonly reference: string;
  readonly ratio: string;
  readonly goal: string;
}

const NODES = 1_000;
const TOKENS = 150;
const LISTS = 1_000_000;
/** Enough keys to exceed the CPU caches, as in a real store of this size. */
const KEYS = 1 << 16;

export function* ringLines(): Generator<RingLine> {
  const space = createTokenSpace({ hash: 'murmur3', tokens: TOKENS, ties: 'address' });
  const nodes = Array.from({ length: NODES }, (_, i) => i + 1);
  const ring = ringOf(space, nodes);
  const keys = Array.from({ length: KEYS }, (_, i) => `user:${i}`);
  const hashing = best(LISTS, (i) => space.positionOf(keys[i & (KEYS - 1)]!));
  const listing = best(LISTS, (i) => ring.preferenceList(keys[i & (KEYS - 1)]!, 3).length);
  const of = `${NODES} nodes x ${TOKENS} tokens`;
  yield {
    what: `preference list of 3, ${of}`,
    figure: `${listing.toFixed(0)} ns`,
    reference: `key hashing alone: ${hashing.toFixed(0)} ns`,
    ratio: '',
    goal: '300 ns',
  };
  const joined = [{ address: NODES + 1, incarnation: 0 }];
  // Add a different owner each time, because recent changes are cached.
  const another = (i: number) => ({ joined: [{ address: NODES + 1 + i, incarnation: 0 }] });
  const merging = best(20, (i) => ring.withChanges(another(i)).tokenCount) / 1e6;
  const building = best(5, () => ringOf(space, nodes).tokenCount) / 1e6;
  const after = ring.withChanges({ joined });
  const arcs = best(200, () => changedRanges(ring, after, 3).length) / 1e6;
  yield {
    what: `adding one owner, ${of}`,
    figure: `${merging.toFixed(2)} ms`,
    reference: `rebuilding the ring: ${building.toFixed(1)} ms; finding the changed token ranges: ${arcs.toFixed(2)} ms`,
    ratio: (merging / building).toFixed(2),
    goal: 'none',
  };
}

/** Returns the nanoseconds per call in the fastest of five rounds. */
function best(count: number, one: (i: number) => number): number {
  let least = Infinity;
  let sum = 0;
  for (let round = 0; round < 5; round++) {
    const startedAt = performance.now();
    for (let i = 0; i < count; i++) sum += one(i);
    least = Math.min(least, ((performance.now() - startedAt) * 1e6) / count);
  }
  if (Number.isNaN(sum)) throw new Error('nothing was measured');
  return least;
}
