/**
 * Explanations of stale reads whose coordinator used a different ring than the missed write did.
 */

import { runScenario } from '../../../src';
import { explainCheck } from '../../../src/explain/explain-failure';
import { runPasses } from '../../../src/explain/explain-run';
import { sectionOf } from '../../../src/explain/model/types';
import { ANOMALIES } from '../../support/anomalies';
import { explainedCheck } from '../../support/explained-runs';
import { scenarioOf } from '../../support/yaml-files';

type Check = 'quorumsMeet' | 'outcome' | 'acknowledgedWritesSurvive';

/** Returns a check's explanation, both as printed and with wrapped lines joined. */
function explainFile(file: string, check: Check) {
  const [{ lines } = { lines: [] }] = explainedCheck(scenarioOf(file), '1', check);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  return { lines, text: lines.join('\n').replace(/\n +(?=\S)/g, ' ') };
}

function faultOf(name: string): string {
  return ANOMALIES.find((anomaly) => anomaly.name.startsWith(name))!.fault;
}

function explainAnomaly(name: string, check: Check) {
  return explainFile(faultOf(name), check);
}

test('a read goes to a new owner that never received the key', () => {
  const { lines, text } = explainAnomaly('S23', 'outcome');
  expect(text).toContain('n1 sent the create to n2 at 6.592 s, using the initial ring.');
  expect(text).toMatch(
    /n1 sent the read to n4 at 19\.787 s, using ring epoch 2, which it adopted at 12\.563 s \(event \d+\)\. That ring has the initial owners plus n4\./,
  );
  expect(lines.find((line) => line.startsWith('12.563 s '))).toMatch(/ring 2/);
});

test('a coordinator uses an outdated ring', () => {
  const { text } = explainAnomaly('S12-old-ring', 'quorumsMeet');
  expect(text).toMatch(/n5 sent the put to n1, n2 and n3 at [\d.]+ s, using the initial ring\./);
  expect(text).toMatch(/n4 sent the read to n4, n1 and n2 at [\d.]+ s, using ring epoch 3/);
});

test('a ring description includes pending and removed owners', () => {
  const moving = faultOf('S13')
    .replace('r: 2, w: 2', 'r: 1, w: 1')
    .replace(/ +messages: .*\n/, '')
    .replace('for: 3s', 'for: 4s')
    .replace('15100ms..15900ms', '21900ms')
    .replace('20450ms..20600ms', '22100ms');
  expect(explainFile(moving, 'acknowledgedWritesSurvive').text).toMatch(
    /n2 sent the update to n1, n2, n3 and n4 at 21\.9 s, using ring epoch 2, .* has the initial owners, and is adding n4\./,
  );
  const gone = `duration: 30s
cluster: { nodes: 3, ring: { preset: dstore }, replication: { rebalance: false } }
faults: [{ at: 12s, removeOwner: n2 }]
workload:
  operations:
    - { at: 8s, operation: create, key: cart, value: v0, coordinator: n1 }
    - { at: 20s, operation: read, key: cart, coordinator: n1 }
expect: [acknowledgedWritesSurvive]
`;
  expect(explainFile(gone, 'acknowledgedWritesSurvive').text).toMatch(
    /n1 sent the read to n3 at 20 s, using ring epoch 2, .* has the initial owners minus n2\./,
  );
});

test('a read that contacts fewer replicas of the same ring does not blame the ring', () => {
  const file = `duration: 12s
cluster:
  nodes: 3
  ring: { policy: operator }
  replication: { n: 3, r: 1, w: 1, readFrom: quorum }
faults: [{ at: 7s, partition: { groups: [[n1], [n2, n3]] } }]
workload:
  operations:
    - { at: 8s, operation: create, key: cart, value: v0, coordinator: n1 }
    - { at: 9s, operation: read, key: cart, coordinator: n2 }
expect: [acknowledgedWritesSurvive]
`;
  const { text } = explainFile(file, 'acknowledgedWritesSurvive');
  expect(text).toContain('The read is stale');
  expect(text).not.toMatch(/had changed|different replicas/);
});

test('two nodes each own the same token in their own views', () => {
  const { lines, text } = explainAnomaly('S24', 'quorumsMeet');
  expect(text).toMatch(
    /n8 sent the create to n8 at [\d.]+ s, using the ring derived from its own membership view\./,
  );
  expect(text).toMatch(
    /n34 sent the read to n34 at [\d.]+ s, using the ring derived from its own membership view\./,
  );
  expect(lines.join('\n')).not.toMatch(/ring \d/);
});

test.each<[string, Check]>([
  ['S01', 'acknowledgedWritesSurvive'],
  ['S10', 'acknowledgedWritesSurvive'],
])('%s has no ring section, because both coordinators used the same ring', (name, check) => {
  expect(explainAnomaly(name, check).text).not.toMatch(
    /contacted different replicas|using (the initial |the )?ring/,
  );
});

describe('the first screen of a read that went to other replicas', () => {
  const headlineOf = (file: string, check: Check) => {
    const scenario = scenarioOf(file);
    const passes = explainCheck(scenario, check, { reruns: false });
    const [{ explanation } = { explanation: [] }] = runPasses({ scenario, seed: '1' }, passes);
    return sectionOf(explanation, 'headline')!.text;
  };
  const lonePut = (policy: string, faults: string) => `duration: 16s
cluster:
  nodes: 5
  membership: { fail: 3s, remove: 6s }
  ring: { policy: ${policy}, hash: murmur3, tokens: 1, pending: none }
  replication: { n: 1, r: 1, w: 1 }
workload:
  operations:
    - { at: 4s, operation: put, key: pear, value: brown }
    - { at: 15s, operation: read, key: pear, coordinator: n2 }
faults: [${faults}]
expect: [acknowledgedWritesSurvive]`;

  test.each([
    ['auto', '{ at: 5s, crash: n1 }', 'down'],
    ['auto', '{ at: 5s, pause: n1 }', 'paused'],
    ['operator', '{ at: 5s, crash: n1 }, { at: 6s, removeOwner: n1 }', 'down'],
  ])('names the outage of the only copy under `%s`, after %s', (policy, faults, state) => {
    const text = headlineOf(lonePut(policy, faults), 'acknowledgedWritesSurvive');
    expect(text).toContain(`n1 had the only copy, but had been ${state} since 5 s`);
    expect(text).not.toContain('own membership view');
  });

  test('names the removal of a holder that was running', () => {
    const file = lonePut('auto', '{ at: 5s, partition: { groups: [[n1], [n2, n3, n4, n5]] } }');
    const { events } = runScenario(scenarioOf(file), { seed: '1' });
    const [removal] = events.where({ kind: 'removed', node: 'n2', member: 'n1' });
    const text = headlineOf(file, 'acknowledgedWritesSurvive');
    expect(text).toContain(
      `The read skipped n1, which n2 had removed from its view at ${removal!.time / 1000} s (event ${removal!.id}).`,
    );
    expect(text).not.toContain('only copy');
  });

  // The catalog's second scenario of each anomaly shows that its setting is the one to blame.
  test.each<[string, Check, string]>([
    ['S12-ring-changes-at-once', 'quorumsMeet', 'ring.pending: none'],
    ['S12-old-ring', 'quorumsMeet', 'ring.epochCheck: off'],
    ['S13', 'acknowledgedWritesSurvive', 'ring.streamFrom: any'],
    ['S23', 'outcome', 'replication.rebalance: false'],
  ])('of %s names the setting that allows it', (name, check, setting) => {
    expect(headlineOf(faultOf(name), check).match(/`.*?`/g)).toEqual([`\`${setting}\``]);
  });

  test('names no setting if the replicas of the key have not changed', () => {
    expect(headlineOf(faultOf('S01'), 'acknowledgedWritesSurvive')).not.toContain('`');
  });
});
