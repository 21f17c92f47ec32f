# With --seed 37, n2 coordinates the put of "second", crashes before it has stored it, and gets it back from n5.
# The retry must not count n2 twice, as a witness and as the coordinator.
name: an acknowledged put is lost with five replicas
duration: 20s
cluster: { nodes: 5, preset: production, replication: { n: 5, r: 3, w: 3 } }
workload:
  operations:
    - { id: first, at: 10s, operation: put, key: k, value: first, coordinator: n1 }
    - { id: second, at: 10100ms, operation: put, key: k, value: second, coordinator: n5 }
    - { id: check, at: 18s, operation: read, key: k, coordinator: n3 }
faults:
  - { at: 2s, clock: { nodes: n1, step: 300ms } }
  - { at: 4s, partition: { groups: [[n2, n5], [n1, n3, n4]], for: 8500ms } }
  - { at: 10050ms, disk: { nodes: n2, slow: 100ms } }
  - { at: 10120ms, crash: { nodes: n2, restartAfter: 100ms, unsynced: lost } }
  - { at: 10130ms, disk: { nodes: n2, slow: 0s } }
expect: [linearizable]
