import { runScenario } from '../../src/index';
import { scenarioOf, unmetOf } from '../support/yaml-files';

const TWO_OWNERS_DEAD = `
duration: 60s
cluster:
  nodes: 5
  membership: lifeguard
  replication: { n: 3, r: 2, w: 2 }
  ring: { hash: murmur3, tokens: 16, pending: slot, streamFrom: replaced, epochCheck: on }
network: { latency: 1ms..10ms }
workload: { clients: 1, ratePerClient: 5/s, keys: 20, to: 55s }
expect: [{ availability: { atLeast: 99%, from: 45s } }, replicated, replicasAgree]
faults:
  - { at: 10s, crash: [n4, n5] }
  - { at: 25s, removeOwner: n4 }
  - { at: 26s, removeOwner: n5 }
`;

test('a forceRemove step restores availability after two of five owners die', () => {
  expect(unmetOf(runScenario(scenarioOf(TWO_OWNERS_DEAD)))).not.toEqual([]);
  const scenario = scenarioOf(`${TWO_OWNERS_DEAD}  - { at: 30s, forceRemove: [n4, n5] }`);
  const run = runScenario(scenario, { events: 'protocol' });
  expect(unmetOf(run)).toEqual([]);
  expect([...run.events.where({ kind: 'command', node: 'n1' })]).toContainEqual(
    expect.objectContaining({ move: 'forceRemove', member: 'n4', members: ['n4', 'n5'] }),
  );
});
