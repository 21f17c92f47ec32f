/** A write that is reported as failed must never take effect. */

import { verdictsOf } from '../support/anomalies';

/** A full disk rejects an update while an older write arrives at the same replica. */
const REFUSED = `
name: a full disk rejects an update
duration: 2s
cluster:
  nodes: 5
  replication: { timeout: 62ms, readRepair: blocking, clock: hybrid }
  storage: { kind: log }
  ring: { hash: murmur3, tokens: 8, pending: slot, streamFrom: replaced, epochCheck: on }
disk: { fsync: 29ms }
workload:
  clients: 2
  keys: { count: 8 }
  mix: { read: 50%, update: 20%, delete: 15%, put: 15% }
  stamp: client
  ratePerClient: 1/50 ticks
faults:
  - { at: 1s, partition: { groups: [ [ n3, n1 ], [ n2, n4, n5 ] ], oneWay: true } }
  - { at: 1400ms, disk: { nodes: n4, full: true } }
  - { at: 1550ms, disk: { nodes: n4, full: false } }
  - { at: 1700ms, crash: { nodes: [ n1, n4, n2 ], restartAfter: 50ms } }
expect: [deletesStayDeleted]
`;

test('an update rejected by a full disk is not stored along with a concurrent write', () => {
  expect(verdictsOf(REFUSED, '3307')).toEqual(['deletesStayDeleted: pass']);
});

/** Replicas store a delete, and the power fails before they acknowledge it. */
const UNHEARD = `
name: replicas crash before they acknowledge a delete
duration: 3s
cluster:
  nodes: 4
  membership: { joinRetry: 63ms }
  replication: { offerRetry: 32ms, clock: hybrid, tombstoneGrace: 553ms }
  storage: { kind: log }
  ring: { hash: murmur3, tokens: 3, pending: slot, streamFrom: replaced, epochCheck: on }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
disk: { fsync: 23ms }
workload:
  clients: 2
  keys: { count: 6 }
  mix: { read: 50%, update: 20%, delete: 15%, put: 15% }
  stamp: client
  timeout: 200ms
  ratePerClient: 1/50 ticks
faults:
  - { at: 800ms, disk: { nodes: n2, fails: [ write, sync, read ], restartAfter: 70ms } }
  - { at: 1300ms, crash: { nodes: [ n4, n1, n3 ], restartAfter: 40ms, unsynced: lost } }
  - { at: 1400ms, crash: { nodes: [ n4, n1, n3 ], restartAfter: 40ms, unsynced: lost } }
  - { at: 1400ms, disk: { nodes: n2, fails: [] } }
  - { at: 1633ms, crash: { nodes: [ n2, n3, n1 ], restartAfter: 244ms } }
expect: [quorumsMeet]
`;

test('a retried delete is not rejected because of its own tombstone', () => {
  expect(verdictsOf(UNHEARD, '1618')).toEqual(['quorumsMeet: pass']);
});
