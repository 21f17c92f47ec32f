duration: 14s
realistic: false
cluster:
  {
    nodes: 3,
    membership: swim,
    replication: { n: 3, r: 1, w: 3, timeout: 2s, clock: wall },
    ring: { pending: none, epochCheck: off },
  }
network: { selfMessages: local, latency: 2ms }
workload:
  operations:
    - { at: 5s, operation: put, key: feed, value: old, coordinator: n1 }
    - { at: 8s, operation: put, key: feed, value: new, coordinator: n1 }
    - { at: 8100ms, operation: read, key: feed, coordinator: n2 }
    - { at: 8200ms, operation: read, key: feed, coordinator: n3 }
faults:
  - { id: real-bandwidth, at: 7900ms, link: { from: n1, to: n3, bandwidth: 100B, for: 2s } }
  - { id: decoy-delay, at: 7900ms, link: { from: n2, to: n3, latency: 400ms, for: 2s } }
  - { id: decoy-restart, at: 6s, crash: { nodes: n3, restartAfter: 500ms } }
expect: [readsAreMonotone]
