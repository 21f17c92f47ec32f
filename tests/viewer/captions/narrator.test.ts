import type { EventFilter } from '../../../src/history/history';
import { buildColumns } from '../../../src/viewer/data/event-columns';
import { Narrator } from '../../../src/viewer/worker/captions/narrator';
import { viewedRun } from '../worker/viewed-run';

/**
 * Returns the caption of each event that matches. With the course's hash, `apple` is on n6, n4 and
 * n5, and n1 comes next.
 */
function captions(filter: EventFilter, cluster: string, faults: string, more = '', most = 1) {
  const { history, run, timers } = viewedRun(`duration: 20s
cluster: { nodes: 6, ${cluster} }
network: { latency: 20ms }
workload: { operations: [{ at: 3s, operation: put, key: apple, value: red, coordinator: n4 }, ${more}] }
faults: [${faults}]`);
  const narrator = new Narrator(history, run, timers);
  const { end } = buildColumns(history);
  return history
    .where(filter)
    .slice(0, most)
    .map(({ id, kind }) => {
      const { what, why } = narrator.tell({
        narrate: id - 1,
        until: kind === 'sent' ? end[id - 1]! : id - 1,
      });
      return `${what} ${why}`.trim();
    });
}

function narrate(filter: EventFilter, cluster: string, faults: string, more = ''): string {
  return captions(filter, cluster, faults, more)[0]!;
}

const AUTO = 'membership: { fail: 2s, remove: 4s }, replication: { n: 3 }, ring: auto';
const MISSED = '{ at: 2900ms, partition: { groups: [n5, [n1, n2, n3, n4, n6]], for: 3s } }';
const COPY = { kind: 'copied' } as const;

test('names the change of the ring that moved a key, there and back', () => {
  const faults = '{ at: 4s, crash: n6 }, { at: 14s, start: n6 }';
  expect(narrate(COPY, AUTO, faults)).toMatch(
    /, n1 stored a copy of "apple" from (n\d)\. At [\d.]+ s, \1 removed n6\. In \1's ring, n1 is now among the first 3 nodes clockwise from the key, so the key moves from n6, n4 and n5 to n4, n5 and n1\.$/,
  );
  expect(narrate({ kind: 'handedOff' }, AUTO, faults)).toMatch(
    /, n1 dropped its copy of "apple".* At 1[45].* n6.* n1 is no longer .* from n4, n5 and n1 to n6, n4 and n5\.$/,
  );
});

test.each([
  [
    'a higher incarnation',
    AUTO,
    '{ at: 8s, crash: { nodes: n5, wipe: true } }, { at: 8500ms, start: n5 }',
    '',
  ],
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

test('says that a probe failed, and what was really the matter', () => {
  const faults = '{ at: 5s, pause: { nodes: n2, for: 4s } }';
  expect(narrate({ kind: 'suspected' }, 'membership: swim, replication: {}', faults)).toMatch(
    /, (n\d) suspected n2\. n2 did not answer \1's probe in time\. n2 was only paused\.$/,
  );
});

test('names the faults, and not their steps', () => {
  const faults = `{ at: 1s, id: p, partition: { groups: [n1, [n2, n3]] } }, { at: 2s, heal: p },
    { at: 4s, partition: { groups: [n1, n2, n3] } },
    { at: 5s, partition: { groups: [[n1, n2], n4], oneWay: true } },
    { at: 6s, link: { from: n5, to: n6, loss: 30%, for: 1s } }`;
  expect(captions({ kind: 'changed' }, AUTO, faults, '', 9)).toEqual([
    'At 1 s, n1 was cut off from n2 and n3.',
    'At 2 s, n1 was no longer cut off from n2 and n3.',
    'At 4 s, the network was split into 3 groups.',
    'At 5 s, messages from n1 and n2 to n4 were blocked.',
    'At 6 s, a fault began: 30% loss from n5 to n6.',
    'At 7 s, a fault ended: 30% loss from n5 to n6.',
  ]);
});

const CUT = (node: string, others: string) =>
  `{ at: 4s, id: ${node}, partition: { groups: [${node}, [${others}]] } }`;
const CUT_N2 = CUT('n2', 'n1, n3, n4, n5, n6');

test.each([
  [
    { kind: 'changed', time: 5000 },
    AUTO,
    `${CUT('n1', 'n2, n3, n4, n5, n6')}, ${CUT_N2}, { at: 5s, heal: n1 }`,
    'At 5 s, n1 was no longer cut off from n3, n4, n5 and n6. Another partition still separated n1 from n2.',
  ],
  [
    { kind: 'removed', node: 'n2' },
    `${AUTO}, later: [n6]`,
    '{ at: 4s, crash: n1 }, { at: 5s, start: n6 }',
    'n6 knew no other member, and could not join through the introducer n1.',
  ],
  [
    { kind: 'completed', node: 'n2' },
    AUTO,
    CUT_N2,
    'failed: no quorum. It needed 2 answers, but n2 had only n2 on its ring. n1, n3, n4, n5 and n6 were running, but cut off from n2.',
  ],
  [
    { kind: 'returned', node: 'n5' },
    AUTO,
    `${CUT_N2}, { at: 12s, heal: n2 }`,
    /n5 saw a higher incarnation of (.*)\. Another node had removed \1, and a removed node raises/,
  ],
] as const)('gives the reason for %j', (filter, cluster, faults, words) => {
  const write = '{ at: 11s, operation: put, key: apple, value: x, coordinator: n2 }';
  expect(narrate(filter, cluster, faults, write)).toMatch(words);
});

test.each([
  ['read', 'for "apple"', 'read of "apple" through n4 failed'],
  [
    'put, value: x',
    'to set "apple" to "x"',
    'write of "apple" through n4 may or may not have taken effect',
  ],
])('follows a %s that lacks a quorum', (operation, request, verdict) => {
  const faults = '{ at: 4s, crash: n6 }, { at: 4s, partition: { groups: [n5, n4] } }';
  const more = `{ at: 5s, operation: ${operation}, key: apple, coordinator: n4 }`;
  const filter = { kind: ['invoked', 'completed'], time: { from: 5000 } } as const;
  expect(captions(filter, 'replication: { n: 3, timeout: 1s }', faults, more, 2)).toEqual([
    `n4 asks n6 and n5 ${request}. It needs 2 answers.`,
    `At 6 s, the ${verdict}: no quorum. It needed 2 answers, but only n4 answered. n6 was down. n5 was running, but cut off from n4.`,
  ]);
});

test('does not blame a client that coordinates', () => {
  const { history, run, timers } = viewedRun(`duration: 9s
cluster: { nodes: 3, coordinator: client, replication: { timeout: 1s } }
workload: { clients: 1, keys: 1, thinkTime: 1s, timeout: 2s }
faults: [{ at: 3s, crash: [n2, n3] }]`);
  const { id } = history.where({ kind: 'completed', reason: 'no quorum' })[0]!;
  expect(new Narrator(history, run, timers).tell({ narrate: id - 1 }).why).toMatch(
    /^It needed 2 answers, but only n1 answered\. n\d and n\d were down\.$/,
  );
});

test('says what the messages of SWIM carry, and what they will change', () => {
  const filter = { kind: 'sent', time: { from: 5000 } } as const;
  const faults = '{ at: 5s, pause: { nodes: n2, for: 3s } }, { at: 14s, crash: n3 }';
  const all = captions(filter, 'membership: swim, replication: {}', faults, '', 130).join('\n');
  for (const caption of [
    /^(n\d) asks (n\d) whether it is alive\. It carries no news about members\. At .*, \2 will reply\.$/m,
    /tells (n\d) that its probe was answered\..* \1 will stop its timers for n\d\.$/m,
    /^n\d asks n\d to probe n2\./m,
    /It carries the news that n2 is suspected \(incarnation 0\)\. At .* will suspect n2/,
    /n2 will update its entry for n2 \(incarnation 0 → 1\)/,
    /n2 is alive \(incarnation 1\)\. At .* stop suspecting n2/,
  ])
    expect(all).toMatch(caption);
});

test('says what becomes of a request', () => {
  const filter = { kind: 'sent', type: 'replicaRequest' } as const;
  const [dropped, , applied] = captions(filter, AUTO, '{ at: 2999ms, crash: n6 }', '', 3);
  expect([dropped, applied]).toEqual([
    'n4 asks n6 to set "apple" to "red". It is dropped: n6 is down.',
    'n4 asks n5 to set "apple" to "red". At 3.02 s, n5 will apply the write of "apple" and reply.',
  ]);
});
