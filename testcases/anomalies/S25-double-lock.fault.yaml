# yaml-language-server: $schema=../../scenario.schema.json
# Alice takes a lock with `create` while n3 is cut off. Bob then tries the same, and n3 accepts it,
# so his outcome is unknown. He reads the key to find out, and sees his own name: both hold the lock.
name: two clients take the same lock
duration: 15s
cluster:
  nodes: 3
  replication: { n: 3, r: 2, w: 2, readFrom: quorum, atomic: false }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 8s, link: { from: [n1, n2], to: n3, cut: true, for: 400ms } }
workload:
  operations:
    - { at: 8100ms, id: a, operation: create, key: lock, value: alice, coordinator: n1 }
    - { at: 9s..9300ms, id: b, operation: create, key: lock, value: bob, coordinator: n3 }
    - { at: 10s..11s, operation: read, key: lock, coordinator: n3 }
expect:
  - linearizable: { conditions: true }
