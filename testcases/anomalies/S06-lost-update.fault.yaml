# yaml-language-server: $schema=../../scenario.schema.json
# Two clients read the same shopping cart, and each writes it back with a different item. Both writes
# are acknowledged, but last-write-wins keeps only the second, whose client never saw the first.
name: concurrent writes lose an update
duration: 15s
cluster: { nodes: 3, replication: { n: 3, r: 2, w: 2, clock: hybrid } }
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
