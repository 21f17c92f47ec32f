/** Tombstone GC: all replicas purge a tombstone, but only after each has acknowledged it. */

import * as fc from 'fast-check';
import type { StoreOptions } from '../../../src/hash-table/store/store-options';
import type { TombstoneMessage } from '../../../src/hash-table/messages/store-messages';
import { RandomRoot } from '../../../src/simulation/random';
import { recordOf, Stores } from '../support/store-world';
import { scaledTrials } from '../../support/trials';

const GRACE = 20;
const RETRY = 5;
const KEY = 'key 1';

function stores(options: Partial<StoreOptions> = {}, seed?: string): Stores {
  return new Stores(seed, {
    graceTicks: GRACE,
    offerRetryTicks: RETRY,
    operationTimeoutTicks: RETRY,
    ...options,
  });
}

function holdersOf(world: Stores, key = KEY): (readonly [number, boolean])[] {
  return [...world.holders(key)].map(([node, { deleted }]) => [node, deleted]);
}

test('a tombstone that all replicas have is purged everywhere soon after its grace period', () => {
  const world = stores().start(1, 3, 5).notifyRing().fill([KEY], recordOf(1, true)).reload();
  world.run(GRACE - 5);
  expect(holdersOf(world)).toHaveLength(3);
  world.run(4 * RETRY);
  expect(holdersOf(world)).toEqual([]);
  const before = world.sentSoFar;
  expect(world.run(100).sentSoFar).toBe(before);
});

test('each of many tombstones is sent once per pass and purged once', () => {
  const keys = Array.from({ length: 300 }, (_, i) => `key ${i}`);
  const world = stores().start(1, 3, 5).notifyRing().fill(keys, recordOf(1, true)).reload();
  world.run(GRACE + 4 * RETRY);
  expect(keys.filter((key) => world.holders(key).size > 0)).toEqual([]);
  const entriesOf = (kind: string) => {
    const sent = world.world.sentOf(kind).map(({ message }) => message as TombstoneMessage);
    return sent.reduce((sum, { entries }) => sum + entries.length, 0);
  };
  // Both passes go to all three replicas, and `forget` to the other two.
  expect([entriesOf('tombstones'), entriesOf('forget')]).toEqual([1800, 600]);
});

test('a tombstone is kept until a replica that missed it returns', () => {
  const world = stores().start(1, 3, 5).notifyRing().fill([KEY], recordOf(1)).reload();
  world.crash(5);
  for (const node of [1, 3]) world.give(node, KEY, recordOf(2, true));
  world.run(20 * GRACE);
  expect(holdersOf(world)).toEqual([
    [1, true],
    [3, true],
  ]);
  world.start(5);
  expect(holdersOf(world)).toContainEqual([5, false]);
  world.notifyRing().run(RETRY);
  expect(holdersOf(world)).not.toContainEqual([5, false]);
  world.run(4 * RETRY);
  expect(holdersOf(world)).toEqual([]);
});

test('purging unacknowledged tombstones resurrects the deleted value (S08)', () => {
  const world = stores({ forgetUnheard: true }).start(1, 3, 5).notifyRing();
  world.fill([KEY], recordOf(1)).reload().crash(5);
  for (const node of [1, 3]) world.give(node, KEY, recordOf(2, true));
  world
    .run(2 * GRACE)
    .start(5)
    .notifyRing()
    .run(RETRY);
  expect(holdersOf(world)).toContainEqual([1, false]);
});

test('a replica that never had the key also receives the tombstone', () => {
  // Disable rebalancing, so that only GC can deliver the tombstone.
  const world = stores({ rebalance: false }).start(1, 3, 5).notifyRing();
  const [first, second, third] = world.ring.preferenceList(KEY, 3).map(({ address }) => address);
  world
    .crash(third!)
    .give(first!, KEY, recordOf(1, true))
    .run(3 * GRACE);
  expect(holdersOf(world)).toContainEqual([second, true]);
});

test('a new primary takes over GC', () => {
  const world = stores().start(1, 3, 5, 7).notifyRing().fill([KEY], recordOf(1, true)).reload();
  const [first] = world.ring.preferenceList(KEY, 1);
  world.crash(first!.address).run(5 * GRACE);
  expect(holdersOf(world)).toHaveLength(2);
  world
    .remove(first!.address)
    .notifyRing()
    .run(8 * RETRY);
  expect(holdersOf(world)).toEqual([]);
});

test('a write during GC is kept', () => {
  const world = stores().start(1, 3, 5).notifyRing().fill([KEY], recordOf(1, true)).reload();
  world.run(GRACE);
  for (const node of [1, 3, 5]) world.give(node, KEY, recordOf(9));
  world.run(10 * GRACE);
  expect(holdersOf(world).map(([, deleted]) => deleted)).toEqual([false, false, false]);
});

test('despite loss and restarts, no deleted value returns and every tombstone is eventually purged', async () => {
  const trouble = fc.record({
    seed: fc.nat(1_000_000).map(String),
    lossPercent: fc.constantFrom(0, 20, 50),
    /** The nodes that go down, and for how many ticks. */
    away: fc.array(fc.tuple(fc.constantFrom(1, 3, 5), fc.integer({ min: 1, max: 100 })), {
      maxLength: 4,
    }),
    /** The nodes that received the delete. */
    heard: fc.subarray([1, 3, 5], { minLength: 2 }),
  });
  const property = fc.property(trouble, ({ seed, lossPercent, away, heard }) => {
    const world = stores({ antiEntropy: { kind: 'merkle', everyTicks: 7 } }, seed);
    world.start(1, 3, 5).notifyRing().fill([KEY], recordOf(1)).reload();
    for (const node of heard) world.give(node, KEY, recordOf(2, true));
    const draw = new RandomRoot(seed).stream('loss');
    world.world.fate = () => (draw.below(100) < lossPercent ? 0 : 1);
    for (const [node, ticks] of away) {
      world.crash(node).run(ticks).start(node).notifyRing();
      world.run(3);
    }
    world.world.fate = () => 1;
    world.run(30 * RETRY);
    expect(holdersOf(world)).toEqual([]);
  });
  await fc.assert(property, { seed: 1, numRuns: scaledTrials(200) });
});

test.each([[[1]], [[1, 2]]])('a large purge on nodes %j runs in paced batches', (nodes) => {
  const keys = Array.from({ length: 5000 }, (_, i) => `key ${i}`);
  const world = stores({ offerRetryTicks: 2000 })
    .start(...nodes)
    .notifyRing()
    .fill(keys, recordOf(1, true))
    .reload();
  const { stored } = world.world.host(1);
  let largestBatch = 0;
  for (let tick = 0; tick < 5000 && stored.size > 0; tick++) {
    const before = stored.size;
    world.run(1);
    largestBatch = Math.max(largestBatch, before - stored.size);
  }
  expect([stored.size, largestBatch]).toEqual([0, 1000]);
});
