import { type EventFilter, History } from '../../../src/history/history';
import { drive } from '../../../src/run/drive';
import { runAndCheck } from '../../../src/run/run-and-check';
import { simulated } from '../../../src/run/sources/simulated';
import { Narrator } from '../../../src/viewer/worker/narrator';
import { scenarioOf } from '../../support/yaml-files';

/** With the course's hash, `apple` is on n6, n4 and n5, and n1 comes next. */
function narrate(filter: EventFilter, cluster: string, faults: string, more = ''): string {
  const scenario = scenarioOf(`duration: 20s
cluster: { nodes: 6, ${cluster} }
network: { latency: 20ms }
workload: { operations: [{ at: 3s, operation: put, key: apple, value: red, coordinator: n4 }, ${more}] }
faults: [${faults}]`);
  const history = new History('messages');
  const source = simulated({ scenario, seed: '1' });
  const { run } = drive(runAndCheck(scenario, source, [history]));
  const narrator = new Narrator(history, run, source);
  const index = history.where(filter)[0]!.id - 1;
  const { what, why } = narrator.tell(index);
  const work = narrator.explain(index);
  let step = work.next();
  while (step.done !== true) step = work.next();
  return `${what}. ${why}${step.value}`;
}

const AUTO = 'membership: { fail: 2s, remove: 4s }, replication: { n: 3 }, ring: auto';
const MISSED = '{ at: 2900ms, partition: { groups: [n5, [n1, n2, n3, n4, n6]], for: 3s } }';
const COPY = { kind: 'copied' } as const;

test('names the change of the ring that moved a key, there and back', () => {
  const faults = '{ at: 4s, crash: n6 }, { at: 14s, start: n6 }';
  expect(narrate(COPY, AUTO, faults)).toMatch(
    /^n1 stored a copy of "apple" from (n\d)\. At [\d.]+ s, \1 removed n6\. In \1's ring, n1 is now among the first 3 nodes clockwise from the key, so the key moves from n6, n4 and n5 to n4, n5 and n1\.$/,
  );
  expect(narrate({ kind: 'handedOff' }, AUTO, faults)).toMatch(
    /^n1 dropped "apple".* At 1[45].* n6.* n1 is no longer .* from n4, n5 and n1 to n6, n4 and n5\.$/,
  );
});

test.each([
  ['restarts', AUTO, '{ at: 8s, crash: { nodes: n5, wipe: true } }, { at: 8500ms, start: n5 }', ''],
  ['hinted handoff', 'replication: { n: 3, hints: {} }', MISSED, ''],
  ['anti-entropy', 'replication: { n: 3, antiEntropy: { every: 2s } }', MISSED, ''],
  [
    'read repair',
    'replication: { n: 3, r: 3, readRepair: blocking }',
    MISSED,
    '{ at: 12s, operation: read, key: apple }',
  ],
  [
    'streaming',
    'later: [n5], replication: { n: 3 }, ring: { policy: operator, pending: slot }',
    '{ at: 4s, start: n5 }, { at: 8s, addOwner: n5 }',
    '',
  ],
])('tells a copy that is due to %s from the others', (cause, cluster, faults, more) => {
  expect(narrate({ ...COPY, node: 'n5' }, cluster, faults, more)).toContain(cause);
});

test('says which probe failed, and why', () => {
  const faults = '{ at: 5s, pause: { nodes: n2, for: 4s } }';
  expect(narrate({ kind: 'suspected' }, 'membership: swim, replication: {}', faults)).toMatch(
    /^n\d suspected n2\. n2 did not answer its probe in time\..*n2 was paused/,
  );
});

test('says that a partition has healed', () => {
  const faults = '{ at: 1s, id: p, partition: { groups: [n1, n2] } }, { at: 2s, id: h, heal: p }';
  expect(narrate({ kind: 'changed', step: 'h' }, AUTO, faults)).toBe('step "p" healed. ');
});
