import { runScenario } from '../../../../src';
import { auditCheck } from '../../../support/audit-explanation';
import { pinnedScenarioOf } from '../../../support/pinned-settings';

const SLOW_REPAIR = `duration: 60s
cluster: { nodes: 5, ring: auto, replication: { n: 3 } }
workload: { clients: 1, ratePerClient: 4/s, keys: 5, to: 55s }
faults: [{ at: 10s, crash: n3 }]
`;

const UNCHECKED = `duration: 20s
cluster: { nodes: 1, replication: { n: 1, r: 1, w: 1 }, storage: { kind: log, checksum: false } }
workload: { operations: [{ at: 5s, operation: put, key: k, value: ${'v'.repeat(300)} }, { at: 12s, operation: read, key: k }] }
faults: [{ at: 8s, crash: { nodes: n1, restartAfter: 1s } }`;
const ROT = '{ at: 7s, disk: { nodes: n1, rot: log, bytes: [200, 200] } }';

test.each([
  [
    'a value whose replicas are all wiped',
    `duration: 90s
cluster: { nodes: 7, replication: { n: 3 } }
workload: { operations: [{ at: 5s, operation: put, key: k, value: v }] }
faults: [{ at: 10s, crash: { replicas: 3, of: k, wipe: true } }]
expect: [{ replicated: { copies: 3 } }]`,
    'fail: 3 of the live nodes must store "k"',
  ],
  [
    'values that Redis commands wrote',
    `duration: 30s
cluster: { nodes: 3, preset: production }
workload: { clients: 1, libraryClients: 1, ratePerClient: 10/s, keys: 5, to: 10s, mix: {change: 100%}, operations: [{at: 2s, operation: put, key: k, value: v}] }
faults: [{at: 3s, pause: n3}]
expect: [{ replicated: { within: 1s } }]`,
    'fail: n3 lacks',
  ],
  [
    'two copies without the primary',
    `duration: 90s
cluster: { nodes: 3, replication: { n: 3 } }
workload: { operations: [{ at: 5s, operation: put, key: k, value: v }] }
faults: [{ at: 4s, link: { to: {replica: primary, of: k}, messages: [replicaRequest], cut: true, for: 3s } }]
expect: [{ replicated: { copies: 2 } }]`,
    'pass',
  ],
  [
    'replicas that are all down',
    `duration: 90s
cluster: { nodes: 3, replication: { n: 3 } }
workload: { operations: [{ at: 5s, operation: put, key: k, value: v }] }
faults: [{ at: 10s, crash: [n1, n2, n3] }]
expect: [replicasAgree]`,
    'unknown: no keys to check (excused: 1 that no live node stores)',
  ],
  [
    'attempts that timed out',
    `duration: 10s
cluster: { nodes: 3, replication: { n: 3, dedupe: false } }
workload: { clients: 1, thinkTime: 100ms, keys: 1, mix: { put: 100% }, from: 5s, to: 5500ms }
faults: [{ at: 4s, link: { messages: [replicaReply], cut: true, for: 2s } }]
expect: [oneVersionPerRequest]`,
    'fail: request 1 of client 1 (put) was applied as two',
  ],
  [
    'a second damage to a key',
    `duration: 40s
cluster: { nodes: 3, replication: {n: 3}, storage: {kind: log} }
workload: { operations: [{ at: 3s, operation: put, key: k, value: v },{ at: 4s, operation: put, key: j, value: v }, { at: 10s, operation: put, key: k, value: w }, { at: 11s, operation: put, key: j, value: w }, {at: 30s, operation: read, key: k}] }
faults: [{at: 5s, disk: {nodes: n1, rot: log, bytes: [20,30]}}, {at: 6s, crash: {nodes: n1, restartAfter: 1s}}, {at: 9s, crash: n1}, {at: 12s, disk: {nodes: [n1,n2,n3], rot: log, bytes: [20,30]}}, {at: 13s, crash: {nodes: [n2,n3], restartAfter: 1s}}, {at: 14s, start: n1}]
expect: [damageIsNotHidden]`,
    'fail: a read of "k" returned nothing',
  ],
  [
    'a weak quorum during a ring change',
    `duration: 60s
cluster: { nodes: 4, replication: { n: 3, r: 1, w: 1 }, ring: {pending: slot} }
workload: { operations: [{ at: 5s, operation: put, key: k, value: old, quorum: 3 }, { at: 11s, operation: put, key: k, value: new, coordinator: n1 }, {at: 12s, operation: read, key: k, coordinator: n3}] }
faults: [{at: 6s, link: {messages: [ringStreamed], cut: true}}, {at: 7s, removeOwner: n4}, {at: 10s, partition: {groups: [[n1,n2,n4],[n3]]}}]
expect: [quorumsKeepAcknowledged]`,
    'fail: a read quorum',
  ],
  [
    'an attempt that only a hint delivered',
    `duration: 70s
cluster: { nodes: 3, replication: { n: 1, r: 1, w: 1, hints: { window: 100s }, quorum: sloppy } }
workload: { clients: 1, ratePerClient: 8/s, from: 39s, to: 41s, keys: 100, mix: { put: 100% }, backoff: 15s }
faults: [{ at: 4s, crash: { nodes: n2, restartAfter: 39s } }]
expect: [oneVersionPerRequest]`,
    'was applied as two separate writes',
  ],
  ...['replication: { quorum: sloppy, hints: {} }', 'ring: auto, replication: {}'].map((store) => [
    `a quorum outside the key's replicas, with ${store}`,
    `duration: 60s
cluster: { nodes: 5, ${store} }
workload: { operations: [{ at: 5s, operation: put, key: k, value: v }, { at: 50s, operation: read, key: k, coordinator: n1 }] }
faults: [{ at: 7s, partition: { groups: [[n1, n2], [n3, n4, n5]] } }]
expect: [quorumsKeepAcknowledged]`,
    'fail: the quorum of a read on n1 lacked',
  ]),
  ...['replicated', 'quorumsMeet', 'quorumsKeepAcknowledged', 'storageKeepsAcknowledged'].flatMap(
    (check) => [
      [
        `a corrupt value, for ${check}`,
        `${UNCHECKED}, ${ROT}]\nexpect: [${check}]`,
        'unknown: n1 recovered a corrupt value of "k"',
      ],
      [
        `an intact value without a checksum, for ${check}`,
        `${UNCHECKED}]\nexpect: [${check}]`,
        'pass',
      ],
    ],
  ),
  ...['replicated', 'replicasAgree'].flatMap((check) => [
    [
      `a late repair, for ${check}`,
      `${SLOW_REPAIR}expect: [${check}: { within: 1s }]`,
      'fail: until',
    ],
    [`a timely repair, for ${check}`, `${SLOW_REPAIR}expect: [${check}: { within: 30s }]`, 'pass'],
  ]),
])('judges %s', (_, text, expected) => {
  const scenario = pinnedScenarioOf(text);
  const { check, verdict, reason } = runScenario(scenario, { seed: '1' }).expected[0]!.verdict;
  expect(`${verdict}: ${reason}`).toContain(expected);
  // A Redis command has no operation whose attempts `explain` could follow.
  if (verdict === 'fail' && scenario.cluster.preset === undefined)
    expect(auditCheck(scenario, '1', check)).toEqual([]);
});
