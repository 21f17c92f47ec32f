/** Ring changes while some nodes still serve requests with an older ring version. */

import { verdictsOf } from '../support/anomalies';
import { runScenario } from '../../src/index';
import { range } from '../support/course-logs';
import { sweep } from '../support/trials';
import { pinnedScenarioOf, pinned } from '../support/pinned-settings';

const SETTINGS = 'quorum: strict, clock: hybrid';
const RING = 'hash: murmur3, streamFrom: replaced, epochCheck: on';

/**
 * n4 joins and finishes streaming. n2 and n3 are partitioned before they learn that the change was
 * committed, so they keep serving reads with the previous ring. Meanwhile n1 and n4 acknowledge
 * writes on the new ring.
 */
function cutOff(pending: string): string {
  const operations = range(1, 8).flatMap((key) => [
    `{ at: 8s, operation: create, key: k${key}, value: v0, coordinator: n1 }`,
    `{ at: 20500ms, operation: put, key: k${key}, value: v1, coordinator: n1 }`,
    `{ at: 21s, operation: read, key: k${key}, coordinator: n2 }`,
  ]);
  return `
name: reads on the previous ring
duration: 40s
cluster:
  nodes: 4
  later: [n4]
  replication: { n: 3, r: 2, w: 2, ${SETTINGS} }
  ring: { ${RING}, pending: ${pending} }
network: { latency: 5ms }
faults:
  - { at: 9s, start: n4 }
  - { at: 20s, addOwner: { node: n4, by: n1 } }
  - { at: 20067ms, partition: { groups: [[n2, n3], [n1, n4]], for: 3s } }
workload:
  operations:
${operations.map((each) => `    - ${each}`).join('\n')}
expect: [acknowledgedWritesSurvive, quorumsMeet]
`;
}

test.each(['slot', 'inflate'])(
  'quorums of the transitional ring intersect those of the next ring (pending: %s)',
  (pending) => {
    expect(verdictsOf(pinned(cutOff(pending)), '1')).toEqual([
      'acknowledgedWritesSurvive: pass',
      'quorumsMeet: pass',
    ]);
    // Check the setup: n1 acknowledges writes on the new ring while n2 still uses the previous one.
    const { events } = runScenario(pinnedScenarioOf(cutOff(pending), '1'), { seed: '1' });
    const ended = [...events.where({ kind: 'completed', node: 'n1' })];
    const writes = ended.filter(
      ({ operation, outcome }) => operation === 'put' && outcome === 'ok',
    );
    expect(writes.length).toBeGreaterThan(0);
    const newest = (node: 'n1' | 'n2') =>
      [...events.where({ kind: 'ringChanged', node })].filter(({ time }) => time < 21_000).at(-1);
    expect([newest('n2')!.epoch, newest('n1')!.epoch]).toEqual([2, 3]);
  },
);

/**
 * Adds three owners and optionally removes n1 to n3. Then n1 to n3 restart, partitioned from the
 * rest.
 */
function restarted(isReplaced: boolean, r: number, w: number, storage: string): string {
  const starts = [6, 7, 8].flatMap((node, i) => [
    `{ at: 2s, start: n${node}, id: start-${node} }`,
    `{ at: ${5 + 3 * i}s, addOwner: n${node} }`,
    ...(isReplaced ? [`{ at: ${14 + 3 * i}s, removeOwner: n${i + 1} }`] : []),
  ]);
  return `
name: owners that were replaced restart
duration: 50s
cluster:
  nodes: 8
  later: [n6, n7, n8]
  storage: { ${storage} }
  replication: { n: 3, r: ${r}, w: ${w}, ${SETTINGS}, readRepair: blocking, antiEntropy: { every: 2s } }
  ring: { ${RING}, pending: slot }
network: { latency: 1ms..5ms }
workload: { clients: 5, ratePerClient: 20/s, keys: 50, mix: { read: 50%, put: 50% }, to: 40s }
faults:
${starts.map((each) => `  - ${each}`).join('\n')}
  - { at: 30s, crash: { nodes: [n1, n2, n3], restartAfter: 2s } }
  - { at: 30s, partition: { groups: [[n1, n2, n3], [n4, n5, n6, n7, n8]], for: 8s } }
expect: [acknowledgedWritesSurvive, quorumsMeet, replicasAgree]
`;
}

const LOG = 'kind: log, fsync: always';

test.each(
  sweep<Parameters<typeof restarted>>(
    [
      [false, 2, 2, 'kind: memory'],
      [true, 2, 2, LOG],
    ],
    [
      [false, 2, 2, LOG],
      [false, 1, 3, LOG],
      [true, 1, 3, LOG],
    ],
  ),
)(
  'a restarted node does not fall back to an older ring: replaced %s, R = %i, W = %i, %s',
  (...of) => {
    for (const seed of sweep(['1'], ['2'])) {
      expect(verdictsOf(pinned(restarted(...of)), seed)).toEqual([
        'acknowledgedWritesSurvive: pass',
        'quorumsMeet: pass',
        'replicasAgree: pass',
      ]);
    }
  },
);

/** n1 adopts the next ring version 40 ms before the others, and its requests are duplicated. */
function askedTwice(): string {
  const operations = range(1, 40).flatMap((key) => [
    `{ at: 12s, operation: create, key: k${key}, value: v0, coordinator: n1 }`,
    `{ at: ${20_002 + Math.floor(key / 10)}ms, operation: put, key: k${key}, value: v1, coordinator: n1 }`,
    `{ at: 30s, operation: read, key: k${key}, coordinator: n1 }`,
  ]);
  return `
name: a write is rejected, then applied
duration: 60s
cluster:
  nodes: 6
  later: [n6]
  replication: { n: 3, r: 2, w: 2, ${SETTINGS} }
  ring: { ${RING}, pending: slot }
network: { latency: 5ms }
faults:
  - { at: 9s, start: n6 }
  - { at: 19990ms, link: { from: n1, latency: 40ms, for: 11ms } }
  - at: 20001ms
    link: { from: n1, duplicate: 100%, latency: { distribution: uniform, min: 1ms, max: 80ms }, for: 5s }
  - { at: 20s, addOwner: { node: n6, by: n1 } }
workload:
  operations:
${operations.map((each) => `    - ${each}`).join('\n')}
expect: [acknowledgedWritesSurvive]
`;
}

test('a write that all replicas reject for its ring version may still take effect', () => {
  const verdicts = ['1', '2', '3', '4'].flatMap((seed) => verdictsOf(pinned(askedTwice()), seed));
  expect(verdicts).toEqual(Array(4).fill('acknowledgedWritesSurvive: pass'));
});

/** n2 is removed, and lists its version of "k5" for n1 while a newer write is in flight. */
const BEING_STORED = `
name: a write during a ring change
duration: 1s
cluster:
  nodes: 5
  replication: { timeout: 91ms, hints: {}, clock: hybrid }
  storage: { kind: log, snapshotEvery: 11 }
  ring: { hash: murmur3, tokens: 8, pending: slot, streamFrom: replaced, epochCheck: on }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
disk: { fsync: 7ms }
workload: { clients: 3, keys: { count: 8 }, stamp: client, ratePerClient: 1/50 ticks }
faults:
  - { at: 600ms, crash: { nodes: n3, restartAfter: 50ms, unsynced: lost } }
  - { at: 80ms, disk: { nodes: n4, full: true } }
  - { at: 500ms, disk: { nodes: n4, full: false } }
  - { at: 600ms, removeOwner: { node: n2, by: n5 } }
expect: [quorumsKeepAcknowledged]
`;

test('a write in flight at the start of a ring change reaches the new replica', () => {
  expect(verdictsOf(pinned(BEING_STORED), '1033')).toEqual(['quorumsKeepAcknowledged: pass']);
});

/** Only n3 stores a write. It leaves the ring, rejoins and receives a retry of that write. */
const ASKED_AGAIN = `
name: a write from before its replica left
duration: 1s
cluster:
  nodes: 5
  membership: { protocol: lifeguard, probeInterval: 63ms, probeTimeout: 32ms }
  replication: { clock: hybrid }
  storage: { kind: log }
  ring: { hash: murmur3, tokens: 8, pending: slot, streamFrom: replaced, epochCheck: on }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
disk: { fsync: 1ms }
workload: { clients: 3, keys: { count: 3 }, stamp: client, ratePerClient: 1/50 ticks }
faults:
  - { at: 300ms, removeOwner: { node: n2, by: n1 } }
  - { at: 400ms, crash: { nodes: n3, restartAfter: 170ms } }
  - { at: 400ms, addOwner: { node: n2, replaces: n3, by: n1 } }
  - { at: 621ms, addOwner: { node: n3, by: n1 } }
expect: [quorumsKeepAcknowledged]
`;

test('a replica that rejoined the ring acknowledges a retry only if it has the write', () => {
  expect(verdictsOf(pinned(ASKED_AGAIN), '7794')).toEqual(['quorumsKeepAcknowledged: pass']);
});

/** Like ASKED_AGAIN, but the retry arrives after the tombstone grace period. */
const ASKED_LATE = `
name: a write from long before its replica left
duration: 2s
cluster:
  nodes: 4
  replication: { timeout: 100ms, clock: hybrid, tombstoneGrace: 500ms }
  storage: { kind: log, snapshotEvery: 6 }
  ring: { hash: murmur3, tokens: 8, pending: slot, streamFrom: replaced, epochCheck: on }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
disk: { fsync: 24ms }
workload: { clients: 2, keys: { count: 8 }, stamp: client, ratePerClient: 1/50 ticks }
faults:
  - { at: 180ms, removeOwner: { node: n2, by: n2 } }
  - { at: 600ms, crash: { nodes: n3, restartAfter: 600ms } }
  - { at: 600ms, addOwner: { node: n2, replaces: n3, by: n2 } }
expect: [quorumsKeepAcknowledged]
`;

test('a replica does not acknowledge a retry of a dropped write that is older than the grace period', () => {
  expect(verdictsOf(pinned(ASKED_LATE), '12989')).toEqual(['quorumsKeepAcknowledged: pass']);
});
