# yaml-language-server: $schema=../../scenario.schema.json
# One of three replicas acknowledges a write, which takes 300 ms to reach the other two. Meanwhile,
# a read that waits for only one replica returns the old value. With R + W <= N, read and write
# quorums need not intersect.
name: a read of one replica misses a write
duration: 15s
cluster: { nodes: 3, replication: { n: 3, r: 1, w: 1 } }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 9s, link: { from: n1, to: [n2, n3], latency: 300ms, for: 2s } }
workload:
  operations:
    - { at: 6s..7s, operation: create, key: cart, value: v0, coordinator: n1 }
    - { at: 10s, operation: update, key: cart, value: v1, coordinator: n1 }
    - { at: 10050ms..10250ms, operation: read, key: cart, coordinator: n3 }
expect:
  - acknowledgedWritesSurvive
