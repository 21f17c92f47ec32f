/** A replica with a full disk keeps its old data and does not block other nodes. */

import { verdictsOf } from '../support/anomalies';

/** n3 is one of the first two replicas to respond, but its read repair fails. */
const READ = `
name: a read coordinated by a node whose disk is full
duration: 30s
cluster:
  nodes: 3
  replication: { n: 3, r: 2, w: 2, quorum: strict, clock: hybrid, readRepair: blocking }
faults:
  - { at: 10s, disk: { nodes: [n3], full: true } }
  - { at: 18s, link: { from: n2, to: n3, latency: 50ms, for: 10s } }
workload:
  operations:
    - { at: 6s, operation: create, key: cart, value: v0, coordinator: n1 }
    - { at: 15s, operation: update, key: cart, value: v1, coordinator: n1 }
    - { id: read, at: 20s, operation: read, key: cart, coordinator: n3 }
expect: [{ outcome: { operation: read, is: ok, value: v1 } }]
`;

test('blocking read repair needs only a quorum with the newest value, not every responder', () => {
  expect(verdictsOf(READ, '1')).toEqual(['outcome: pass']);
});

/** n1 replays WAL entries that were never synced, and has no disk space to rewrite them. */
const UNSYNCED = `
name: a disk that fails to sync, and then is full
duration: 5s
cluster: { nodes: 3, replication: {}, storage: { kind: log }, ring: { policy: operator } }
workload:
  operations:
    - { at: 1s, operation: create, key: cart, value: v0, coordinator: n2 }
    - { at: 2s, operation: update, key: cart, value: v1, coordinator: n2 }
faults:
  - { at: 1500ms, disk: { nodes: n1, fails: [sync], restartAfter: 500ms } }
  - { at: 2200ms, disk: { nodes: n1, fails: [], full: true } }
  - { at: 4s, crash: { nodes: n1, restartAfter: 100ms } }
expect: [storageKeepsAcknowledged]
`;

test('unsynced entries become durable at startup, even if the disk is full', () => {
  expect(verdictsOf(UNSYNCED, '1')).toEqual(['storageKeepsAcknowledged: pass']);
});
