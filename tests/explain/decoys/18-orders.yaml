duration: 25s
realistic: false
cluster:
  {
    nodes: 3,
    membership: swim,
    replication: { n: 3, r: 2, w: 2, clock: wall },
    ring: { pending: none, epochCheck: off },
  }
workload:
  operations:
    - { at: 5s, operation: put, key: order, value: placed, coordinator: n1 }
    - { at: 8s, operation: put, key: order, value: paid, coordinator: n1 }
    - { at: 20s, id: last-read, operation: read, key: order, coordinator: n3 }
faults:
  - { id: real-miss, at: 7800ms, link: { from: n1, to: n3, loss: 100%, for: 500ms } }
  - { id: decoy-restart, at: 8500ms, crash: { nodes: n3, restartAfter: 1s } }
  - { id: real-wipe-n1, at: 9s, crash: { nodes: n1, restartAfter: 2s, wipe: true } }
  - { id: real-wipe-n2, at: 9200ms, crash: { nodes: n2, restartAfter: 2s, wipe: true } }
  - { id: decoy-delay, at: 10s, link: { from: n3, latency: 50ms, for: 12s } }
expect:
  - outcome: { operation: last-read, is: ok, value: paid }
