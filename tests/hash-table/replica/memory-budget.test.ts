import { recordBytes } from '../../../src/hash-table/data/record-size';
import { ReplyCache } from '../../../src/hash-table/replica/reply-cache';
import { FullNodes } from '../../node/support/full-nodes';
import { recordOf } from '../support/store-world';
import { RetryMemory } from '../../../src/hash-table/replica/retry-memory';
import { ExpiringTable } from '../../../src/hash-table/replica/expiring-table';

const VALUE = 'v'.repeat(10_000);
const RECORD = recordBytes('k10', { value: VALUE });
const OOM = { outcome: 'fail', reason: 'out of memory' };

/** One node per limit; limits are in records. */
function limitedTo(...records: number[]): FullNodes {
  return new FullNodes(records.length, (node) => ({
    maxMemoryBytes: records[node - 1]! * RECORD,
    hints: { windowTicks: 10_000, countTowardW: false },
  }));
}

function fill(world: FullNodes, count: number): FullNodes {
  for (let i = 0; i < count; i++) expect(world.put(1, `k${10 + i}`, VALUE).outcome).toBe('ok');
  return world;
}

test('a full node rejects writes, and serves reads and deletes after a restart', () => {
  const world = fill(limitedTo(5), 5).crash(1).start(1).run(5);
  expect([world.put(1, 'a', VALUE), world.put(1, 'b', VALUE)]).toMatchObject([OOM, OOM]);
  expect(world.host(1).recorded('memoryFull')).toHaveLength(1);
  expect(world.get(1, 'k10')).toBe(VALUE);
  for (const key of ['k10', 'k11']) expect(world.delete(1, key).outcome).toBe('ok');
  expect(world.put(1, 'a', VALUE).outcome).toBe('ok');
});

test('a node above its limit still loads, reads and deletes', () => {
  let maxMemoryBytes = 5 * RECORD;
  const world = fill(new FullNodes(1, () => ({ maxMemoryBytes })), 5);
  maxMemoryBytes = RECORD;
  expect(world.crash(1).start(1).run(5).get(1, 'k14')).toBe(VALUE);
  expect(world.delete(1, 'k14').outcome).toBe('ok');
});

test('overwrites, expiry, failed writes and purges release all their memory', () => {
  const world = fill(limitedTo(5), 2);
  world.put(1, 'k10', 'short', { ttl: 5 });
  world.delete(1, 'k11');
  world.host(1).full = true;
  expect(world.put(1, 'new', VALUE).reason).toBe('full');
  expect(world.run(1100).store(1).memory.usedBytes).toBe(0);
});

test('pending disk writes count toward the limit', () => {
  const world = limitedTo(1);
  world.diskWorks = false;
  world.put(1, 'a', VALUE);
  expect(world.put(1, 'b', VALUE)).toMatchObject(OOM);
});

test('a replica with free memory does not accumulate writes that a quorum rejects', () => {
  const world = fill(limitedTo(100, 10, 10), 10);
  expect(world.put(1, 'a', VALUE).outcome).toBe('unknown');
  expect(world.get(2, 'a')).toBe(VALUE);
  expect(world.put(1, 'b', VALUE)).toMatchObject(OOM);
  expect(world.store(1).keys).toBe(11);
  for (const key of ['k10', 'k11', 'k12']) world.delete(1, key);
  const since = world.history.length;
  expect(world.put(1, 'b', VALUE).outcome).toBe('ok');
  expect(world.sentOf('replicaRequest', since)).toHaveLength(3);
});

test('repair stops at the limit and resumes when memory is freed', () => {
  const world = fill(limitedTo(100, 100, 10), 14).run(100);
  const since = world.history.length;
  expect(world.run(100).sentOf('copy', since)).toHaveLength(0);
  expect(world.store(3).keys).toBe(11);
  expect(world.get(3, 'k23')).toBe(VALUE);
  for (let i = 10; i < 15; i++) world.delete(1, `k${i}`);
  expect(world.run(100).store(3).keys).toBe(9);
});

test('a large copy that was rejected does not stop repair once its key has been stored', () => {
  const world = fill(limitedTo(100, 100, 4), 5).run(100);
  expect(world.store(3).keys).toBe(4);
  world.put(1, 'k13', 'short');
  world.run(100).put(1, 'a', 'short');
  expect(world.run(100).store(3).keys).toBe(6);
});

test.each([
  ['shrunk', (world: FullNodes) => world.put(1, 'k14', 'short'), 6],
  ['been purged', (world: FullNodes) => world.delete(1, 'k14'), 5],
])('a large copy that was rejected does not stop repair once it has %s', (_, change, keys) => {
  const world = fill(limitedTo(100, 100, 4), 5).run(100);
  change(world);
  world.run(1500).put(1, 'a', 'short');
  expect(world.run(100).store(3).keys).toBe(keys);
});

test('a full node rarely requests a record that does not fit', () => {
  const world = fill(limitedTo(100, 100, 4), 5).run(100);
  const since = world.history.length;
  expect(world.run(1100).sentOf('copy', since)).toHaveLength(2);
});

test('a rebuild that does not fit stays unfinished', () => {
  const world = fill(limitedTo(100, 100, 10), 14).crash(3);
  world.host(3).wipe();
  expect(world.start(3).run(200).store(3)).toMatchObject({ keys: 11, isRebuilding: true });
});

test('hints have their own allowance, which delivery releases', () => {
  const world = fill(limitedTo(20, 20, 20).crash(3), 5);
  expect(world.store(1).droppedHints).toBe(3);
  expect(world.start(3).run(100).store(3).keys).toBe(5);
  expect(fill(world.crash(3), 2).store(1).droppedHints).toBe(3);
});

test('finished operations do not wait for a dead replica beyond their allowance', () => {
  const options = {
    maxMemoryBytes: 30 * RECORD,
    operationTimeoutTicks: 1000,
    hints: { windowTicks: 1000, countTowardW: false },
  };
  const world = fill(new FullNodes(3, () => options).crash(3), 10);
  for (let i = 0; i < 10; i++) world.get(2, 'k10');
  expect([world.store(1).operations, world.store(2).operations]).toEqual([2, 1]);
});

test('the tables that detect retries share 15% of the memory limit', () => {
  const memory = new RetryMemory({ maxMemoryBytes: 100_000_000 });
  const replies = new ReplyCache(() => 1_000_000, memory);
  const ids = new ExpiringTable<true>({ monotonicNow: () => 0 }, memory, 1);
  for (let request = 1; request <= 40; request++) {
    replies.add({ client: 1, request });
    ids.set(String(request), true, 1_000_000);
    expect(replies.bytes + ids.bytes).toBeLessThanOrEqual(15_000_000);
  }
  expect([replies.get({ client: 1, request: 40 })?.request, ids.get('40')]).toEqual([40, true]);
  expect(replies.bytes + ids.bytes).toBeGreaterThan(7_500_000);
});

test('hints and requested copies are sent in bounded bursts', () => {
  const world = limitedTo(1e6, 1e6, 1e6).crash(1);
  const record = { ...recordOf(world.host(2).wallNow()), value: 'v'.repeat(1024 * 1024) };
  const keys = Array.from({ length: 60 }, (_, i) => `k${i}`);
  for (const key of keys) world.host(1).stored.set(key, record).set(`\0hint 2 ${key}`, record);
  world.fate = ({ message }) => Number(message.kind !== 'copy' && message.kind !== 'want');
  world.start(1);
  for (let tick = 0; tick < 50 && world.sentOf('copy').length === 0; tick++) world.step();
  // One such value fills the window of a peer that has acknowledged nothing yet.
  expect(world.sentOf('copy')).toHaveLength(1);
  const want = { kind: 'want', keys };
  world.reactor(1).onMessage(3, want);
  expect(
    world
      .host(1)
      .take()
      .filter(({ message }) => message.kind === 'copy'),
  ).toHaveLength(1);
});
