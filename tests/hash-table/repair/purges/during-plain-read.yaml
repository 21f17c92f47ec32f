# Without atomic operations, nothing replaces a reply with the value, so the purge must outwait the read.
duration: 14s
realistic: false
cluster:
  {
    nodes: 3,
    preset: production,
    replication: { tombstoneGrace: 4s, readRepair: none, offerRetry: 100ms, atomic: false },
  }
workload:
  operations:
    - { at: 1s, operation: put, key: k, value: old, coordinator: n1 }
    - { at: 2s, operation: delete, key: k, coordinator: n1 }
    - { at: 7s, operation: read, key: k, coordinator: n3 }
faults:
  - { at: 1500ms, link: { to: n3, messages: [copy, tombstones], loss: 100%, for: 5600ms } }
  - { at: 1500ms, link: { to: n3, messages: [replicaRequest], loss: 100%, for: 5400ms } }
  - { at: 6s, link: { from: n3, to: [n1, n2], messages: [replicaRequest], hold: true, for: 2s } }
expect: [linearizable]
