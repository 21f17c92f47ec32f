duration: 14s
realistic: false
cluster:
  {
    nodes: 3,
    membership: lifeguard,
    replication: { n: 3, r: 2, w: 2, clock: hybrid },
    ring: { pending: none, epochCheck: off },
  }
workload:
  operations:
    - { at: 5s, operation: put, key: list, value: empty, coordinator: n1 }
    - { at: 7s, id: ann, operation: read, key: list, coordinator: n1 }
    - { at: 7500ms, id: ben, operation: read, key: list, coordinator: n2 }
    - { at: 8s, operation: put, key: list, value: tea, basedOn: ann, coordinator: n1 }
    - { at: 9s, operation: put, key: list, value: jam, basedOn: ben, coordinator: n2 }
    - { at: 11s, operation: read, key: list, coordinator: n3 }
faults:
  - { id: decoy-partition, at: 7800ms, partition: { groups: [[n1], [n2]], for: 1500ms } }
  - { id: decoy-clock, at: 6s, clock: { nodes: n2, step: 2s } }
expect: [noLostUpdates]
