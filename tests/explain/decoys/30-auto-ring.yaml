duration: 30s
realistic: false
cluster:
  nodes: 6
  membership: swim
  ring: auto
  replication: { n: 3, r: 2, w: 2, clock: wall }
workload:
  operations:
    - { at: 4s, operation: put, key: seat, value: free, coordinator: n1 }
    - { at: 22s, operation: put, key: seat, value: taken, coordinator: n1 }
    - { at: 24s, operation: read, key: seat, coordinator: n5 }
faults:
  - { id: real-split, at: 6s, partition: { groups: [[n1, n2, n3], [n4, n5, n6]], for: 21s } }
  - { id: decoy-clock, at: 20s, clock: { nodes: n1, step: -1s } }
  - { id: decoy-delay, at: 21s, link: { from: n1, to: n2, latency: 100ms, for: 4s } }
expect: [quorumsMeet]
