import { runScenario } from '../../../../src';
import { verdictsOf } from '../../../support/anomalies';
import { scenarioOf } from '../../../support/yaml-files';

test.each([800, 900])('a last failover interrupts no round if syncs take %i ms', (ms) => {
  const scenario = scenarioOf(`duration: 40s
cluster: { nodes: 5, preset: production }
workload: { clients: 8, keys: 2, from: 8s, to: 30s, thinkTime: 300ms, timeout: 10s, retries: 0, mix: { increment: 100% } }
faults: [{ at: 5s, disk: { nodes: [n1, n2, n3, n4, n5], slowSync: ${ms}ms } }]`);
  const { events } = runScenario(scenario, { events: 'outcomes' });
  const outcomes = events.flatMap((event) => (event.kind === 'answered' ? event.outcome : []));
  expect(outcomes.length).toBeGreaterThan(40);
  expect(outcomes).not.toContain('unknown');
});

test('a replica with a fast disk does not compete with a coordinator that waits for slow ones', () => {
  const scenario = scenarioOf(`duration: 12s
cluster: { nodes: 3, preset: production }
workload: { operations: [{ at: 4s, operation: increment, key: k, value: '1', coordinator: n1 }] }
faults: [{ at: 3s, disk: { nodes: [n2, n3], slowSync: 700ms } }]`);
  const { events } = runScenario(scenario, { events: 'outcomes' });
  const rounds = events.flatMap((event) => (event.kind === 'proposed' ? event.node : []));
  expect(rounds).toEqual(['n2']);
});

test.each([1, 4])('busy keys are served if every quorum gets a slow disk, seed %i', (seed) => {
  const scenario = `duration: 11s
cluster: { nodes: 4, preset: production, replication: { n: 4, r: 4, w: 4 } }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
disk: { fsync: 11ms }
workload: { clients: 4, keys: 20, retries: 0, from: 1s, thinkTime: 1s }
faults:
  - at: 2s
    burst: { clients: [c1, c2, c3, c4], keys: [a, b, c], operations: [put], count: 100, over: 6s }
  - { at: ${2200 + 37 * seed}ms, disk: { nodes: n2, slow: 180ms } }
expect: [healthyQuorumServes]`;
  expect(verdictsOf(scenario, String(seed))).toEqual(['healthyQuorumServes: pass']);
});

test('a first attempt with a stale stamp does not wait for the evidence of a slow replica', () => {
  const scenario = scenarioOf(`duration: 14s
cluster: { nodes: 4, preset: production }
workload:
  operations:
    - { at: 4s, operation: increment, key: k, value: '1', coordinator: n2 }
    - { at: 12s, operation: increment, key: k, value: '1', coordinator: n3 }
faults:
  - { at: 1s, clock: { nodes: [n1, n2, n3, n4], step: 1h } }
  - { at: 5s, clock: { nodes: [n1, n2, n3, n4], step: -1h } }
  - { at: 5s, crash: { nodes: [n1, n2, n3, n4], restartAfter: 100ms } }
  - { at: 7s, link: { to: n4, latency: 600ms } }`);
  const { events } = runScenario(scenario, { events: 'outcomes' });
  const times = events.flatMap(({ kind, time }) => (kind === 'proposed' ? time : []));
  // The first round rejects the stamp, and the second applies the command.
  expect(times.filter((time) => time >= 12_000 && time < 12_100)).toHaveLength(2);
});

test('a replica stops queuing promises once its disk is behind by the timeout', () => {
  const operations = [3, 6, 9, 12].map(
    (at) => `{ at: ${at}s, operation: increment, key: k${at}, value: '1', coordinator: n1 }`,
  );
  const scenario = scenarioOf(`duration: 16s
realistic: false
cluster: { nodes: 3, preset: production }
workload: { operations: [${operations.join()}] }
faults:
  - { at: 2s, disk: { nodes: n3, slowSync: 12s } }
  - { at: 2s, link: { to: n3, messages: [keyAccept, copy], loss: 100% } }
  - { at: 13s, disk: { nodes: n3, slowSync: 0s } }`);
  const { events } = runScenario(scenario, { events: 'protocol' });
  const stored = events.filter(({ kind, node }) => kind === 'promised' && node === 'n3');
  expect([...new Set(stored.map((event) => 'key' in event && event.key))]).toEqual(['k3', 'k6']);
});
