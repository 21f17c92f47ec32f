# yaml-language-server: $schema=../../scenario.schema.json
# A write has reached only n1. One read returns it, but a later read uses the other two replicas.
# Intersecting quorums guarantee only that reads see completed writes.
name: reads go back in time during a slow write
duration: 15s
cluster: { nodes: 3, replication: { n: 3, r: 2, w: 2, timeout: 2s, readRepair: none } }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 8900ms, link: { from: n1, to: [n2, n3], latency: 1500ms, for: 300ms } }
  - { at: 9200ms, link: { from: n3, to: n1, cut: true, for: 400ms } }
  - { at: 9600ms, link: { from: n1, to: [n2, n3], latency: 1500ms, for: 700ms } }
workload:
  operations:
    - { at: 6s..7s, operation: create, key: cart, value: v0, coordinator: n1 }
    - { at: 9s..9100ms, operation: update, key: cart, value: v1, coordinator: n1 }
    - { at: 9300ms..9500ms, operation: read, key: cart, coordinator: n1 }
    - { at: 9800ms..10100ms, operation: read, key: cart, coordinator: n3 }
expect:
  - readsAreMonotone
