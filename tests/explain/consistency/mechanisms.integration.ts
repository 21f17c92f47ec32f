/** The headline gives the mechanism of a failure, and ignores a decoy on the same nodes. */

import { sectionOf } from '../../../src/explain/model/types';
import { ANOMALIES } from '../../support/anomalies';
import { explainedCheck, explanationOf } from '../../support/explained-runs';
import { pinnedScenarioOf } from '../../support/pinned-settings';

const OLD = '{ at: 8s, operation: put, key: k, value: a, coordinator: n2 }';
const PUT = '{ at: 10s, operation: put, key: k, value: b, coordinator: n1 }';
const READ = '{ at: 20s, operation: read, key: k, coordinator: n3 }';
const STALE = 'acknowledgedWritesSurvive';

interface Case {
  readonly name: string;
  readonly cluster: string;
  readonly operations: readonly string[];
  readonly faults: readonly string[];
  readonly check: string;
  readonly why: RegExp;
}

const CASES: readonly Case[] = [
  {
    name: 'a crash, not the pauses that follow it',
    cluster: 'replication: { r: 1, w: 1, rebalance: false }',
    operations: [OLD, PUT, READ],
    faults: [
      'id: real, at: 9s, crash: { nodes: n3, restartAfter: 2s }',
      'id: decoy, at: 14s, pause: { nodes: n3, for: 1s }',
      'id: decoy2, at: 16s, pause: { nodes: n3, for: 1s }',
    ],
    check: STALE,
    why: /dropped at 10\.001 s because n3 crashed at 9 s \(event \d+, step "real"\)\./,
  },
  {
    name: 'a wipe after a hint had repaired the replica',
    cluster: 'replication: { hints: {} }, storage: { kind: log }',
    operations: [PUT, READ],
    faults: [
      'id: decoy, at: 9s, crash: { nodes: n3, restartAfter: 2s }',
      'id: real, at: 15s, crash: { nodes: [n1, n2, n3], wipe: true, restartAfter: 500ms }',
    ],
    check: STALE,
    why: /n3 had received it as a hint from n1 and n1 had stored it, but they restarted at 15\.5 s .* wiped by step "real"\./,
  },
  {
    name: 'a wipe of a replica that had missed the write anyway',
    cluster: 'replication: { rebalance: false }',
    operations: [PUT, READ],
    faults: [
      'id: decoy, at: 9s, link: { to: n3, cut: true, for: 2s }',
      'id: real, at: 15s, crash: { nodes: [n1, n2, n3], wipe: true, restartAfter: 500ms }',
    ],
    check: STALE,
    why: /n3 restarted at 15\.5 s .* wiped by step "real"/,
  },
  {
    name: 'a slow disk',
    cluster: 'replication: { r: 1, w: 1 }, storage: { kind: log }',
    operations: [PUT, READ.replace('20s', '10500ms')],
    faults: [
      'id: real, at: 9s, disk: { nodes: [n2, n3], slow: 2s }',
      'id: decoy, at: 10200ms, link: { from: n1, to: n3, latency: 1s }',
    ],
    check: STALE,
    why: /n3 had received the write at 10\.001 s but had not stored it \(its disk was slowed by step "real"\)/,
  },
  {
    name: 'a fast clock',
    cluster: 'replication: {}',
    operations: [OLD, PUT, READ],
    faults: [
      'id: real, at: 7s, clock: { nodes: n2, step: 5s }',
      'id: decoy, at: 9s, clock: { nodes: n1, step: -100ms }',
    ],
    check: STALE,
    why: /n2 stamped the winner at 8 s with a wrong time \(step "real" at 7 s: clock on n2 was set 5 s ahead\)\.$/,
  },
  {
    name: 'a slow clock',
    cluster: 'replication: {}',
    operations: [OLD, PUT, READ],
    faults: [
      'id: decoy, at: 7s, clock: { nodes: n2, step: 100ms }',
      'id: real, at: 9s, clock: { nodes: n1, step: -4s }',
    ],
    check: STALE,
    why: /\)\. n1 stamped the loser at 10 s with a wrong time \(step "real" at 9 s: clock on n1 was set 4 s back\)\.$/,
  },
  {
    name: 'a hint that was lost with its disk',
    cluster: 'ring: { policy: operator }, replication: { hints: {}, rebalance: false }',
    operations: [PUT],
    faults: [
      'id: real, at: 9s, crash: { nodes: n3, restartAfter: 6s }',
      'id: real2, at: 13s, crash: { nodes: n1, wipe: true, restartAfter: 1s }',
      'id: decoy, at: 16s, pause: { nodes: n3, for: 1s }',
    ],
    check: 'replicated: { within: 3s }',
    why: /n3 crashed at 9 s .* n1 had a hint for n3, but restarted .* wiped by step "real2"\./,
  },
  {
    name: 'a replica that stays down',
    cluster: 'replication: {}',
    operations: [PUT],
    faults: [
      'id: decoy, at: 9s, crash: { nodes: n2, restartAfter: 500ms }',
      'id: real, at: 15s, crash: n3',
    ],
    check: 'replicated: { copies: 3, within: 3s }',
    why: /^n3 had been down since 15 s \(event \d+, step "real"\)\.$/,
  },
  {
    name: 'a replica that was repaired too late',
    cluster: 'replication: { r: 1, hints: {} }',
    operations: [PUT],
    faults: [
      'id: real, at: 9s, link: { to: n3, cut: true, for: 3s }',
      'id: decoy, at: 9s, link: { to: n2, latency: 20ms, for: 3s }',
    ],
    check: 'quorumsKeepAcknowledged',
    why: /^The check found that a read quorum \(n3\) lacked .* at 10\.021 s\. n3 had not received the write: .* \(link cut by step "real"\)\.$/,
  },
  {
    name: 'a ring change without a majority',
    cluster: 'ring: { policy: operator }, replication: { n: 2 }',
    operations: [PUT],
    faults: [
      'id: decoy, at: 6s, pause: { nodes: n3, for: 500ms }',
      'id: real, at: 7s, crash: [n2, n3]',
      'at: 8s, removeOwner: { node: n2, by: n1 }',
    ],
    check: 'ringChangesFinish: { within: 5s }',
    why: /no majority .* n2 and n3 had been down since 7 s \(event \d+, step "real"\)\./,
  },
  {
    name: 'a ring that does not reach a node',
    cluster: 'ring: { policy: operator }, replication: { n: 2 }',
    operations: [PUT],
    faults: [
      'id: real, at: 7s, link: { to: n3, cut: true }',
      'id: decoy, at: 8s, pause: { nodes: n3, for: 1s }',
      'at: 8s, removeOwner: { node: n2, by: n1 }',
    ],
    check: 'ringChangesFinish: { within: 5s }',
    why: /has not reached every node.* step "real"/,
  },
  {
    name: 'a power failure, not an earlier crash',
    cluster: 'replication: {}, storage: { kind: log, fsync: never }',
    operations: [PUT],
    faults: [
      'id: decoy, at: 11s, crash: { nodes: n2, restartAfter: 1s }',
      'id: real, at: 14s, crash: { nodes: n2, unsynced: lost, restartAfter: 1s }',
    ],
    check: 'storageKeepsAcknowledged',
    why: /^n2 had "k", but did not recover it at 15 s .* losing power at 14 s .*"real"\) with `fsync: never`\.$/,
  },
];

test.each(CASES)('$name', ({ cluster, operations, faults, check, why }) => {
  const yaml = `duration: 22s
cluster: { nodes: 3, ${cluster} }
workload: { operations: [${operations.join()}] }
faults: [${faults.map((fault) => `{ ${fault} }`).join()}]
expect: [${check}]`;
  const [explained] = explainedCheck(pinnedScenarioOf(yaml), '1', check.split(':')[0]!);
  const headline = sectionOf(explained!.explanation, 'headline')!;
  expect(headline.why).toMatch(why);
  expect(headline.text).not.toContain('decoy');
});

test('a replica that rejects updates is traced to the create that it missed', () => {
  const text = explanationOf(
    `duration: 20s
cluster: { nodes: 3, replication: {} }
workload:
  operations:
    - { at: 3s, operation: create, key: k, value: a, coordinator: n1 }
    - { at: 6s, operation: update, key: k, value: b, coordinator: n1 }
faults: [{ id: cut, at: 2500ms, partition: { groups: [n3, [n1, n2]], for: 1s } }]
expect: [replicasAgree]`,
    'replicasAgree',
  );
  expect(text).toMatch(/n1's create of "k" .* n3 had not received the write: .*step "cut"/);
});

test.each([
  [
    'quorumsKeepAcknowledged',
    'S16',
    /The check found that a read quorum .* lacked the latest acknowledged write .* at [\d.]+ s\. .*fsync: never/,
  ],
  ['oneVersionPerRequest', 'S15', /Its attempts had different versions/],
])('the headline of %s says what the check found', (check, anomaly, finding) => {
  const { fault } = ANOMALIES.find(({ name }) => name.startsWith(anomaly))!;
  const text = explanationOf(fault.replace(/^expect:[^]*/m, `expect: [${check}]`), check);
  expect(text).toMatch(finding);
  expect(text).not.toContain('When the run ended');
});
