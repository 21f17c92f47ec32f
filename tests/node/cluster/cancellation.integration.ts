import { changeOf } from '../../../src/hash-table/data/change';
import { changeCommand, type Command, type Result } from '../../../src/hash-table/requests/command';
import { ProductionCluster } from '../../support/production-cluster';

/** Enough keys that every node coordinates some. */
const KEYS = Array.from({ length: 9 }, (_, i) => `key${i}`);
const increment = (key: string) =>
  changeCommand(key, changeOf({ action: 'increment', operand: '1' }));

/** Submits commands to node 1, and cancels them after a delay. Returns their results. */
function run(cluster: ProductionCluster, commands: readonly Command[], cancelAfter: number) {
  const { application } = cluster;
  return cluster.await<Result[]>((done) => {
    const results: Result[] = [];
    for (const command of commands) {
      const cancel = cluster.active(1)!.submit(command, (result) => {
        if (results.push(result) === commands.length) done(results);
      })!;
      application.kernel.at(application.now + cancelAfter, 'application', cancel);
    }
  });
}

const valuesIn = (cluster: ProductionCluster) =>
  new Set(KEYS.map((key) => cluster.request(1, 'read', key)));

test.each([
  ['is canceled', 2_500, 3_000],
  ['times out', 60_000, 7_000],
])('a command that %s does not run when paused replicas resume', (_, cancelAfter, pause) => {
  const cluster = new ProductionCluster({ nodes: 3 }).wait(5);
  cluster.inject({ pause: { nodes: [2, 3] }, for: pause });
  const results = run(cluster, KEYS.map(increment), cancelAfter);
  expect(results.filter(({ outcome }) => outcome === 'ok')).toEqual([]);
  expect(valuesIn(cluster.wait(15))).toEqual(new Set(['no such key']));
});

test.each([
  ['before it is proposed has no effect', 300, 'fail', 'no such key'],
  ['after it is proposed completes', 700, 'ok', '1'],
])('a command that is canceled %s', (_, cancelAfter, outcome, value) => {
  const cluster = new ProductionCluster({ nodes: 3 }).wait(5);
  cluster.inject({ disk: { nodes: [1, 2, 3] }, slowSyncTicks: 400 });
  for (const key of KEYS)
    expect(run(cluster.wait(2), [increment(key)], cancelAfter)).toMatchObject([{ outcome }]);
  expect(valuesIn(cluster.wait(5))).toEqual(new Set([value]));
});

test('the time that a command was queued counts toward its deadline', () => {
  const cluster = new ProductionCluster({ nodes: 3 }).wait(5);
  const startedAt = cluster.inject({ pause: { nodes: [2, 3] }, for: 9_000 }).application.now;
  cluster.execute(1, { ...increment('k'), waitedTicks: 4_000 });
  expect(cluster.application.now - startedAt).toBeLessThanOrEqual(1_500);
});
