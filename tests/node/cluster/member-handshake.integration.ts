import { cluster, runScenario } from '../../../src';
import { forked } from '../../../src/node/cluster/identity';
import { allNodes } from '../../../src/host/base/address';
import { ProductionCluster } from '../../support/production-cluster';

const THIRD = { nodes: [3] };
const KEYS = ['a', 'b', 'c', 'd', 'e', 'f'];

function filled(nodes = 3): ProductionCluster {
  const sim = new ProductionCluster({ nodes, replication: { tombstoneGrace: '5s' } }).wait(3);
  for (const key of KEYS) sim.request(1, 'put', key, key);
  return sim;
}

const readAll = (sim: ProductionCluster, node: number) =>
  KEYS.map((key) => sim.request(node, 'read', key));

/** n3 is backed up, and then n4 and n5 are removed from the ring and stopped. */
function withTwoRemoved(): ProductionCluster {
  const sim = filled(5).backUp(3).inject({ removeOwner: 4 }, { removeOwner: 5 }).wait(10);
  return sim.inject({ crash: { nodes: [4, 5] } });
}

test('a node stops dialing peers that left while it was down', () => {
  const sim = withTwoRemoved().inject({ crash: THIRD, restartAfter: 40_000 }).wait(105);
  const left = sim.directory(3).identity!.peers.filter(({ hasLeft }) => hasLeft);
  expect(left.map(({ id }) => id)).toEqual(['n4', 'n5']);
});

describe('a restored backup', () => {
  test.each(['stopped', 'running'])(
    'of a %s node is rebuilt, and deleted keys stay deleted',
    (state) => {
      const sim = state === 'stopped' ? filled().backUp(3) : filled().inject({ backup: THIRD });
      sim.request(1, 'delete', 'a');
      sim.wait(30).inject({ restore: THIRD }).wait(40);
      expect(sim.reported('reset')).toEqual([3]);
      expect(readAll(sim, 3)).toEqual(KEYS.with(0, 'no such key'));
      expect(sim.active(3)!.status().store).toMatchObject({ keys: 5, isRebuilding: false });
    },
  );

  test('is detected even after it has booted several times in isolation', () => {
    const sim = filled().backUp(3);
    sim.inject({ partition: [THIRD, { nodes: [1, 2] }], for: 10_000 }, { restore: THIRD });
    for (let i = 0; i < 3; i++) sim.wait(2).inject({ crash: THIRD, restartAfter: 1 });
    expect(sim.wait(10).reported('reset')).toEqual([3]);
  });

  test('is kept until enough peers are up to rebuild it', () => {
    const sim = filled()
      .backUp(3)
      .inject({ crash: { nodes: [1] } }, { restore: THIRD })
      .wait(10);
    expect(sim.log.at(-1)!.text).toContain('waiting for n1');
    expect(sim.active(3)).toBeUndefined();
    expect(
      sim
        .inject({ start: { nodes: [1] } })
        .wait(3)
        .reported('reset'),
    ).toEqual([3]);
  });

  test('does not wait for nodes that were removed after it was taken', () => {
    const sim = withTwoRemoved().inject({ restore: THIRD }).wait(5);
    expect(sim.reported('reset')).toEqual([3]);
    expect(readAll(sim.wait(15), 3)).toEqual(KEYS);
  });

  test('at a new address does not replace the original', () => {
    const sim = filled()
      .backUp(3)
      .inject({ crash: THIRD, restartAfter: 5000 }, { restore: THIRD }, { changeAddress: THIRD });
    expect(sim.wait(10).reported('halted')).toEqual([3]);
    expect(sim.directory(1).identity!.peers.at(-1)).toMatchObject({ id: 'n3', port: 7000 });
  });
});

test.each([
  [[1, 2, 3], 0],
  [[3, 1, 2], 4],
  [[1, 2, 3, 4, 5], 4],
  [[5, 4, 3, 2, 1], 4],
  [[1, 2, 3, 4, 5, 6, 7], 0],
])('a full restore, started in order %j %d s apart, discards nothing', (order, seconds) => {
  const all = { nodes: allNodes(order.length) };
  const sim = filled(order.length).backUp(...all.nodes);
  sim.request(1, 'delete', 'a');
  sim.inject({ crash: all }, { restore: all });
  for (const node of order) sim.inject({ start: { nodes: [node] } }).wait(seconds);
  expect(readAll(sim.wait(5), 1)).toEqual(KEYS);
  expect(sim.reported('reset')).toEqual([]);
  // The full restore must not hide a later rollback of one node.
  expect(sim.inject({ restore: THIRD }).wait(5).reported('reset')).toEqual([3]);
});

test.each(['stopped', 'running'])(
  'a clone of a %s node exits and leaves the original in place',
  (state) => {
    const sim = state === 'stopped' ? filled().backUp(3) : filled().inject({ backup: THIRD });
    const original = sim.active(3);
    sim.inject({ clone: THIRD }).wait(5);
    expect(sim.log.at(-1)!.text).toContain('clone: another n3 is running at n3:7000');
    expect(sim.active(3)).toBe(original);
    expect(readAll(sim, 3)).toEqual(KEYS);
  },
);

test('peers reject a fresh clone that cannot reach the original', () => {
  const sim = filled()
    .inject({ link: { cut: true }, from: THIRD, to: THIRD }, { backup: THIRD }, { clone: THIRD })
    .wait(20);
  expect(sim.directory(1).identity!.peers.at(-1)).toMatchObject({ id: 'n3', port: 7000, boot: 1 });
});

test.each([[[3]], [[1, 2, 3]]])('the cluster re-forms after nodes %j change address', (nodes) => {
  expect(readAll(filled().inject({ changeAddress: { nodes } }).wait(6), 3)).toEqual(KEYS);
});

test('a forked directory cannot write to its former cluster', () => {
  const sim = filled().inject({ crash: THIRD, restartAfter: 10 });
  sim.directory(3).save(forked(sim.directory(3).identity!, 'drill'));
  expect(sim.wait(5).request(3, 'put', 'a', 'drill')).not.toBe('drill');
  expect(readAll(sim, 1)).toEqual(KEYS);
});

test('a scan lists every key with one node down', () => {
  const sim = filled(5).inject({ crash: THIRD }).wait(4);
  const { scan, host } = sim.active(1)!;
  const begun = host.monotonicNow();
  const keys = sim.await((done) => {
    scan.page(0, 100, (page) => {
      done(page?.keys.toSorted());
    });
  });
  expect(keys).toEqual(KEYS);
  expect(host.monotonicNow() - begun).toBeLessThan(50);
});

test.each([
  ['7s', 'fail'],
  ['25s', 'pass'],
] as const)(
  'storageKeepsAcknowledged on a snapshot from 3s restored at %s: %s',
  (time, verdict) => {
    const scenario = cluster({
      nodes: 3,
      preset: 'production',
      duration: '45s',
      workload: {
        operations: [
          { at: '2s', operation: 'put', key: 'k', value: 'old' },
          { at: '5s', operation: 'put', key: 'k', value: 'new' },
        ],
      },
      expect: ['storageKeepsAcknowledged'],
    });
    // Before the first checkpoint, peers cannot recognize the snapshot.
    const run = runScenario(
      scenario
        .at('3s')
        .backup('n3')
        .at(time)
        .restore('n3')
        .at('43s')
        .crash({ nodes: 'n1', restartAfter: '1s' }),
    );
    expect(run.expected).toMatchObject([{ result: verdict }]);
  },
);

test('no clone starts beside a node that lost its disk and has not rejoined', () => {
  const others = { nodes: [1, 2] };
  const sim = filled().backUp(3);
  sim.inject({ crash: others, restartAfter: 5000 }, { crash: THIRD, wipe: true, restartAfter: 1 });
  sim.wait(1).inject({ clone: THIRD });
  expect(sim.wait(10).reported('halted')).toEqual([]);
});
