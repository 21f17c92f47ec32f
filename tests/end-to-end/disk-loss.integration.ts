/** The cluster must survive the loss of one disk, even at the worst moment. */

import { runScenario } from '../../src/index';
import { verdictsOf } from '../support/anomalies';
import { scenarioOf } from '../support/yaml-files';

const SETTINGS = 'n: 3, r: 2, w: 2, quorum: strict, clock: hybrid, timeout: 100ms';

const NEWCOMER = `
name: a recently joined node loses its disk
duration: 30s
cluster:
  nodes: 4
  later: [n4]
  replication: { ${SETTINGS} }
  ring: { policy: operator, pending: slot, streamFrom: replaced, epochCheck: on }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 8s, start: n4 }
  - { at: 10s, addOwner: { node: n4, by: n1 } }
  - { at: 19500ms, link: { from: n4, to: n2, cut: true, for: 1s } }
  - { at: 20800ms, link: { from: n1, to: [n2, n3, n4], latency: 900ms, for: 5s } }
  - { at: 21s, crash: { nodes: [n4], restartAfter: 500ms, wipe: true } }
workload:
  operations:
    - { at: 6s, operation: create, key: cart, value: v0, coordinator: n1 }
    - { at: 20s, operation: update, key: cart, value: v1, coordinator: n4 }
    - { at: 21700ms, operation: read, key: cart, coordinator: n2 }
    - { at: 21900ms, operation: read, key: cart, coordinator: n2 }
    - { at: 29s, operation: read, key: cart, coordinator: n2 }
expect: [acknowledgedWritesSurvive, quorumsMeet]
`;

const INTERRUPTED = `
name: a rebuild that a crash interrupts
duration: 30s
cluster: { nodes: 3, replication: { ${SETTINGS} }, ring: operator }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 19500ms, link: { from: n3, to: n2, cut: true, for: 1s } }
  - { at: 20800ms, link: { from: n1, to: [n2, n3], latency: 900ms, for: 5s } }
  - { at: 21s, crash: { nodes: [n3], restartAfter: 300ms, wipe: true } }
  - { at: 21400ms, crash: { nodes: [n3], restartAfter: 100ms } }
workload:
  operations:
    - { at: 6s, operation: create, key: a, value: v0, coordinator: n1 }
    - { at: 6s, operation: create, key: b, value: v0, coordinator: n1 }
    - { at: 20s, operation: update, key: a, value: v1, coordinator: n3 }
    - { at: 21600ms, operation: read, key: a, coordinator: n2 }
    - { at: 21700ms, operation: read, key: a, coordinator: n2 }
    - { at: 29s, operation: read, key: a, coordinator: n2 }
expect: [acknowledgedWritesSurvive, quorumsMeet]
`;

/** n3's disk is too full to persist its rebuild marker, and n2 also lacks the latest write. */
const FULL = `
name: a rebuild on a full disk that a crash interrupts
duration: 60s
cluster: { nodes: 3, replication: { ${SETTINGS} }, ring: operator }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 19500ms, link: { from: n3, to: n2, cut: true, for: 1s } }
  - { at: 20500ms, link: { from: n1, to: [n2, n3], hold: true, for: 15s } }
  - { at: 21s, crash: { nodes: [n3], restartAfter: 1s, wipe: true } }
  - { at: 21500ms, disk: { nodes: [n3], full: true } }
  - { at: 23s, disk: { nodes: [n3], full: false } }
  - { at: 26s, crash: { nodes: [n3], restartAfter: 500ms } }
workload:
  operations:
    - { at: 6s, operation: create, key: a, value: v0, coordinator: n1 }
    - { at: 20s, operation: update, key: a, value: v1, coordinator: n3 }
    - { at: 27200ms, operation: read, key: a, coordinator: n2 }
    - { at: 55s, operation: read, key: a, coordinator: n2 }
expect: [acknowledgedWritesSurvive, quorumsMeet]
`;

/**
 * n3's disk is too full to record that its rebuild finished. It restarts later, after n1 has died.
 */
const FULL_AT_END = `
name: a rebuild that ends on a full disk
duration: 60s
cluster: { nodes: 3, replication: { ${SETTINGS} }, ring: operator }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 21s, crash: { nodes: [n3], restartAfter: 1s, wipe: true } }
  - { at: 22001ms, disk: { nodes: [n3], full: true } }
  - { at: 23s, disk: { nodes: [n3], full: false } }
  - { at: 40s, crash: { nodes: [n1] } }
  - { at: 40s, crash: { nodes: [n3], restartAfter: 1s } }
workload:
  operations:
    - { at: 30s, operation: create, key: a, value: v0, coordinator: n1 }
    - { id: late, at: 50s, operation: read, key: a, coordinator: n2 }
expect: [{ outcome: { operation: late, is: ok } }, quorumsMeet]
`;

/**
 * n3 was rebuilt earlier, and n1 is dead. n3 crashes after it learns that n4 is joining, but before
 * it records that it gains no ranges from that change.
 */
const OTHER_RING = `
name: a crash right after a ring change
duration: 60s
cluster:
  nodes: 4
  later: [n4]
  replication: { ${SETTINGS} }
  ring: { hash: murmur3, tokens: 16, pending: slot, streamFrom: replaced, epochCheck: on }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 2s, start: n4 }
  - { at: 8s, crash: { nodes: [n3], restartAfter: 1s, wipe: true } }
  - { at: 15s, crash: { nodes: [n1] } }
  - { at: 18s, disk: { nodes: [n3], slow: 20ms } }
  - { at: 20s, addOwner: { node: n4, by: n2 } }
  - { when: { event: ringChanged, node: n3 }, after: 1ms, times: 1, crash: { nodes: [n3], restartAfter: 500ms } }
workload:
  operations:
    - { at: 6s, operation: create, key: a, value: v0, coordinator: n2 }
    - { id: late, at: 50s, operation: read, key: a, coordinator: n2 }
expect: [{ outcome: { operation: late, is: ok } }, replicated, quorumsMeet]
`;

/**
 * n3 acknowledges an update and loses it before the others have it. Its reply still counts toward
 * W.
 */
const ANSWERED = `
name: an acknowledgment from before the disk loss
duration: 30s
cluster: { nodes: 3, replication: { ${SETTINGS} }, ring: operator }
network: { latency: 1ms }
faults:
  - { at: 19s, disk: { nodes: [n1], full: true } }
  - { at: 19900ms, link: { from: n3, to: n1, latency: 50ms, for: 110ms } }
  - { at: 19900ms, link: { from: n1, to: n2, latency: 60ms, for: 110ms } }
  - { at: 20010ms, crash: { nodes: [n3], restartAfter: 2ms, wipe: true } }
  - { at: 20065ms, link: { from: n2, to: [n1, n3], cut: true, for: 1s } }
workload:
  operations:
    - { at: 6s, operation: create, key: a, value: v0, coordinator: n1 }
    - { id: counted, at: 20s, operation: update, key: a, value: v1, coordinator: n1 }
    - { at: 20100ms, operation: read, key: a, coordinator: n1 }
    - { at: 29s, operation: read, key: a, coordinator: n1 }
expect: [{ outcome: { operation: counted, is: ok } }, acknowledgedWritesSurvive, quorumsMeet]
`;

/** n4 replaces n3, which is dead and cannot stream its data. */
const REPLACED = `
name: a dead owner is replaced
duration: 60s
cluster:
  nodes: 4
  later: [n4]
  replication: { ${SETTINGS} }
  ring: { policy: operator, pending: slot, streamFrom: replaced, epochCheck: on }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 8s, start: n4 }
  - { at: 12s, crash: n3 }
  - { at: 25s, addOwner: { node: n4, by: n1 } }
  - { at: 40s, removeOwner: { node: n3, by: n1 } }
workload:
  operations:
    - { at: 6s, operation: create, key: cart, value: v0, coordinator: n1 }
    - { at: 58s, operation: read, key: cart, coordinator: n4 }
expect: [replicasAgree, replicated, quorumsMeet]
`;

/** Like REPLACED, but n2 was rebuilt earlier. It must still qualify as a source for n3's ranges. */
const REPLACED_LATER = REPLACED.replace(
  '  - { at: 12s, crash: n3 }\n',
  '  - { at: 9s, crash: { nodes: [n2], restartAfter: 300ms, wipe: true } }\n  - { at: 12s, crash: n3 }\n',
);

test.each([
  ['on a node that joined the ring later', NEWCOMER],
  ['on a node that crashes again during its rebuild', INTERRUPTED],
  ['on a node that cannot persist its rebuild marker and crashes again', FULL],
  ['on a node that cannot record the end of its rebuild', FULL_AT_END],
  ['on a node that later crashes during a ring change', OTHER_RING],
  ['on a node whose acknowledgment of an update is in flight', ANSWERED],
  ['on a node that never returns', REPLACED],
  ['long before another node dies', REPLACED_LATER],
])('the cluster survives a disk loss %s', (_, text) => {
  for (const seed of ['1', '2', '3', '4', '5']) {
    const verdicts = verdictsOf(text, seed);
    expect(verdicts.filter((verdict) => !verdict.endsWith(': pass'))).toEqual([]);
  }
});

test('streaming to a previously rebuilt node is not reported as a second rebuild', () => {
  const { events } = runScenario(scenarioOf(REPLACED_LATER, '1'), { seed: '1' });
  expect([...events.where({ kind: 'rebuilt' })].map(({ node }) => node)).toEqual(['n2']);
});

/** The founding node falls back to the initial ring, in which it owns every key. */
const FOUNDER = `
name: the founding node restarts with an empty disk
duration: 60s
cluster:
  nodes: 3
  later: [n2, n3]
  storage: { kind: log, fsync: always }
  replication:
    { n: 3, r: 2, w: 2, quorum: strict, clock: hybrid, readRepair: blocking, startsSmall: true }
  ring: { hash: murmur3, pending: slot, streamFrom: replaced, epochCheck: on }
faults:
  - { at: 3s, start: [n2, n3] }
  - { at: 6s, addOwner: { node: n2, by: n1 } }
  - { at: 10s, addOwner: { node: n3, by: n1 } }
  - { at: 30s, crash: { nodes: n1, restartAfter: 1s, wipe: true } }
workload:
  operations:
    - { at: 25s, operation: put, key: cart, value: v0, coordinator: n2 }
    - { id: early, at: 31001ms, operation: read, key: cart, coordinator: n1 }
    - { id: late, at: 50s, operation: read, key: cart, coordinator: n1 }
expect:
  - outcome: { operation: early, is: unknown }
  - outcome: { operation: late, is: ok, value: v0 }
  - replicasAgree
`;

test('a wiped founder serves no reads until it has learned the ring and rebuilt its data', () => {
  expect(verdictsOf(FOUNDER, '1')).toEqual([
    'outcome: pass',
    'outcome: pass',
    'replicasAgree: pass',
  ]);
});
