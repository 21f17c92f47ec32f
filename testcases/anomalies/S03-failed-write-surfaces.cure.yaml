# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S03-failed-write-surfaces.fault.yaml.
# The first read that finds the new value copies it to a write quorum.
name: read repair completes a timed-out write
duration: 15s
cluster: { nodes: 3, replication: { n: 3, r: 2, w: 2, readRepair: blocking } }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 8s, link: { from: n1, to: [n2, n3], cut: true, for: 1500ms } }
  - { at: 9500ms, link: { from: n3, to: n1, cut: true, for: 1s } }
  - { at: 10500ms, link: { from: n1, to: [n2, n3], cut: true, for: 1500ms } }
workload:
  operations:
    - { at: 6s..7s, operation: create, key: cart, value: v0, coordinator: n1 }
    - { at: 8100ms..8300ms, operation: update, key: cart, value: v1, coordinator: n1 }
    - { at: 8900ms..9200ms, operation: read, key: cart, coordinator: n2 }
    - { at: 9600ms..10200ms, operation: read, key: cart, coordinator: n1 }
    - { at: 10600ms..11300ms, operation: read, key: cart, coordinator: n3 }
expect:
  - readsAreMonotone
