import { runScenario } from '../../../../src';
import { scenarioOf } from '../../../support/yaml-files';

test.each([
  [
    'a slow recovery, despite a later step that found no node',
    `duration: 70s
cluster: { nodes: 3, replication: {}, cpu: { perMessage: 10ms } }
workload: { clients: 2, ratePerClient: 10/s, retries: 0 }
faults: [{ at: 15s, surge: { by: 8, for: 3s } }, { at: 50s, resume: n1 }]
expect: [recovers: { within: 1s }]`,
    'fail: the cluster had not recovered 1 s after the last fault',
  ],
  [
    'errors on a network that is too slow only for contended keys',
    `duration: 60s
cluster: { nodes: 3, preset: production, cpu: { perMessage: 30ms } }
network: { latency: 230ms }
workload: { clients: 2, ratePerClient: 2/s, retries: 0, keys: 100000, from: 25s }
expect: [healthyQuorumServes]`,
    'though a quorum was healthy',
  ],
])('judges %s', (_, text, expected) => {
  const { verdict, reason } = runScenario(scenarioOf(text), { seed: '1' }).expected[0]!.verdict;
  expect(`${verdict}: ${reason}`).toContain(expected);
});
