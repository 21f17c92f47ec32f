# Run with --seed 2782
name: a read finds an old tombstone that the other replica never had
duration: 3s
realistic: false
cluster:
  nodes: 4
  replication:
    timeout: 91ms
    offerRetry: 50ms
    readRepair: blocking
    readFrom: quorum
    clock: hybrid
    tombstoneGrace: 491ms
  storage: { kind: log }
  ring: { hash: murmur3, tokens: 8, pending: slot, streamFrom: replaced, epochCheck: on }
disk: { fsync: 29ms }
workload:
  clients: 3
  keys: { count: 1 }
  mix: { read: 50%, update: 20%, delete: 15%, put: 15% }
  stamp: client
  ratePerClient: 1/50 ticks
faults:
  - { at: 50ms, disk: { nodes: n3, full: true } }
  - { at: 50ms, disk: { nodes: [n3, n4], slow: 30ms } }
  - { at: 500ms, disk: { nodes: n4, slow: 0s } }
  - { at: 560ms, disk: { nodes: n2, full: true } }
  - { at: 700ms, disk: { nodes: n4, slow: 2ms, full: true } }
  - { at: 900ms, disk: { nodes: n4, slow: 0s, full: false } }
  - { at: 900ms, crash: { nodes: n2, restartAfter: 300ms, unsynced: torn } }
  - { at: 1100ms, link: { hold: true, messages: [replicaReply], for: 200ms } }
  - { at: 1160ms, link: { hold: true, messages: [copy, replicaRequest], for: 960ms } }
  - { at: 1800ms, disk: { nodes: [n4, n2, n1, n3], full: false } }
expect: [readsAreMonotone]
