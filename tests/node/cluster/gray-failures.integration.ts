import { queriesOf } from '../../../src/node/cluster/queries';
import { diagnose } from '../../../src/hash-table/ring/diagnosis';
import { ProductionCluster } from '../../support/production-cluster';

function observe(cluster: ProductionCluster) {
  const events: string[] = [];
  cluster.application.kernel.subscribe({
    kinds: ['diskStalled', 'diskResumed', 'keyBlocked', 'keyUnblocked'],
    on: ({ kind, node }) => events.push(`${kind} n${node}`),
  });
  const queries = (node: number) => queriesOf(cluster.active(node)!, 0);
  return { events, queries, problemsAt: (node: number) => diagnose(queries(node).ringFacts()) };
}

test('a stalled disk is reported by its node and by the others, until it recovers', () => {
  const cluster = new ProductionCluster({ nodes: 3 }).wait(5);
  const { events, queries, problemsAt } = observe(cluster);
  cluster.inject({ disk: { nodes: [1] }, slowSyncTicks: 20_000 });
  expect(cluster.request(2, 'put', 'k', 'v')).toBe('v');
  cluster.wait(9);
  expect(events).toEqual([]);
  cluster.wait(3);
  expect(queries(1).grayFailures()).toMatchObject({ isDiskStalled: true, diskWaitTicks: 12_000 });
  for (const node of [1, 2, 3])
    expect(problemsAt(node)).toEqual([{ cause: 'diskStalled', nodes: [1] }]);
  cluster.inject({ disk: { nodes: [1] }, slowSyncTicks: 0 }).wait(12);
  expect(events).toEqual(['diskStalled n1', 'diskResumed n1']);
  expect(problemsAt(2)).toEqual([]);
});

test('a key is reported as blocked while its commands fail despite a connected quorum', () => {
  const cluster = new ProductionCluster({ nodes: 3 }).wait(5);
  const { events, queries, problemsAt } = observe(cluster);
  const putThrice = () => [1, 2, 3].map(() => cluster.request(1, 'put', 'k', 'v'));
  cluster.inject({ crash: { nodes: [2, 3] }, restartAfter: 40_000 }).wait(5);
  for (let i = 0; i < 3; i++) putThrice();
  expect(events).toEqual([]);
  cluster.wait(60).inject({ disk: { nodes: [2, 3] }, slowSyncTicks: 6_000 });
  expect(putThrice()).toEqual(['no quorum', 'no quorum', 'no quorum']);
  cluster.wait(2);
  expect(queries(1).grayFailures().blockedKeys).toBe(1);
  expect(problemsAt(2)).toContainEqual({ cause: 'keysBlocked', nodes: [1] });
  cluster.inject({ disk: { nodes: [2, 3] }, slowSyncTicks: 0 }).wait(20);
  expect(cluster.request(1, 'put', 'k', 'v')).toBe('v');
  expect(events.filter((event) => event.startsWith('key'))).toEqual([
    'keyBlocked n1',
    'keyUnblocked n1',
  ]);
});

test('a full disk is reported by its node and by the others, until it stores a write', () => {
  const cluster = new ProductionCluster({ nodes: 3 }).wait(5);
  const { problemsAt } = observe(cluster);
  cluster.inject({ disk: { nodes: [1] }, full: true });
  expect(cluster.request(2, 'put', 'k', 'v')).toBe('v');
  cluster.wait(2);
  for (const node of [1, 2, 3])
    expect(problemsAt(node)).toEqual([{ cause: 'noSpace', nodes: [1] }]);
  // Repair delivers the missed write, so no client has to write again.
  cluster.inject({ disk: { nodes: [1] }, full: false }).wait(60);
  expect(problemsAt(2)).toEqual([]);
});

// A periodic retry can hide the delay in only one of the two cases.
test.each([4, 5])('a ring that met a full disk for %i s is stored once it is needed', (seconds) => {
  const cluster = new ProductionCluster({ nodes: 4 }).wait(5);
  const { ring } = cluster.active(1)!.node;
  cluster.inject({ disk: { nodes: [1] }, full: true }, { removeOwner: 4, by: 2 }).wait(seconds);
  expect(ring!.isOutdated).toBe(true);
  cluster.inject({ disk: { nodes: [1] }, full: false }).wait(0.3);
  expect(cluster.request(2, 'increment', 'k', '1')).toBe('1');
  cluster.wait(0.05);
  expect(ring!.isOutdated).toBe(false);
});

test('a full disk stays reported while the ring is being written again', () => {
  const cluster = new ProductionCluster({ nodes: 4 }).wait(5);
  const { problemsAt } = observe(cluster);
  cluster.inject({ disk: { nodes: [1] }, full: true }, { removeOwner: 4, by: 2 }).wait(4);
  cluster.inject({ disk: { nodes: [1] }, slowTicks: 500 });
  for (let i = 0; i < 30; i++) {
    cluster.wait(0.2);
    expect(problemsAt(1)).toContainEqual({ cause: 'diskFull', nodes: [1] });
  }
});
