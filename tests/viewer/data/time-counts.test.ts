import { loadScenario } from '../../../src/inputs/load-scenario';
import { runAsWritten } from '../../../src/api/simulation/create-simulation';
import { Simulation } from '../../../src/api/simulation/simulation';
import { buildColumns } from '../../../src/viewer/data/event-columns';
import { countByBucket } from '../../../src/viewer/data/time-counts';
import { cluster } from '../../../src/scenario/builder/cluster';
import { scenarioOf } from '../../support/yaml-files';

const sum = (counts: Uint32Array) => counts.reduce((total, count) => total + count);

test('counts each operation and membership change once, in the bucket where it happened', () => {
  const { events, operations } = runAsWritten(loadScenario('testcases/read.conf'), {
    events: 'messages',
  });
  const { ok, notFound, fail, unknown, removed } = countByBucket(buildColumns(events), 100, 7);
  const counted = [sum(ok), sum(notFound) + sum(fail), sum(unknown)];
  expect(counted).toEqual(
    ['ok', 'fail', 'unknown'].map((name) => {
      return operations.filter(({ operation, outcome }) => {
        // A read without a result has failed.
        return (operation === 'read' && outcome === 'unknown' ? 'fail' : outcome) === name;
      }).length;
    }),
  );
  expect(counted[0]).toBeGreaterThan(0);
  expect(removed.some((count) => count > 0)).toBe(true);
  const times = [...events.where({ kind: 'removed' })].map(({ time }) => time);
  expect([...removed]).toEqual(
    [0, 1, 2, 3, 4, 5, 6].map((stretch) => {
      return times.filter((time) => Math.floor(time / 100) === stretch).length;
    }),
  );
});

test('does not count "key not found" and "already exists" as failures', () => {
  const scenario = cluster({ nodes: 3, store: true, durationTicks: 300 });
  const simulation = new Simulation(scenario, { events: 'messages' }).runUntil(100);
  const node = simulation.node('n1');
  node.read('missing');
  node.delete('missing');
  node.create('key', 'first');
  simulation.runUntil(150);
  node.create('key', 'second');
  const counts = countByBucket(buildColumns(simulation.finish().events), 300, 1);
  const { ok, notFound, exists, fail } = counts;
  expect([ok, notFound, exists, fail].map(sum)).toEqual([1, 2, 1, 0]);
});

test('counts failed comparisons apart from existing keys', () => {
  const scenario = cluster({
    nodes: 3,
    store: { atomic: true, clock: 'hybrid' },
    ring: { policy: 'operator', pending: 'slot', streamFrom: 'replaced', epochCheck: 'on' },
  });
  const simulation = new Simulation(scenario, { events: 'messages' }).runUntil(100);
  simulation.node('n1').put('key', 'first');
  simulation.runUntil(150).node('n1').compareAndSet('key', 'other', 'second');
  const { events, operations } = simulation.runUntil(200);
  const { exists, mismatch, fail } = countByBucket(buildColumns(events), 200, 1);
  expect([exists, mismatch, fail].map(sum)).toEqual([0, 1, 0]);
  expect(operations.map(({ reason }) => reason)).toEqual([undefined, 'mismatch']);
});

test('counts operations that never completed as unknown, as the run summary does', () => {
  const { events, operations } = runAsWritten(
    scenarioOf(`
      duration: 7s
      realistic: false
      cluster: { nodes: 3, replication: {} }
      workload:
        clients: 1
        ratePerClient: 10/s
        operations: [{ at: 6s, operation: read, key: a, coordinator: n1 }]
      faults: [{ at: 6001ms, crash: [n1, n2, n3] }]`),
    { events: 'messages' },
  );
  const { unknown } = countByBucket(buildColumns(events), 1000, 7);
  const expected = operations.filter(({ outcome }) => outcome === 'unknown').length;
  expect(expected).toBeGreaterThan(1);
  expect([...unknown]).toEqual([0, 0, 0, 0, 0, 0, expected]);
});
