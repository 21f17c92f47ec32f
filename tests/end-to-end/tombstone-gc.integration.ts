/** A deleted key must stay deleted during and after tombstone GC. */

import { verdictsOf } from '../support/anomalies';

const STORE = `
  storage: { kind: log }
  ring: { hash: murmur3, tokens: 8, pending: slot, streamFrom: replaced, epochCheck: on }
`;
const CLIENTS = `
workload:
  clients: 3
  keys: { count: 8 }
  mix: { read: 50%, update: 20%, delete: 15%, put: 15% }
  stamp: client
  timeout: 200ms
  ratePerClient: 1/50 ticks
`;

/**
 * n5 pauses while coordinating a create. Before it resumes, the key is created, deleted and purged.
 */
const LATE = `
name: a coordinator that was paused
duration: 3s
cluster:
  nodes: 5
  membership: { protocol: lifeguard }
  replication:
    timeout: 62ms
    readRepair: blocking
    readFrom: quorum
    antiEntropy: {}
    clock: hybrid
    tombstoneGrace: 500ms
${STORE}
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
${CLIENTS}
faults:
  - { at: 9ms, crash: { nodes: n2, restartAfter: 4ms } }
  - { at: 20ms, crash: { nodes: n5, restartAfter: 6ms } }
  - { at: 86ms, crash: { nodes: n4, restartAfter: 4ms } }
  - { at: 300ms, pause: { nodes: n5, for: 1600ms } }
  - { at: 1800ms, crash: { nodes: [ n1, n2 ], restartAfter: 20ms, unsynced: lost } }
expect: [deletesStayDeleted]
`;

/** Only one replica has a tombstone, and a read finds it after the grace period. */
const UNHEARD = `
name: replicas that missed a delete
duration: 2s
cluster:
  nodes: 5
  membership: { protocol: lifeguard, probeInterval: 63ms, probeTimeout: 32ms }
  replication: { readRepair: blocking, clock: hybrid, tombstoneGrace: 500ms }
${STORE}
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
disk: { fsync: 6ms }
${CLIENTS}
faults:
  - { at: 700ms, removeOwner: { node: n3, by: n3 } }
  - { at: 800ms, addOwner: { node: n3, by: n5 } }
  - { at: 800ms, crash: { nodes: n4, restartAfter: 100ms } }
  - { at: 800ms, link: { loss: 90%, from: n4, for: 1s } }
  - { at: 1100ms, crash: { nodes: n5, restartAfter: 20ms, unsynced: lost } }
expect: [readsAreMonotone]
`;

/** Slow disks let reads overlap with the purge of a tombstone. */
const SLOW = `
name: tombstones that are being purged
duration: 4s
cluster:
  nodes: 3
  membership: { joinRetry: 63ms }
  replication: { offerRetry: 50ms, clock: hybrid, tombstoneGrace: 533ms }
${STORE.replace('tokens: 8', 'tokens: 6')}
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
disk: { fsync: 28ms }
${CLIENTS}
faults:
  - { at: 600ms, pause: { nodes: n1, for: 2300ms } }
  - { at: 2s, pause: { nodes: n2, for: 1s } }
  - { at: 2700ms, crash: { nodes: [ n2, n3, n1 ], restartAfter: 100ms } }
expect: [quorumsMeet]
`;

/**
 * n3's disk is full, so it can store neither the ring that cancels n1's removal nor the one that
 * repeats it.
 */
const LEFT_BEHIND = `
name: a full disk keeps a node on an old ring
duration: 3s
cluster:
  nodes: 4
  membership: { protocol: lifeguard }
  replication: { offerRetry: 36ms, clock: hybrid, tombstoneGrace: 500ms }
${STORE}
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
disk: { fsync: 2ms }
${CLIENTS.replace('clients: 3', 'clients: 1').replace('count: 8', 'count: 6').replace('  timeout: 200ms\n', '')}
faults:
  - { at: 780ms, crash: { nodes: [ n2, n3, n1, n4 ], restartAfter: 50ms } }
  - { at: 1222ms, removeOwner: { node: n1, by: n1 } }
  - { at: 1230ms, addOwner: { node: n1, by: n1 } }
  - { at: 1260ms, disk: { nodes: n3, full: true } }
  - { at: 2s, removeOwner: { node: n1, by: n3 } }
expect: [deletesStayDeleted]
`;

/** Hints from n1 to n2 are delayed until their keys have been deleted and purged. */
const HELD = `
name: delayed hints
duration: 3s
cluster:
  nodes: 5
  replication: { timeout: 71ms, offerRetry: 37ms, hints: {}, clock: hybrid, tombstoneGrace: 528ms }
${STORE}
disk: { fsync: 13ms }
${CLIENTS}
faults:
  - { at: 163ms, partition: { groups: [[n4, n5, c3, c2], [n1, n2, n3, c1]], for: 453ms } }
  - { at: 600ms, partition: { groups: [n2, [n1, n3, n4, n5]], for: 100ms } }
  - { at: 700ms, link: { hold: true, to: n2, for: 1971ms } }
  - { at: 1s, link: { loss: 5%, from: n4, for: 300ms } }
  - { at: 1570ms, link: { hold: true, from: n1, for: 1200ms } }
expect: [quorumsKeepAcknowledged]
`;

test.each([
  ['a write that arrives after its tombstone is purged is rejected', LATE, '12443'],
  ['read repair sends an expired tombstone to replicas with an older value', UNHEARD, '16430'],
  ['reads see a tombstone until its purge is durable', SLOW, '233'],
  ['a node on an old ring does not resurrect a deleted key', LEFT_BEHIND, '18230'],
  ['a delayed hint does not resurrect a deleted key', HELD, '12678'],
])('%s', (_, text, seed) => {
  expect(verdictsOf(text, seed)).toEqual([expect.stringMatching(/: pass$/)]);
});
