# A purge waits for n3. Meanwhile n4 joins, and streams the deleted value from n3.
duration: 140s
realistic: false
cluster: { nodes: 4, later: [n4], preset: production, replication: { tombstoneGrace: 90s } }
workload:
  operations:
    - { at: 3s, operation: put, key: k, value: old, coordinator: n1 }
    - { at: 5s, operation: delete, key: k, coordinator: n1 }
    - { at: 135s, operation: read, key: k, coordinator: n4 }
faults:
  - { at: 1s, start: n4 }
  - {
      at: 4s,
      link: { to: n3, messages: [keyPrepare, keyAccept, copy, tombstones], loss: 100%, for: 97s },
    }
  - { at: 99s, link: { messages: [ringStreamed], loss: 100%, for: 20s } }
  - { at: 100s, addOwner: n4 }
expect: [linearizable, lemmasHold]
