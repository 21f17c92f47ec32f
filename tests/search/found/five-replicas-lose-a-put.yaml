# With --seed 32, n2 coordinates the put of "second", crashes before it has stored it, and gets it back from n5.
# The retry must not count n2 twice, as a witness and as the coordinator. A put is plain only if all five replicas
# seem reachable, so only the store's messages are lost. The early put teaches n1 to avoid n2 and n5.
name: an acknowledged put is lost with five replicas
duration: 20s
realistic: false
cluster: { nodes: 5, preset: production, replication: { n: 5, r: 3, w: 3 } }
workload:
  operations:
    - { id: early, at: 5s, operation: put, key: k, value: early, coordinator: n1 }
    - { id: first, at: 10s, operation: put, key: k, value: first, coordinator: n1 }
    - { id: second, at: 10100ms, operation: put, key: k, value: second, coordinator: n5 }
    - { id: check, at: 18s, operation: read, key: k, coordinator: n3 }
faults:
  - { at: 2s, clock: { nodes: n1, step: 300ms } }
  - at: 4s
    link:
      from: [n2, n5]
      to: [n1, n3, n4]
      messages: &store [keyCommand, replicaRequest, keyPrepare, keyAccept, copy]
      loss: 100%
      for: 8500ms
  - {
      at: 4s,
      link: { from: [n1, n3, n4], to: [n2, n5], messages: *store, loss: 100%, for: 8500ms },
    }
  - { at: 10050ms, disk: { nodes: n2, slow: 100ms } }
  - { at: 10120ms, crash: { nodes: n2, restartAfter: 100ms, unsynced: lost } }
  - { at: 10130ms, disk: { nodes: n2, slow: 0s } }
expect: [linearizable]
