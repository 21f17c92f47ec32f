import { runAsWritten } from '../../../../src/api/simulation/create-simulation';
import { scenarioOf } from '../../../support/yaml-files';

function runOf(text: string) {
  const { expected, measures } = runAsWritten(scenarioOf(text));
  return { verdicts: expected.map(({ verdict }) => verdict), measures };
}

test('a missed deadline fails, although the cluster recovers later', () => {
  const { verdicts } = runOf(`duration: 60s
cluster: { nodes: 3 }
faults: [{ at: 10s, crash: n3 }]
expect: [viewsAgree, { viewsAgree: { within: 5s } }]`);
  expect(verdicts.map(({ verdict }) => verdict)).toEqual(['pass', 'fail']);
  expect(verdicts[1]!.reason).toMatch(
    /^the views agreed only [\d.]+ s after the last fault at 10 s \(limit: 5 s\)$/,
  );
});

test('short pauses do not restart the deadline of a removal', () => {
  const { verdicts } = runOf(`duration: 60s
cluster: { nodes: 3 }
faults: [{ at: 10s, crash: n3 }, { every: 4s, pause: { nodes: [n1, n2], for: 1ms } }]
expect: [{ failedRemoved: { within: 5s } }]`);
  expect(verdicts).toMatchObject([{ verdict: 'fail', examined: 2 }]);
});

test('a restart that nobody noticed does not excuse a removal long afterward', () => {
  const { verdicts, measures } = runOf(`duration: 150s
cluster: { nodes: 2, membership: { protocol: heartbeat, incarnations: forgotten } }
faults:
  - { at: 2s, crash: { nodes: n2, restartAfter: 1ms } }
  - { at: 100s, link: { from: n2, cut: true } }
expect: [{ noFalseRemovals: { except: [n1] } }]`);
  expect(verdicts[0]!.reason).toMatch(/^n1 removed the live node n2/);
  expect(measures.falseRemovals).toBe(1 + (verdicts[0]!.excused?.['under `except`'] ?? 0));
});

test('the check and the measure of the load omit clients and downtime', () => {
  const { verdicts, measures } = runOf(`duration: 4s
cluster: { nodes: 5, coordinator: client, replication: { n: 3, r: 1, w: 1 } }
workload: { clients: 2, ratePerClient: 25/s, mix: { put: 100% } }
faults: [{ at: 1s, crash: [n1, n2] }]
expect: [{ messageLoad: { atMost: 99/s } }]`);
  const { examined, reason } = verdicts[0]!;
  const { kinds, perNodeSecond } = measures.load;
  expect(examined).toBeLessThan(kinds.reduce((sum, { sent }) => sum + sent, 0));
  expect(perNodeSecond.messages).toBe(examined! / measures.load.nodeSeconds);
  expect(reason).toBe(`${perNodeSecond.messages.toFixed(1)} messages per node every 1 s`);
});
