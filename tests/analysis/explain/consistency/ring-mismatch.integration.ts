/**
 * Explanations of stale reads whose coordinator used a different ring than the missed write did.
 */

import { ANOMALIES } from '../../../support/anomalies';
import { explainedCheck } from '../../../support/explained-runs';
import { scenarioOf } from '../../../support/yaml-files';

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
