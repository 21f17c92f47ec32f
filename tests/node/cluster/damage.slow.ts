import { queriesOf } from '../../../src/node/cluster/queries';
import { diagnose } from '../../../src/hash-table/ring/diagnosis';
import { LOG_DEFAULTS } from '../../../src/hash-table/storage/storage-options';
import type { Action } from '../../../src/scenario/model/fault-plan';
import { diagnosisFields } from '../../../src/server/admin/ring-advice';
import { findHealthProblem } from '../../../src/node/cluster/health';
import { ProductionCluster } from '../../support/production-cluster';

const KEYS = ['a', 'b', 'c', 'd', 'e', 'f'];
const SHARDED = { nodes: 2, replication: { n: 1, r: 1, w: 1 } };
const REBUILD_SECONDS = 20;

const damage = (...nodes: number[]): Action[] => [
  { disk: { nodes }, rot: 'log', bytes: [20, 60] },
  { crash: { nodes }, restartAfter: 100 },
];
const wipe = (...nodes: number[]): Action => ({ crash: { nodes }, wipe: true, restartAfter: 100 });

function filled(cluster: ProductionCluster): ProductionCluster {
  cluster.wait(3);
  for (const key of KEYS) expect(cluster.request(1, 'put', key, 'v')).toBe('v');
  return cluster.wait(2);
}

/** The distinct results of reading every key. */
const reads = (cluster: ProductionCluster) =>
  [...new Set(KEYS.map((key) => cluster.request(1, 'read', key)))].sort();
const health = (cluster: ProductionCluster, node: number) =>
  findHealthProblem(`n${node}`, cluster.active(node)!.status());
const problems = (cluster: ProductionCluster) =>
  diagnose(queriesOf(cluster.active(1)!, 0).ringFacts());

test.each([true, false])('the keys of a damaged shard fail, with atomic: %s', (atomic) => {
  const replication = { ...SHARDED.replication, atomic };
  const cluster = filled(new ProductionCluster({ nodes: 2, replication }));
  const blocked: number[] = [];
  cluster.application.kernel.subscribe({
    kinds: ['rebuildBlocked'],
    on: ({ node }) => blocked.push(node),
  });
  cluster.inject(...damage(2)).wait(REBUILD_SECONDS);
  expect(blocked).toEqual([2]);
  // The second boot finds no damage.
  cluster.inject({ crash: { nodes: [2] }, restartAfter: 100 }).wait(REBUILD_SECONDS);
  expect(reads(cluster)).toEqual(['no quorum', 'v']);
  expect(health(cluster, 2)).toContain('salvage');
  expect(problems(cluster)).toEqual([{ cause: 'needsSalvage', nodes: [2] }]);
  const page = cluster.await((done) => {
    cluster.active(1)!.scan.page(0, 100, done);
  });
  expect(page).toBeUndefined();

  cluster.inject(wipe(2)).wait(REBUILD_SECONDS);
  expect(reads(cluster)).toEqual(['no such key', 'v']);
  expect(health(cluster, 2)).toBeUndefined();
});

test('a shard that restarts while it sets its files aside still reports the damage', () => {
  for (const ticks of [100, 200, 300, 400, 500, 600, 700, 800, 900, 1000]) {
    const cluster = filled(
      new ProductionCluster({ ...SHARDED, disk: { latency: '30ms' } }).wait(3),
    );
    cluster.inject(...damage(2)).wait(ticks / 1000);
    cluster.inject({ crash: { nodes: [2] }, restartAfter: 100 }).wait(REBUILD_SECONDS);
    expect(health(cluster, 2)).toContain('salvage');
  }
});

test('without fsync, a power failure may empty a shard, but damage is reported', () => {
  const storage = { ...LOG_DEFAULTS, fsync: 'never' } as const;
  const start = (snapshotEvery = storage.snapshotEvery) =>
    filled(new ProductionCluster(SHARDED, '1', undefined, { ...storage, snapshotEvery }));
  const failure: Action = { crash: { nodes: [2] }, unsynced: 'lost', restartAfter: 100 };
  expect(reads(start().inject(failure).wait(REBUILD_SECONDS))).toEqual(['no such key', 'v']);
  const damaged = start(1).inject({ disk: { nodes: [2] }, rot: 'snapshot' }, failure);
  expect(reads(damaged.wait(REBUILD_SECONDS))).toEqual(['no quorum', 'v']);
});

// n3 misses the writes, so only n1 and n2 store them.
test.each([
  { damaged: [1], wiped: [], result: 'v' },
  { damaged: [1, 2], wiped: [], result: 'no quorum' },
  { damaged: [1], wiped: [2], result: 'no quorum' },
  { damaged: [1, 2, 3], wiped: [], result: 'no quorum' },
  { damaged: [1], wiped: [2, 3], result: 'no quorum' },
  { damaged: [], wiped: [1, 2], result: 'no such key' },
])('with $damaged damaged and $wiped wiped, a read gets "$result"', (fates) => {
  const { damaged, wiped, result } = fates;
  const cluster = new ProductionCluster({ nodes: 3 }).wait(3);
  filled(cluster.inject({ crash: { nodes: [3] } }));
  if (damaged.length > 0) cluster.inject(damage(...damaged)[0]!);
  cluster.inject({ crash: { nodes: [1, 2] } });
  for (const node of [1, 2, 3])
    cluster.inject({ start: { nodes: [node] }, wipe: wiped.includes(node) });
  cluster.wait(REBUILD_SECONDS);
  expect(cluster.request(3, 'read', 'a')).toBe(result);
  for (const node of damaged)
    expect(health(cluster, node)?.includes('salvage')).toBe(result === 'v' ? undefined : true);
});

test('a cluster that has grown from one node and lost its ring names every damaged node', () => {
  const cluster = new ProductionCluster({ nodes: 3 }, '1', {
    flags: (node) => ({ bootstrapExpect: undefined, ...(node === 1 && { join: [] }) }),
    lookup: (_, name) => [name],
  });
  filled(cluster.wait(12)).inject({ crash: { nodes: [1, 2, 3] } });
  for (const node of [2, 3]) cluster.directory(node).disk.perform({ kind: 'unlink', file: 'log' });
  cluster.inject({ start: { nodes: [1] }, wipe: true }, { start: { nodes: [2, 3] } });
  const facts = queriesOf(cluster.wait(REBUILD_SECONDS).active(1)!, 0).ringFacts();
  const fields = diagnosisFields(facts, (nodes) => nodes.join());
  expect(fields['problem_1']).toContain('Data on 2,3 is damaged');
  expect(fields['fix_2']).toContain('run fork');
});
