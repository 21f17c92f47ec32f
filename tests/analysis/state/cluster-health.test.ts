import { ClusterHealth } from '../../../src/analysis/state/cluster-health';
import { runToEnd } from '../../../src/run/run-to-end';
import { scenarioOf } from '../../support/yaml-files';

test('a quorum lasts through a ring change only if it needs no new replica', () => {
  const scenario = scenarioOf(`duration: 10s
cluster: { nodes: 4, preset: production }
faults: [{ at: 3s, removeOwner: n4 }]`);
  const health = new ClusterHealth(scenario);
  runToEnd(scenario, '1', [health]);
  const keys = Array.from({ length: 20 }, (_, i) => `k${i}`);
  const lasting = (from: number, unhealthy?: number) =>
    keys.filter((key) =>
      health.keepsQuorum(key, { from, until: 10_000 }, (node) => node !== unhealthy),
    ).length;

  expect(lasting(2_000)).toBe(keys.length);
  expect(lasting(9_000, 1)).toBe(keys.length);
  // About half of the keys had both n1 and n4 as replicas.
  expect(lasting(2_000, 1)).toBeGreaterThan(0);
  expect(lasting(2_000, 1)).toBeLessThan(keys.length);
});
