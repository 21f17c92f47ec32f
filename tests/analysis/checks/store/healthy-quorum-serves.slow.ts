import { runScenario } from '../../../../src';
import { ClusterClient } from '../../../../src/node/client/cluster-client';
import { failure } from '../../../../src/hash-table/requests/command';
import { Deployment } from '../../../../src/application/simulated-server/deployment';
import { QuorumCalls } from '../../../../src/hash-table/requests/quorum-call';
import { LoneRounds } from '../../../../src/analysis/trackers/lone-rounds';
import { Round } from '../../../../src/hash-table/requests/linearizable/round';
import { Timer } from '../../../../src/host/timer';
import { pinnedScenarioOf } from '../../../support/pinned-settings';

const PUT_BAD = '{ at: 9s, plant: { nodes: [n1, n2, n3], key: bad, value: old } }';

/** The only requests are two of c1, at 15 s. */
function scenarioWith(faults: string, extra = '', settings = '') {
  return pinnedScenarioOf(`duration: 16s
cluster: { nodes: 3, preset: production, ${settings} }
workload: { clients: 1, libraryClients: 1, from: 2s, to: 2s, thinkTime: 1s, mix: { read: 100% } }
faults: [{ at: 15s, burst: { clients: [c1], keys: [bad, good], operations: [put] } }, ${faults}]
expect: [healthyQuorumServes]
${extra}`);
}

function verdictOf(faults: string, extra?: string, settings?: string): string {
  const { verdict, reason } = runScenario(scenarioWith(faults, extra, settings)).expected[0]!
    .verdict;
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
    '{ at: 14s, crash: n1 }, { at: 13900ms, pause: { nodes: n2, for: 1s } }',
    '{ at: 14900ms, crash: n1 }, { at: 13s, stop: { nodes: n2, restartAfter: 500ms } }',
    '{ at: 14s, partition: { groups: [[n1, n2, c1], [n3]] } }',
    '{ at: 14s, disk: { nodes: [n1, n2, n3], slowSync: 600ms } }',
    '{ at: 3s, clock: { nodes: [n1, n2], step: 60min } }',
    '{ at: 10s, clock: { nodes: [n1, n2, n3], step: -7s } }',
    `${PUT_BAD}, { at: 10s, clock: { nodes: [n1, n2, n3], step: -1ms } }`,
  ])('the check fails with the faults [%s]', (faults) => {
    expect(verdictOf(faults)).toBe(
      `fail: c1's write of "bad" failed in the client library at 15 s (stale), though a quorum was healthy`,
    );
  });

  test.each([
    '{ at: 14s, crash: n1 }, { at: 14500ms, pause: { nodes: n2, for: 1s } }',
    '{ at: 14s, crash: n1 }, { at: 14s, crash: { nodes: n2, restartAfter: 990ms } }',
    '{ at: 14s, partition: { groups: [[n1, n2], [n3, c1]] } }',
    '{ at: 14s, disk: { nodes: [n1, n2], slowSync: 800ms } }',
    '{ at: 14s, disk: { nodes: n1, full: true } }, { at: 14s, link: { to: n2, loss: 5% } }',
    '{ at: 3s, clock: { nodes: n1, step: 60min } }, { at: 4s, stop: n2 }',
    `${PUT_BAD}, { at: 10s, clock: { nodes: [n1, n2, n3], step: -7s } }`,
    '{ at: 14990ms, clock: { nodes: [n1, n2, n3], step: 60min } }',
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

  test('with a shorter timeout, a node gets 10 s to recover', () => {
    const faults = '{ at: 14s, crash: n1 }, { at: 6s, pause: { nodes: n2, for: 1s } }';
    expect(verdictOf(faults, '', 'replication: { timeout: 2s }')).toMatch(/^pass: /);
  });

  test.each([
    [2, /^fail: /],
    [300, /^pass: /],
  ])('a slowdown by %d excuses the error only if it causes long queues', (by, verdict) => {
    const faults = `{ at: 10s, slow: { nodes: [n1, n2], by: ${by} } }`;
    expect(verdictOf(faults, '', 'cpu: { perMessage: 1ms }')).toMatch(verdict);
  });

  test('a network that is too slow only for contended keys does not excuse the error', () => {
    expect(verdictOf('', 'network: { latency: 230ms }')).toMatch(/^fail: /);
  });

  test('the only acceptor of a repaired write excuses the error only if it is unhealthy', () => {
    jest.spyOn(LoneRounds.prototype, 'senderOf').mockReturnValue(3);
    expect(verdictOf('{ at: 14s, crash: n3 }')).toMatch(/^pass: /);
    expect(verdictOf('{ at: 14s, crash: n2 }')).toMatch(/^fail: /);
  });

  test('clocks excuse the error only if they were a majority while they were ahead', () => {
    const verdictWith = (aheadAt: string) => {
      const scenario = pinnedScenarioOf(`duration: 16s
cluster: { nodes: 6, later: [n6], preset: production }
workload: { clients: 1, libraryClients: 1, from: 2s, to: 2s, thinkTime: 1s, mix: { read: 100% } }
faults:
  - { at: 2s, start: n6 }
  - { at: ${aheadAt}, clock: { nodes: [n1, n2, n3], step: 2s } }
  - { at: 13400ms, plant: { nodes: [n1, n2, n3, n4, n5], key: bad, value: old } }
  - { at: 13500ms, clock: { nodes: [n1, n2, n3], step: -2s } }
  - { at: 15s, burst: { clients: [c1], keys: [bad, good], operations: [put] } }
expect: [healthyQuorumServes]`);
      return runScenario(scenario).expected[0]!.verdict.verdict;
    };
    expect([verdictWith('1s'), verdictWith('9s')]).toEqual(['pass', 'fail']);
  });

  test('background loss excuses the error', () => {
    expect(verdictOf('', 'network: { loss: 1% }')).toMatch(/^pass: /);
  });
});

describe('if a failover hides a round that stalls', () => {
  afterEach(() => jest.restoreAllMocks());

  function verdictWith(faults: string): string {
    jest.spyOn(Round.prototype, 'onReply').mockImplementation(function (this: Round, ...reply) {
      if (this.prepare.key !== 'hot' || Reflect.get(this, 'startedAt') > 3_500)
        onReply.apply(this, reply);
    });
    const scenario = pinnedScenarioOf(`duration: 10s
cluster: { nodes: 3, preset: production }
workload: { clients: 1, from: 2s, to: 2s, thinkTime: 1s, mix: { read: 100% } }
faults: [{ at: 3s, burst: { clients: [c1], keys: [hot] } }, ${faults}]
expect: [healthyQuorumServes]`);
    const { verdict, reason } = runScenario(scenario).expected[0]!.verdict;
    return `${verdict}: ${reason}`;
  }
  const onReply = Reflect.get(Round.prototype, 'onReply');

  test('the check fails', () => {
    expect(verdictWith('')).toMatch(/^fail: a round of consensus on "hot" failed on n\d at 8/);
  });

  test.each([
    ['hot', 'pass'],
    ['other', 'fail'],
  ])('after a burst of large values on the key %s, the verdict is %s', (key, verdict) => {
    const burst = `{ clients: [c1], keys: [${key}], operations: [put], valueSize: 20KB }`;
    expect(verdictWith(`{ at: 2s, burst: ${burst} }`).split(':')[0]).toBe(verdict);
  });

  test('an outage excuses the round, which does not count as a request', () => {
    expect(verdictWith('{ at: 6s, link: { loss: 1%, for: 1s } }')).toMatch(/, and none failed$/);
  });
});

describe('a read on a congested node that meets two restarts in turn', () => {
  afterEach(() => jest.restoreAllMocks());

  function verdictWith(action: string): string {
    const scenario = pinnedScenarioOf(`duration: 11s
cluster: { nodes: 3, preset: production, cpu: { perMessage: 1ms } }
network: { latency: 1ms..4ms }
workload: { clients: 1, ratePerClient: 60/s, from: 2s, to: 6s, keys: { count: 200, preload: true }, retries: 0, timeout: 7s, mix: { read: 100% } }
faults:
  - { at: 2500ms, slow: { nodes: [n1], by: 12, for: 600ms } }
  - { at: 4500ms, ${action}: { nodes: [n2], restartAfter: 100ms } }
  - { at: 4900ms, ${action}: { nodes: [n3], restartAfter: 300ms } }
expect: [healthyQuorumServes]`);
    return runScenario(scenario).expected[0]!.verdict.verdict;
  }

  test.each(['stop', 'crash'])('succeeds with %s, and must', (action) => {
    expect(verdictWith(action)).toBe('pass');
    jest.spyOn(QuorumCalls.prototype, 'onConnectionChanged').mockImplementation();
    expect(verdictWith(action)).toBe('fail');
  });
});
