# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S01-stale-read.fault.yaml.
# With R + W > N, every read includes the replica that acknowledged the write.
name: a read of all replicas sees every acknowledged write
duration: 15s
cluster: { nodes: 3, replication: { n: 3, r: 3, w: 1 } }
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
