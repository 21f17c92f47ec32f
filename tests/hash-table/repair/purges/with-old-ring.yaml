# A primary that has missed a new ring must not purge on the old replicas, because the joining
# node has streamed the value. k is on n2 (primary), n1 and n3; n4 takes the place of n3.
duration: 200s
realistic: false
cluster: { nodes: 4, later: [n4], preset: production, replication: { tombstoneGrace: 90s } }
workload:
  operations:
    - { at: 3s, operation: put, key: k, value: old, coordinator: n1 }
    - { at: 5s, operation: delete, key: k, coordinator: n1 }
    - { at: 110s, operation: read, key: k, coordinator: n1 }
    - { at: 180s, operation: read, key: k, coordinator: n4 }
    - { at: 190s, operation: read, key: k, coordinator: n1 }
faults:
  - { at: 1s, start: n4 }
  # n3 misses the delete.
  - { at: 4900ms, partition: { groups: [[n3], [n1, n2]], for: 300ms } }
  # n2 has missed the new ring.
  - { at: 5500ms, link: { to: n2, messages: [ringState], loss: 100%, for: 100s } }
  - { at: 6s, addOwner: n4 }
  # The join outlasts the tombstone's 90 s.
  - { at: 7s, crash: { nodes: n4, restartAfter: 115s } }
expect: [linearizable, lemmasHold]
