# yaml-language-server: $schema=../../scenario.schema.json
# Two coordinators give different writes the same timestamp, and each replica keeps the write that
# arrives last. Neither version is newer, so the replicas never converge.
name: replicas diverge on equal timestamps
duration: 90s
cluster: { nodes: 3, replication: { n: 3, r: 2, w: 2, clock: wall, ties: arrival } }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 7s, link: { from: n1, to: n2, latency: 50ms, for: 2s } }
  - { at: 7s, link: { from: n2, to: n1, latency: 50ms, for: 2s } }
workload:
  operations:
    - { at: 6s..6500ms, operation: create, key: cart, value: v0, coordinator: n3 }
    - { at: 8s, operation: update, key: cart, value: x, coordinator: n1 }
    - { at: 8s, operation: update, key: cart, value: y, coordinator: n2 }
    - { at: 10s..11s, operation: read, key: cart, coordinator: n3 }
expect:
  - replicasAgree
