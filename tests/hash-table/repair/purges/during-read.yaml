# n3 misses a delete, and answers a read with the value. The other replicas answer after the purge,
# which is no vote for that value.
duration: 12s
realistic: false
cluster: { nodes: 3, preset: production, replication: { tombstoneGrace: 4s, offerRetry: 100ms } }
workload:
  operations:
    - { at: 1s, operation: put, key: k, value: old, coordinator: n1 }
    - { at: 2s, operation: delete, key: k, coordinator: n1 }
    - { at: 7s, operation: read, key: k, coordinator: n3 }
faults:
  - {
      at: 1500ms,
      link:
        { to: n3, messages: [keyPrepare, keyAccept, copy, tombstones], loss: 100%, for: 5600ms },
    }
  - { at: 6s, link: { from: n3, to: [n1, n2], messages: [replicaRequest], hold: true, for: 2s } }
expect: [linearizable, lemmasHold]
