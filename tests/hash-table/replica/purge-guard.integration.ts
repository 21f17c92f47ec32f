import { putCommand } from '../../../src/hash-table/requests/command';
import { withTimestamp } from '../../../src/hash-table/requests/eventual/planned-writes';
import { Store } from '../../../src/hash-table/store/store';
import { readSettings } from '../../../src/server/config/settings';
import { ProductionCluster } from '../../support/production-cluster';

const ALL = { nodes: [1, 2, 3] };
const HOUR = 3_600_000;
const NO_KEY = 'no such key';

afterEach(() => jest.restoreAllMocks());

const start = (options = {}) =>
  new ProductionCluster({ nodes: 3, replication: { tombstoneGrace: '90s' }, ...options }).wait(3);
const step = (sim: ProductionCluster, stepTicks: number) =>
  sim.inject({ clock: ALL, stepTicks }).wait(7);
const statusOf = (sim: ProductionCluster, node = 1) => sim.active(node)!.status().store!;
const storeOf = (sim: ProductionCluster, node: number) => sim.active(node)!.store.store;

/** Returns a cluster that has purged `k` while its clocks were ahead, and the deleted record. */
function purgedEarly(sim = start()) {
  sim.request(1, 'put', 'k', 'old');
  const record = storeOf(sim.wait(0.1), 1).replica.get('k')!;
  sim.request(1, 'delete', 'k');
  step(step(sim, HOUR), -HOUR);
  expect(statusOf(sim).tombstones).toBe(0);
  return { sim, record };
}

function deliver(
  sim: ProductionCluster,
  copy: Parameters<ReturnType<typeof storeOf>['onCopy']>[1],
) {
  sim.await((done) => {
    storeOf(sim, 1).onCopy(2, copy);
    done(undefined);
  });
  return storeOf(sim.wait(1), 1).replica.get(copy.key);
}

test.each([
  ['{}', 90_000],
  ['{ maxClockOffset: 1min }', 270_000],
  ['{ tombstoneGrace: 10s }', 10_000],
  ['{ atomic: false }', 4 * HOUR],
  ['{ clock: vector }', 4 * HOUR],
  ['{ clockGuard: false }', 4 * HOUR],
])('with the replication settings %s, the grace period is %d ms', (replication, ticks) => {
  const config = Buffer.from(`cluster: { replication: ${replication} }`);
  expect(readSettings('config.yaml', config).store!.graceTicks).toBe(ticks);
});

test.each(['log', 'lsm'])(
  '%s storage frees a deleted key after an explicit grace period',
  (kind) => {
    const sim = start({ storage: { kind } });
    sim.request(1, 'put', 'k', 'v');
    sim.request(1, 'delete', 'k');
    const tombstoneBytes = kind === 'log' ? 603 : 0;
    expect(statusOf(sim.wait(85))).toMatchObject({ tombstones: 1, tombstoneBytes });
    const empty = { tombstones: 0, tombstoneBytes: 0, memory: { usedBytes: 0 } };
    expect(statusOf(sim.wait(10))).toMatchObject(empty);
  },
);

test('a tombstone outlasts a partition of any length', () => {
  const sim = start();
  sim.request(1, 'put', 'k', 'old');
  sim.wait(0.1).inject({ partition: [{ nodes: [1, 2] }, { nodes: [3] }], for: 120_000 });
  sim.request(1, 'delete', 'k');
  expect(statusOf(sim.wait(110)).tombstones).toBe(1);
  expect(statusOf(sim.wait(50))).toMatchObject({ keys: 0, tombstones: 0 });
  expect(sim.request(3, 'read', 'k')).toBe(NO_KEY);
});

test('a backup from before a purge is discarded', () => {
  const sim = start();
  sim.request(1, 'put', 'k', 'old');
  sim.backUp(3).request(1, 'delete', 'k');
  expect(statusOf(step(sim, HOUR)).tombstones).toBe(0);
  sim.inject({ restore: { nodes: [3] } }).wait(30);
  expect(ALL.nodes.map((node) => statusOf(sim, node).keys)).toEqual([0, 0, 0]);
});

test('a write that was delayed across a purge is rejected, although the clocks call it recent', () => {
  const messages = ['replicaRequest'];
  const to = { nodes: [3] };
  const { sim } = purgedEarly(start().inject({ link: { hold: true }, to, messages, for: 16_000 }));
  expect(statusOf(sim.wait(3), 3).keys).toBe(0);
});

test('a restarted replica ignores an old hint', () => {
  const { sim, record } = purgedEarly();
  sim.inject({ crash: { nodes: [1] }, restartAfter: 10 }).wait(4);
  expect(deliver(sim, { kind: 'copy', key: 'k', record })).toBeUndefined();
});

test.each([
  ['during', 3, true],
  ['after', 20, false],
])('a replica ignores an old hint %s its rebuild', (_, seconds, isRebuilding) => {
  const { sim, record } = purgedEarly();
  sim.inject({ crash: { nodes: [1] }, wipe: true, restartAfter: 10 }).wait(seconds);
  expect(statusOf(sim)).toMatchObject({ isRebuilding });
  expect(deliver(sim, { kind: 'copy', key: 'k', record })).toBeUndefined();
});

test('a requested copy is stored only while the replica remembers all purges since its request', () => {
  const { sim, record } = purgedEarly();
  const { purged } = storeOf(sim, 1).replica;
  const copy = { kind: 'copy', key: 'k', record, generation: purged.generation } as const;
  expect(deliver(sim, { ...copy, key: 'missed' })).toEqual(record);
  for (let i = 0; purged.get('k') !== undefined; i++) purged.add(`other ${i}`, record.version);
  expect(deliver(sim, copy)).toBeUndefined();
});

test('a rebuild copies values below the purge mark', () => {
  const sim = start();
  sim.request(1, 'put', 'k', 'kept');
  step(sim, HOUR)
    .inject({ crash: { nodes: [3] }, wipe: true, restartAfter: 10 })
    .wait(20);
  expect(statusOf(sim, 3)).toMatchObject({ keys: 1, isRebuilding: false });
});

test.each([
  [HOUR, true],
  [5 * HOUR, false],
])('after the clocks go back by %d ms, new keys can be written', (ticks, isAboveMark) => {
  const sim = step(start(), ticks);
  sim.request(1, 'put', 'k', 'old');
  sim.request(1, 'delete', 'k');
  step(step(sim, HOUR / 10), -ticks - HOUR / 10);
  expect(sim.request(1, 'put', 'new', 'v')).toBe('v');
  expect(sim.request(2, 'read', 'new')).toBe('v');
  expect(storeOf(sim, 1).replica.get('new')!.version.timestamp > ticks).toBe(isAboveMark);
});

test('a tombstone stays for four hours until atomic operations are enabled', () => {
  const isAtomic = jest.spyOn(Store.prototype, 'isAtomic', 'get').mockReturnValue(false);
  const sim = start();
  const remove = (key: string) => [sim.request(1, 'put', key, 'v'), sim.request(1, 'delete', key)];
  remove('first');
  step(sim, 3 * HOUR);
  remove('second');
  expect(statusOf(sim.wait(0.1)).tombstones).toBe(2);
  expect(statusOf(step(sim, 2 * HOUR)).tombstones).toBe(1);
  isAtomic.mockRestore();
  expect(statusOf(sim.wait(3)).tombstones).toBe(0);
});

test('an old external timestamp updates a key that exists, but does not restore a purged one', () => {
  const sim = start();
  for (const key of ['kept', 'k']) sim.request(1, 'put', key, 'first');
  const timestamp = sim.wait(1).application.now;
  sim.wait(1).request(1, 'delete', 'k');
  step(sim, HOUR);
  const write = (key: string) =>
    sim.execute(1, withTimestamp(putCommand(key, 'old'), { timestamp }));
  expect(statusOf(sim).tombstones).toBe(0);
  expect(write('kept').outcome).toBe('ok');
  expect(write('k')).toMatchObject({ outcome: 'fail', reason: 'stale' });
  expect(['kept', 'k'].map((key) => sim.request(2, 'read', key))).toEqual(['old', NO_KEY]);
});

test('no replica purges until all have stored their purge marks', () => {
  const sim = start();
  sim.request(1, 'put', 'k', 'old');
  sim.request(1, 'delete', 'k');
  step(sim.wait(1).inject({ disk: { nodes: [3] }, full: true }), HOUR);
  expect(sim.eventsOf('purged')).toEqual([]);
  expect(
    sim
      .inject({ disk: { nodes: [3] }, full: false })
      .wait(7)
      .eventsOf('purged'),
  ).toHaveLength(3);
});

test('a replica that has lost its disk allows no purge until it has regained its vote', () => {
  const sim = start();
  sim.request(1, 'put', 'k', 'old');
  sim.request(1, 'delete', 'k');
  sim.inject(
    { link: { cut: true }, messages: ['ringPrepare'], for: 110_000 },
    { crash: { nodes: [3] }, wipe: true, restartAfter: 10 },
  );
  expect(statusOf(sim.wait(105), 3)).toMatchObject({ isRebuilding: false, tombstones: 1 });
  expect(sim.wait(60).eventsOf('purged')).toHaveLength(3);
});

test('a joining node takes a value only from its current stream', () => {
  const sim = start({ nodes: 4, later: ['n4'], faults: [{ at: '59min', addOwner: 'n4' }] })
    .inject({ start: { nodes: [4] } })
    .wait(3);
  sim.request(1, 'put', 'k', 'old');
  const record = storeOf(sim.wait(0.1), 1).replica.get('k')!;
  const joiner = storeOf(sim, 4);
  const { generation } = joiner.replica.purged;
  sim
    .inject({ link: { cut: true }, messages: ['streamKeys'], for: 3_000 }, { addOwner: 4 })
    .wait(1);
  sim.await((done) => {
    joiner.repairs.onOffer(1, [{ key: 'k', version: record.version }]);
    joiner.onCopy(1, { kind: 'copy', key: 'k', record, generation });
    done(undefined);
  });
  expect(statusOf(sim.wait(1), 4).keys).toBe(0);
  expect(statusOf(sim.wait(5), 4).keys).toBe(1);
});

test.each([
  ['both passes', 3, { epoch: 1, passes: [0, 1], age: 0 }],
  ['the first pass twice', 0, { epoch: 1, passes: [0, 0], age: 0 }],
  ['another epoch', 0, { epoch: 0, passes: [0, 1], age: 0 }],
  ['an older tombstone', 0, { epoch: 1, passes: [0, 1], age: 1 }],
])('after acknowledgments of %s, %d replicas purge', (_, purges, { epoch, passes, age }) => {
  const sim = start().inject({
    link: { cut: true },
    from: { nodes: [3] },
    messages: ['tombstonesHeld'],
  });
  sim.request(1, 'put', 'k', 'old');
  sim.request(1, 'delete', 'k');
  const primary = storeOf(step(sim, HOUR), 2);
  const { version } = primary.replica.get('k')!;
  const entries = [{ key: 'k', version: { ...version, timestamp: version.timestamp - age } }];
  for (const pass of passes) {
    sim.await((done) => {
      primary.repairs.tombstones.onHeld(3, entries, { epoch, pass });
      done(undefined);
    });
    sim.wait(5);
  }
  expect(sim.eventsOf('purged')).toHaveLength(purges);
});

describe('a put that timed out after one replica had stored it', () => {
  test.each([
    ['can take effect minutes later, even after a delete that found no key', ['delete'], 'late'],
    ['never overwrites a later put', ['put'], 'new'],
    ['is canceled by a put and a delete, even across the purge', ['put', 'delete'], NO_KEY],
  ] as const)('%s', (_, operations, expected) => {
    // n2 coordinates the key, and its clock is nearly as fast as the guard allows.
    const sim = start()
      .inject({ clock: { nodes: [2] }, stepTicks: 9_000 })
      .wait(3);
    sim.inject({ partition: [{ nodes: [2] }, { nodes: [1, 3] }], for: 150_000 });
    expect(sim.execute(2, putCommand('k', 'late')).outcome).toBe('unknown');
    sim.wait(30);
    for (const operation of operations)
      sim.request(1, operation, 'k', operation === 'put' ? 'new' : '');
    expect(sim.wait(170).request(1, 'read', 'k')).toBe(expected);
    expect(statusOf(sim).tombstones).toBe(0);
  });
});

test('a replica stores a recent hint, although it did not request it', () => {
  const sim = start();
  sim.request(1, 'put', 'k', 'new');
  const record = storeOf(sim.wait(0.1), 1).replica.get('k')!;
  expect(deliver(sim, { kind: 'copy', key: 'missed', record })).toEqual(record);
});

test('a hint for a purged key is dropped, whether or not a replica holds it', () => {
  const sim = start({ nodes: 4 });
  const all = { nodes: [1, 2, 3, 4] };
  const home = storeOf(sim, 1).guard.replicasOf('k')[0]!;
  sim.request(1, 'put', 'k', 'old');
  const record = storeOf(sim.wait(0.1), home).replica.get('k')!;
  sim.request(1, 'delete', 'k');
  for (const stepTicks of [HOUR, -HOUR]) sim.inject({ clock: all, stepTicks }).wait(7);
  const holders = all.nodes
    .filter((node) => node !== home)
    .map((node) => storeOf(sim, node).repairs.hints!);
  for (const hints of holders) hints.onMissed(home, 'k', record);
  expect(holders.map(({ isEmpty }) => isEmpty)).toEqual([false, false, false]);
  expect(storeOf(sim.wait(9), home).replica.get('k')).toBeUndefined();
  expect(holders.map(({ isEmpty }) => isEmpty)).toEqual([true, true, true]);
});

test('an abandoned promise below a purge mark in the future is closed', () => {
  const { sim, record } = purgedEarly();
  const { promises } = storeOf(sim, 1);
  sim.await((done) => {
    promises!.add('other', record.version, done);
  });
  expect(promises!.size).toBe(1);
  sim.wait(7);
  expect(promises!.size).toBe(0);
});
