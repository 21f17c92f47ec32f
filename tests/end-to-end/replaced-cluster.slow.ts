import { runScenario } from '../../src';
import { ClusterClient } from '../../src/node/client/cluster-client';
import { failure } from '../../src/hash-table/requests/command';
import { explained, unwrap } from '../support/explained-runs';
import { pinnedScenarioOf } from '../support/pinned-settings';

/** n1 creates a cluster, and loses its disk before any other node has joined. */
const REPLACE = `{ when: { event: startup, node: n1 }, partition: { groups: [[n1], [n2, n3]], for: 3s } },
  { at: 2900ms, crash: { nodes: n1, wipe: true, restartAfter: 500ms } }`;

function runWith(faults: string, from = '0s', atomic = true) {
  const scenario = pinnedScenarioOf(`duration: 25s
cluster: { nodes: 3, preset: production, replication: { atomic: ${atomic} } }
workload: { clients: 1, libraryClients: 1, from: ${from}, thinkTime: 1s, mix: { put: 100% } }
faults: [${faults}]
expect: [${atomic ? 'healthyQuorumServes' : ''}]`);
  const run = runScenario(scenario);
  const answers = [...run.events].filter((event) => event.kind === 'answered');
  const errors = answers.filter(({ outcome }) => outcome !== 'ok');
  const explanation = unwrap(explained(scenario, '1', errors[0]!.id));
  return { verdict: run.expected[0]?.verdict.verdict, errors, explanation };
}

afterEach(() => jest.restoreAllMocks());

test.each(['0s', '15s'])('a workload from %s gets one error, and reconnects', (from) => {
  const { verdict, errors, explanation } = runWith(REPLACE, from);
  expect(errors).toMatchObject([{ reason: 'wrong cluster' }]);
  expect(explanation).toContain('a new cluster, which only a new client can use');
  expect(verdict).toBe('pass');
});

test('explain also names the cause without atomic operations', () => {
  expect(runWith(REPLACE, '15s', false).explanation).toContain('a new cluster');
});

test('the error is a violation if no second cluster was created', () => {
  jest.spyOn(ClusterClient.prototype, 'submit').mockImplementation((...[, , , done]) => {
    done({ ...failure('fail', 'wrong cluster'), isAbandoned: false });
  });
  expect(runWith('', '15s').verdict).toBe('fail');
});

test('explain does not attribute a timeout before the commit to the store', () => {
  const { explanation } = runWith('{ at: 2s, partition: { groups: [[n1, n2, n3], [c1]] } }', '3s');
  expect(explanation).toContain('The client timed out.');
});
