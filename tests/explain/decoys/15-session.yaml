duration: 14s
realistic: false
cluster:
  {
    nodes: 3,
    membership: phi,
    replication: { n: 3, r: 1, w: 2, clock: wall },
    ring: { pending: none, epochCheck: off },
  }
network: { selfMessages: local, latency: 3ms }
workload:
  operations:
    - { at: 6s, operation: put, key: session, value: open, coordinator: n1 }
    - { at: 8s, operation: delete, key: session, coordinator: n1 }
    - { at: 9s, operation: read, key: session, coordinator: n2 }
    - { at: 9500ms, operation: read, key: session, coordinator: n3 }
faults:
  - { id: real-one-way, at: 7500ms, partition: { groups: [[n1], [n3]], oneWay: true, for: 1s } }
  - { id: decoy-delay, at: 7500ms, link: { from: n1, to: n2, latency: 150ms, for: 2s } }
  - { id: decoy-clock, at: 7s, clock: { nodes: n3, step: 4s } }
  - { id: decoy-pause, at: 9s, pause: { nodes: n3, for: 300ms } }
expect: [deletesStayDeleted]
