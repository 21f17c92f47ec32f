import { WritesKeepHolders } from '../../../../src/analysis/checks/store/writes-keep-holders';
import type { Look } from '../../../../src/host/base/look';
import { scenarioOf } from '../../../support/yaml-files';

const SCENARIO = scenarioOf('duration: 1min\ncluster: { nodes: 5, replication: { n: 3, w: 2 } }');
const TOMBSTONE = undefined;
type Content = string | undefined;

/** The history of the key "k", whose replicas are n1 to n3. Each step takes 10 ms. */
class Story {
  private readonly check = new WritesKeepHolders(SCENARIO);
  private id = 0;
  private time = 0;
  private requests = 0;
  private latest = { client: 1, request: 0, key: 'k', operation: 'put', value: '' };

  begins(value: Content, options = {}, request = ++this.requests): this {
    const operation = value === TOMBSTONE ? 'delete' : 'put';
    this.latest = { client: 1, request, key: 'k', operation, value: value ?? '' };
    return this.emit('invoked', 1, { ...this.latest, options });
  }

  ends(outcome: string): this {
    return this.emit('completed', 1, { ...this.latest, outcome });
  }

  acknowledges(replicas = [1, 2, 3], fewestReplicas = replicas.length): this {
    const acknowledged = [{ event: this.ends('ok').id, replicas, fewestReplicas }];
    return this.atOnce().look({ acknowledged });
  }

  writes(value: Content, nodes: number[], options = {}): this {
    return this.begins(value, options).stores(value, nodes).acknowledges();
  }

  stores(value: Content, nodes: number[], isStored = true): this {
    return this.look({ changes: nodes.map((node) => ({ node, key: 'k', isStored, value })) });
  }

  drops(...nodes: number[]): this {
    return this.stores(undefined, nodes, false);
  }

  look(facts: Partial<Look>): this {
    return this.emit('looked', 0, { changes: [], placements: [], isCurrent: true, ...facts });
  }

  stepsClock(stepTicks: number): this {
    return this.emit('changed', 4, { fault: 'clock', stepTicks });
  }

  waits(ticks: number): this {
    this.time += ticks;
    return this;
  }

  atOnce(): this {
    return this.waits(-10);
  }

  emit(kind: string, node: number, data?: object): this {
    const id = kind === 'looked' ? this.id : ++this.id;
    this.check.on({ kind, id, node, time: (this.time += 10), data } as never);
    return this;
  }

  /** The reason of a failure, or else the verdict. */
  get result(): string {
    const { verdict, reason } = this.check.verdict(undefined as never, this.time + 1);
    return verdict === 'fail' ? reason : verdict;
  }
}

const story = () => new Story();
const written = (options = {}) => story().writes('a', [1, 2], options);
const deleted = (nodes: number[]) => story().writes('a', [1, 2, 3]).writes(TOMBSTONE, nodes);

test.each<[string, () => Story, string]>([
  [
    'too few nodes store a write',
    () => story().writes('a', [2]),
    'n1 acknowledged the put of "k" at 30 ms, but only n2 held it, and its quorum is 2',
  ],
  [
    'a holder drops it',
    () => written().drops(2),
    'n2 dropped the put of "k" at 40 ms, after which only n1 held it, and its quorum is 2',
  ],
  [
    'a holder replaces it with an older write',
    () => written().writes('b', [1, 2]).stores('a', [1]),
    'n1 replaced the put of "k" with the older "a" at 70 ms, after which only n2 held it',
  ],
  [
    'one node stores it in two boots',
    () => story().begins('a').stores('a', [2]).emit('crashed', 2).stores('a', [2]).acknowledges(),
    'only n2 held it',
  ],
  [
    'a node drops a copy that it has recovered',
    () => written().emit('crashed', 2).stores('a', [2]).drops(2),
    'n2 dropped',
  ],
  [
    'a node lost only an older copy',
    () => written().emit('crashed', 2).writes('b', [1]),
    'only n1 held it',
  ],
  ['its own quorum is larger', () => written({ quorum: 3 }), 'its quorum is 3'],
  [
    'a later write has a smaller quorum',
    () => written().writes('b', [1], { quorum: 1 }).drops(2),
    'n2 dropped',
  ],
  ['a delete does nothing', () => deleted([]), 'the delete of "k" at 60 ms, but no node held it'],
  [
    'a key returns after a tombstone was purged that a replica never had',
    () => deleted([1, 2]).drops(1, 2).stores('a', [1]),
    'n1 replaced the delete of "k" with the older "a"',
  ],
  ['a value is dropped before it expires', () => written({ ttlTicks: 31 }).drops(2), 'n2 dropped'],
  [
    'only an older value has expired',
    () => written({ ttlTicks: 10 }).writes('b', [1, 2]).drops(2),
    'n2 dropped',
  ],
  [
    'an older write wins beyond the clock skew',
    () => written().stepsClock(-19).writes('b', []),
    'no node held it',
  ],
  [
    'a sample shows too few holders',
    () => written().look({ isCurrent: false }).drops(2).look({ isCurrent: false }),
    'n2 dropped',
  ],
])('fails if %s', (_, tell, reason) => {
  expect(tell().result).toContain(reason);
});

test.each<[string, () => Story]>([
  ['a quorum stores a write', written],
  [
    'a node responds before it stores, in one tick',
    () => story().writes('a', [2]).atOnce().stores('a', [1]),
  ],
  ['a holder hands it off', () => written().stores('a', [4]).drops(1)],
  ['faults destroy all copies', () => written().emit('crashed', 1).emit('stopped', 2).drops(3)],
  [
    'a holder drops it after another has crashed',
    () => written().stores('a', [3]).emit('crashed', 1).drops(2),
  ],
  ['a node clears its table as it leaves', () => written().drops(2).atOnce().emit('stopped', 2)],
  [
    'a power failure brings back an older copy',
    () =>
      written().writes('b', [1, 2]).emit('crashed', 2).stores('a', [2]).stores('b', [3]).drops(1),
  ],
  [
    'a node recovers an older tombstone, which looks the same',
    () =>
      deleted([1, 2])
        .writes('b', [1, 2, 3])
        .writes(TOMBSTONE, [1, 2])
        .emit('crashed', 2)
        .stores(TOMBSTONE, [2])
        .stores('b', [2]),
  ],
  [
    'the coordinator knew fewer replicas for a while',
    () => story().begins('a').stores('a', [1]).acknowledges([1, 2, 3], 1),
  ],
  ['a later write replaces it', () => written().begins('b').stores('b', [1])],
  [
    'a write with an unknown outcome replaces it',
    () => story().begins('b').ends('unknown').writes('a', [1, 2]).stores('b', [1]),
  ],
  [
    'a retry keeps the version of its first attempt',
    () => story().begins('a').ends('unknown').writes('b', [1, 2]).begins('a', {}, 1).acknowledges(),
  ],
  ['an older write wins within the clock skew', () => written().stepsClock(-20).writes('b', [])],
  [
    'an older write wins after the skew has ended',
    () => story().stepsClock(50).stepsClock(-50).waits(500).writes('a', [1, 2]).writes('b', []),
  ],
  [
    'the replicas apply a delete by dropping the key',
    () => written().begins(TOMBSTONE).drops(1, 2).acknowledges(),
  ],
  ['nodes that are no replicas purge their tombstones', () => deleted([4, 5]).drops(4, 5)],
  [
    'a key returns after all replicas have had its tombstone',
    () => deleted([1, 2, 3]).drops(1, 2, 3).stores('a', [1, 2, 3]),
  ],
  ['a value expires', () => written({ ttlTicks: 30 }).drops(1, 2)],
  ['a fast clock makes it expire early', () => written({ ttlTicks: 90 }).stepsClock(50).drops(1)],
  [
    'a later value expires before it is acknowledged',
    () => written().begins('b', { ttlTicks: 20 }).stores('b', [1]).drops(1),
  ],
  [
    'the records are unknown',
    () =>
      story()
        .begins('a')
        .look({ isCurrent: false })
        .ends('ok')
        .look({ isCurrent: false, acknowledged: [{ event: 2, replicas: [1], fewestReplicas: 2 }] })
        .stores('a', [1, 2]),
  ],
  [
    'a purge may have gone unseen',
    () => deleted([1, 2]).look({ isCurrent: false }).stores('a', [1, 2]),
  ],
])('passes if %s', (_, tell) => {
  expect(tell().result).toBe('pass');
});

test('is undecided without an acknowledged write', () => {
  expect(story().begins('a').ends('unknown').begins('b').ends('fail').result).toBe('unknown');
});
