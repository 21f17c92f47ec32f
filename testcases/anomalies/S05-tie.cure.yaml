# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S05-tie.fault.yaml.
# All replicas break the tie by writer ID, and keep the same write.
name: replicas break timestamp ties consistently
duration: 90s
cluster: { nodes: 3, replication: { n: 3, r: 2, w: 2, clock: wall, ties: actor } }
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
