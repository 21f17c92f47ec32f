# n3 misses a delete, and begins a round with its own value. Its prepares reach the other replicas a
# second later, by when they must not have purged the tombstone.
duration: 14s
realistic: false
cluster: { nodes: 3, preset: production, replication: { tombstoneGrace: 4s, offerRetry: 100ms } }
workload:
  operations:
    - { at: 1s, operation: put, key: k, value: old, coordinator: n1 }
    - { at: 2s, operation: delete, key: k, coordinator: n1 }
    - { at: 7s, operation: read, key: k, coordinator: n3 }
    - { at: 13s, operation: read, key: k, coordinator: n1 }
faults:
  - {
      id: missed,
      at: 1500ms,
      link:
        { from: [n1, n2], to: n3, messages: [keyPrepare, keyAccept, copy, tombstones], loss: 100% },
    }
  - { at: 6s, link: { from: n3, to: [n1, n2], messages: [keyCommand], loss: 100% } }
  - { id: slow, at: 6s, link: { from: n3, to: [n1, n2], messages: [keyPrepare], hold: true } }
  - { when: { event: promised, node: n3 }, heal: missed }
  - { when: { event: promised, node: n3 }, after: 1s, heal: slow }
expect: [linearizable, lemmasHold]
