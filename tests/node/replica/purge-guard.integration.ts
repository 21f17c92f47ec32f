import { PeerTable } from '../../../src/node/cluster/peer-table';
import { putCommand } from '../../../src/node/requests/command';
import { withTimestamp } from '../../../src/node/requests/eventual/planned-writes';
import { readSettings } from '../../../src/server/config/settings';
import { ProductionCluster } from '../../support/production-cluster';

const ALL = { nodes: [1, 2, 3] };
const HOUR = 3_600_000;
const NO_KEY = 'no such key';

afterEach(() => jest.restoreAllMocks());

const start = (options = {}) => new ProductionCluster({ nodes: 3, ...options }).wait(3);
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

test.each(['log', 'lsm'])('%s storage frees a deleted key after 90 s by default', (kind) => {
  const sim = start({ storage: { kind } });
  sim.request(1, 'put', 'k', 'v');
  sim.request(1, 'delete', 'k');
  const tombstoneBytes = kind === 'log' ? 603 : 0;
  expect(statusOf(sim.wait(85))).toMatchObject({ tombstones: 1, tombstoneBytes });
  const empty = { tombstones: 0, tombstoneBytes: 0, memory: { usedBytes: 0 } };
  expect(statusOf(sim.wait(10))).toMatchObject(empty);
});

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

test.each([false, true])('a restarted replica ignores an old hint (old release: %s)', (isOld) => {
  const { sim, record } = purgedEarly();
  sim.inject({ crash: { nodes: [1] }, restartAfter: 10 }).wait(4);
  jest.spyOn(PeerTable.prototype, 'lacks').mockReturnValue(isOld);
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

test.each([false, true])(
  'a rebuild copies values below the purge mark (old release: %s)',
  (isOld) => {
    jest.spyOn(PeerTable.prototype, 'lacks').mockReturnValue(isOld);
    const sim = start();
    sim.request(1, 'put', 'k', 'kept');
    step(sim, HOUR)
      .inject({ crash: { nodes: [3] }, wipe: true, restartAfter: 10 })
      .wait(20);
    expect(statusOf(sim, 3)).toMatchObject({ keys: 1, isRebuilding: false });
  },
);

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

test('a tombstone stays for four hours while a replica runs an older release', () => {
  const isOld = jest.spyOn(PeerTable.prototype, 'lacks').mockReturnValue(true);
  const sim = start();
  const remove = (key: string) => [sim.request(1, 'put', key, 'v'), sim.request(1, 'delete', key)];
  remove('first');
  step(sim, 3 * HOUR);
  remove('second');
  expect(statusOf(sim.wait(0.1)).tombstones).toBe(2);
  expect(statusOf(step(sim, 2 * HOUR)).tombstones).toBe(1);
  isOld.mockReturnValue(false);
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
