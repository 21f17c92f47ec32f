duration: 14s
realistic: false
cluster:
  {
    nodes: 3,
    replication: { n: 3, r: 2, w: 2, clock: wall },
    ring: { pending: none, epochCheck: off },
  }
workload:
  operations:
    - { at: 6s, operation: put, key: profile, value: a, coordinator: n1 }
    - { at: 8s, operation: put, key: profile, value: b, coordinator: n2 }
    - { at: 9s, operation: put, key: profile, value: c, coordinator: n3 }
    - { at: 11s, operation: read, key: profile, coordinator: n1 }
faults:
  - { id: decoy-ahead, at: 7s, clock: { nodes: n2, step: 400ms } }
  - { id: real-back, at: 3s, clock: { nodes: n3, step: -2s } }
  - { id: decoy-cut, at: 8900ms, link: { from: n3, to: n1, cut: true, for: 500ms } }
expect: [acknowledgedWritesSurvive]
