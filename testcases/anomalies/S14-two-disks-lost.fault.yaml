# yaml-language-server: $schema=../../scenario.schema.json
# Two replicas acknowledge a write that the third misses. They then lose their disks and rebuild
# from the third. Losing W or more disks can lose a write.
name: two replicas lose their disks
duration: 40s
cluster: { nodes: 3, replication: { n: 3, r: 2, w: 2 } }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 8s, link: { from: n1, to: n3, cut: true, for: 1s } }
  - { at: 10s..11s, crash: { nodes: [n1, n2], restartAfter: 5s, wipe: true } }
workload:
  operations:
    - { at: 6s..7s, operation: create, key: cart, value: v0, coordinator: n1 }
    - { at: 8100ms..8400ms, operation: update, key: cart, value: v1, coordinator: n1 }
    - { at: 25s..30s, operation: read, key: cart, coordinator: n2 }
expect:
  - acknowledgedWritesSurvive
