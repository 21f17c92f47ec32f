import { runScenario } from '../../../../src';
import { ClusterClient } from '../../../../src/node/client/cluster-client';
import { failure } from '../../../../src/hash-table/requests/command';
import { Deployment } from '../../../../src/application/production/deployment';
import { Timer } from '../../../../src/host/timer';
import { scenarioOf } from '../../../support/yaml-files';

/** The only requests are two of c1, at 15 s. Nodes count as recovered 10 s after a fault. */
function scenarioWith(faults: string, extra = '') {
  return scenarioOf(`duration: 16s
cluster: { nodes: 3, preset: production }
workload: { clients: 1, libraryClients: 1, from: 2s, to: 2s, thinkTime: 1s, mix: { read: 100% } }
faults: [{ at: 15s, burst: { clients: [c1], keys: [bad, good], operations: [put] } }, ${faults}]
expect: [healthyQuorumServes]
${extra}`);
}

function verdictOf(faults: string, extra?: string): string {
  const { verdict, reason } = runScenario(scenarioWith(faults, extra)).expected[0]!.verdict;
  return `${verdict}: ${reason}`;
}

describe('if the client library fails every call on one key', () => {
  beforeEach(() => {
    const submit = Reflect.get(ClusterClient.prototype, 'submit');
    jest.spyOn(ClusterClient.prototype, 'submit').mockImplementation(function (
      this: ClusterClient,
      ...call
    ) {
      const [, what, , done] = call;
      if ('key' in what && what.key === 'bad')
        done({ ...failure('unknown', 'stale'), isAbandoned: false });
      else submit.apply(this, call);
    });
  });
  afterEach(() => jest.restoreAllMocks());

  test.each([
    '',
    '{ at: 14s, crash: n1 }, { at: 3s, pause: { nodes: n2, for: 1s } }',
    '{ at: 14s, partition: { groups: [[n1, n2, c1], [n3]] } }',
    '{ at: 14s, disk: { nodes: [n1, n2, n3], slowSync: 600ms } }',
    '{ at: 3s, clock: { nodes: [n1, n2], step: 60min } }',
  ])('the check fails with the faults [%s]', (faults) => {
    expect(verdictOf(faults)).toBe(
      `fail: c1's write of "bad" failed in the client library at 15 s (stale), though a quorum was healthy`,
    );
  });

  test.each([
    '{ at: 14s, crash: n1 }, { at: 12s, pause: { nodes: n2, for: 1s } }',
    '{ at: 14s, partition: { groups: [[n1, n2], [n3, c1]] } }',
    '{ at: 14s, disk: { nodes: [n1, n2], slowSync: 800ms } }',
    '{ at: 14s, disk: { nodes: n1, full: true } }, { at: 14s, link: { to: n2, loss: 5% } }',
    '{ at: 3s, clock: { nodes: n1, step: 60min } }, { at: 4s, stop: n2 }',
    '{ at: 3s, crash: n1 }, { at: 3s, crash: { nodes: n2, wipe: true, restartAfter: 1s } }',
  ])('the faults [%s] excuse the error', (faults) => {
    expect(verdictOf(faults)).toMatch(/^pass: .* \(excused: 1 without a healthy quorum\)$/);
  });

  test('nodes that exit by themselves are counted as another excuse', () => {
    const create = Reflect.get(Deployment.prototype, 'createReactor');
    jest.spyOn(Deployment.prototype, 'createReactor').mockImplementation(function (
      this: Deployment,
      host,
    ) {
      host.setTimer(14_000, new Timer('exit', () => host.abort()), 0);
      return create.call(this, host);
    });
    expect(verdictOf('')).toMatch(/excused: 1 after a node exited by itself\)$/);
  });

  test('background loss excuses the error', () => {
    expect(verdictOf('', 'network: { loss: 1% }')).toMatch(/^pass: /);
  });
});
