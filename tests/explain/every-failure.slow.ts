/** Every failure has an explanation, which agrees with the history and omits no disruption. */

import { Expectations } from '../../src/analysis/checks/expectations';
import { runToEnd } from '../../src/run/run-to-end';
import { ANOMALIES } from '../support/anomalies';
import { auditCheck } from '../support/audit-explanation';
import { explanationOf } from '../support/explained-runs';
import { scenarioOf } from '../support/yaml-files';

function auditFailures(yaml: string, seed: string): { checks: string[]; faults: string[] } {
  const scenario = scenarioOf(yaml, seed);
  const expectations = new Expectations(scenario);
  const results = expectations.finish(runToEnd(scenario, seed, expectations.sinks));
  for (const { verdict } of results) expect(verdict.reason).not.toMatch(/\bticks?\b/);
  const checks = results.flatMap(({ verdict }) =>
    verdict.verdict === 'fail' ? verdict.check : [],
  );
  return { checks, faults: checks.flatMap((check) => auditCheck(scenario, seed, check)) };
}

test.each(ANOMALIES)('$name', ({ fault }) => {
  const { checks, faults } = auditFailures(fault, '1');
  expect(checks).not.toEqual([]);
  expect(faults).toEqual([]);
});

/** Fails the checks that no anomaly fails, amid restarts, pauses and held messages. */
const ROUGH = `duration: 70s
cluster: { nodes: 5, replication: { n: 3, r: 1, w: 2 } }
workload: { clients: 2, ratePerClient: 2/s, keys: 3, retries: 0, to: 20s }
faults:
  - { at: 4s, pause: { nodes: n2, for: 8s } }
  - { at: 6s, link: { from: n1, hold: true, for: 3s } }
  - { at: 13s, crash: { nodes: [n1, n3, n4], restartAfter: 1s, wipe: true } }
  - { at: 15s, link: { from: n5, latency: 4s } }
  - { at: 16s, partition: { groups: [[n1, n2], [n3, n4, n5]] } }
  - { at: 22s, crash: n5 }
expect:
  - failedRemoved: { within: 1s }
  - replicated: { within: 1s }
  - availability: { atLeast: 100% }
  - messageLoad: { atMost: 1/s }
  - detectionTime: { all: 1s }
  - disseminationTime: { atMost: 1ms }
  - falseSuspicions: { atMost: 0 }
`;

test('the checks of a cluster under many faults', () => {
  const runs = ['1', '2'].map((seed) => auditFailures(ROUGH, seed));
  expect(runs.flatMap(({ faults }) => faults)).toEqual([]);
  const failed = new Set(runs.flatMap(({ checks }) => checks));
  expect(scenarioOf(ROUGH).expect.filter(({ check }) => !failed.has(check))).toEqual([]);
});

test('an acknowledged write that a power failure destroys', () => {
  const { fault } = ANOMALIES.find(({ name }) => name.startsWith('S16'))!;
  const yaml = fault.replace(/^expect:.*/ms, 'expect: [quorumsKeepAcknowledged]');
  expect(auditFailures(yaml, '1')).toEqual({ checks: ['quorumsKeepAcknowledged'], faults: [] });
});

test('a ring change that never finishes', () => {
  const yaml = `duration: 20s
cluster: { nodes: 5, ring: { policy: operator }, replication: { n: 3 } }
faults:
  - { at: 5s, removeOwner: n4 }
  - { at: 4s, pause: [n3, n4, n5] }
expect: [{ ringChangesFinish: { within: 1s } }]
`;
  expect(auditFailures(yaml, '1')).toEqual({ checks: ['ringChangesFinish'], faults: [] });
  expect(explanationOf(yaml, 'ringChangesFinish')).toContain('n3, n4 and n5 were paused at 4 s');
});
