import { runScenario } from '../../../../src';
import { scenarioOf } from '../../../support/yaml-files';

test('judges a slow recovery, despite a later step that found no node', () => {
  const scenario = scenarioOf(`duration: 70s
cluster: { nodes: 3, replication: {}, cpu: { perMessage: 10ms } }
workload: { clients: 2, ratePerClient: 10/s, retries: 0 }
faults: [{ at: 15s, surge: { by: 8, for: 3s } }, { at: 50s, resume: n1 }]
expect: [recovers: { within: 1s }]`);
  const { verdict, reason } = runScenario(scenario, { seed: '1' }).expected[0]!.verdict;
  expect(`${verdict}: ${reason}`).toContain(
    'fail: the cluster had not recovered 1 s after the last fault',
  );
});
