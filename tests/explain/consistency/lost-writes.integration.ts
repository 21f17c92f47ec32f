/** Explanations of acknowledged writes that replicas did not keep, and of uncounted replies. */

import { explainedCheck } from '../../support/explained-runs';
import { ANOMALIES } from '../../support/anomalies';
import { pinnedScenarioOf } from '../../support/pinned-settings';

function textOf(file: string, check: string): string {
  const [{ lines } = { lines: [] }] = explainedCheck(pinnedScenarioOf(file), '1', check);
  return lines.join('\n').replace(/\n +(?=\S)/g, ' ');
}

/** The first writer's clock is 20 s ahead. */
function clockAhead(first: string, second: string): string {
  return `duration: 20s
cluster: { nodes: 3, replication: {} }
faults: [{ at: 5s, clock: { nodes: n1, step: 20s } }]
workload:
  operations:
    - { at: 6s, operation: put, key: other, value: x, coordinator: n1 }
    - { at: 6s, operation: put, key: k, value: zero, coordinator: n2 }
    - { at: 7s, ${first}, key: k, coordinator: n1 }
    - { at: 8s, ${second}, key: k, coordinator: n2 }
    - { at: 10s, operation: read, key: k, coordinator: n3 }
expect: [acknowledgedWritesSurvive, deletesStayDeleted]
`;
}

test('a write that loses to an earlier write with a higher timestamp', () => {
  const file = clockAhead('operation: put, value: one', 'operation: put, value: two');
  const text = textOf(file, 'acknowledgedWritesSurvive');
  expect(text).toMatch(
    /returned "one"\. The read is stale: n2's put of "k" \(request 4\) with value "two" was acknowledged at [\d.]+ s \(event \d+\) but lost to "one", which has a higher timestamp \(27000\)\./,
  );
  expect(
    text.match(/n\d: received the request at [\d.]+ s and ignored it in favor of "one", which/g),
  ).toHaveLength(3);
  expect(text).not.toContain('applied it');
});

test('a delete that loses, or wins, because of clock skew', () => {
  const file = clockAhead('operation: put, value: one', 'operation: delete');
  expect(textOf(file, 'deletesStayDeleted')).toContain(
    'ignored it in favor of "one", which has a higher timestamp (27000)',
  );
  const other = clockAhead('operation: delete', 'operation: put, value: two');
  expect(textOf(other, 'acknowledgedWritesSurvive')).toContain(
    'lost to a delete (request 3), which has a higher timestamp (27000)',
  );
});

function anomalyText(name: string, check: string): string {
  return textOf(ANOMALIES.find((anomaly) => anomaly.name === name)!.fault, check);
}

test('a tombstone that is purged before an older copy arrives', () => {
  expect(anomalyText('S08-resurrection', 'deletesStayDeleted')).toMatch(
    /n1 had stored it, but purged the tombstone at [\d.]+ s \(event \d+\), when the grace period expired\. n1 then received an older copy from n3 at [\d.]+ s \(event \d+\)\. n3 had not received the write: the request was dropped/,
  );
});

test('an acknowledged write that every replica loses in a power failure', () => {
  const text = anomalyText('S16-power-loss', 'acknowledgedWritesSurvive');
  expect(text).toMatch(
    /it missed n\d's create of "k" \(request 1\) with value "first", which was acknowledged at [\d.]+ s/,
  );
  expect(text).toMatch(
    /had stored it, but did not recover it at .*, after losing power at .* with `fsync: never`/,
  );
});

/** n4 is replacing n1 as a replica of `k80`, and the links to one of them are cut. */
function moving(pending: string, cut: string): string {
  return `duration: 70s
cluster:
  nodes: 4
  later: [n4]
  ring: { hash: murmur3, pending: ${pending}, streamFrom: replaced, epochCheck: on }
  replication: {}
workload: { operations: [{ id: w, at: 62s, operation: put, key: k80, value: b, coordinator: n3 }] }
faults:
  - { at: 30s, start: n4 }
  - { at: 59s, link: { ${cut}, cut: true } }
  - { at: 60s, addOwner: { node: n4, by: n3 } }
  - { at: 61s, crash: n2 }
expect: [{ outcome: { operation: w, is: ok } }]
`;
}

test('a pending replica and the replica that it replaces count as one acknowledgment', () => {
  expect(textOf(moving('slot', 'to: n4'), 'outcome')).toContain(
    'but received 2, of which n1 counts only together with n4, its pending replacement.',
  );
  expect(textOf(moving('slot', 'to: n1'), 'outcome')).toContain(
    'but received 2, of which n4 counts only together with n1, which it is replacing.',
  );
});

test('a quorum raised by pending replicas is explained', () => {
  expect(textOf(moving('inflate', 'to: n4'), 'outcome')).toContain(
    'It needed 3 acknowledgments (2, plus 1 for each pending replica: n4) but received 2.',
  );
});
