# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S06-lost-update.fault.yaml.
# With vector clocks, a write replaces only the values that its client has read. The last read
# returns both items as siblings, and the application merges them.
name: vector clocks keep concurrent writes
duration: 15s
cluster: { nodes: 3, replication: { n: 3, r: 2, w: 2, clock: vector } }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
workload:
  operations:
    - { at: 6s..6500ms, operation: put, key: cart, value: v0, coordinator: n3 }
    - { at: 7s..7400ms, operation: read, key: cart, id: alice, coordinator: n1 }
    - { at: 7500ms..7900ms, operation: read, key: cart, id: bob, coordinator: n2 }
    - { at: 8s..8500ms, operation: put, key: cart, value: milk, basedOn: alice, coordinator: n1 }
    - { at: 9s..9500ms, operation: put, key: cart, value: eggs, basedOn: bob, coordinator: n2 }
    - { at: 10s..11s, operation: read, key: cart, coordinator: n3 }
expect:
  - noLostUpdates
