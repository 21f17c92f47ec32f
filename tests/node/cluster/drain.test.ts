import { DRAIN_TICKS } from '../../../src/node/cluster/drain';
import { putCommand } from '../../../src/hash-table/requests/command';
import { ProductionCluster } from '../../support/production-cluster';

/** Returns how long node 1 takes to drain, and whether it was coordinating at that moment. */
function drain(cluster: ProductionCluster) {
  const { application } = cluster;
  const startedAt = application.now;
  const node = cluster.active(1)!;
  return cluster.await<{ ticks: number; isCoordinating: boolean }>((done) => {
    node.drain.begin(() => {
      done({
        ticks: node.host.monotonicNow() - startedAt,
        isCoordinating: node.store.isCoordinating,
      });
    });
  });
}

/** Writes 20 keys through node 2 without a break. Returns the set of outcomes so far. */
function load(cluster: ProductionCluster): Set<string> {
  const outcomes = new Set<string>();
  const write = (key: string) => {
    cluster.submit(2, putCommand(key, 'v'), ({ outcome }) => {
      outcomes.add(outcome);
      write(key);
    });
  };
  cluster.await<undefined>((done) => {
    for (let i = 0; i < 20; i++) write(`key${i}`);
    done(undefined);
  });
  return outcomes;
}

test('a stopping node finishes the commands that it coordinates, and receives no more', () => {
  const cluster = new ProductionCluster({ nodes: 3 }).wait(5);
  cluster.inject({ disk: { nodes: [1, 2, 3] }, slowSyncTicks: 100 });
  const outcomes = load(cluster);
  // Node 2 avoids the first coordinators that seem slow, until its probes show that all of them are.
  cluster.wait(3);
  expect(cluster.active(1)!.store.isCoordinating).toBe(true);
  const { ticks, isCoordinating } = drain(cluster);
  expect(ticks).toBeLessThan(1_000);
  expect(isCoordinating).toBe(false);
  for (let i = 0; i < 20; i++)
    expect(cluster.wait(0.03).active(1)!.store.isCoordinating).toBe(false);
  expect([...outcomes]).toEqual(['ok']);
});

test('a drain ends at its deadline if the node never becomes idle', () => {
  const cluster = new ProductionCluster({ nodes: 3 }).wait(5);
  const write = () => {
    cluster.submit(1, putCommand('k', 'v'), write);
  };
  cluster
    .inject({ crash: { nodes: [2, 3] } })
    .application.kernel.at(cluster.application.now + 1, 'application', write);
  expect(drain(cluster).ticks).toBe(DRAIN_TICKS + 1);
});
