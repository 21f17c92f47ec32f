# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S25-double-lock.fault.yaml.
# The clients can then use `setIfAbsent` instead of `create`. It reads the key from a majority
# before it writes, so Bob's attempt finds Alice's lock and fails.
name: only one client takes the lock
duration: 15s
cluster:
  nodes: 3
  replication: { n: 3, r: 2, w: 2, readFrom: quorum, atomic: true }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 8s, link: { from: [n1, n2], to: n3, cut: true, for: 400ms } }
workload:
  operations:
    - { at: 8100ms, id: a, operation: setIfAbsent, key: lock, value: alice, coordinator: n1 }
    - { at: 9s..9300ms, id: b, operation: setIfAbsent, key: lock, value: bob, coordinator: n3 }
    - { at: 10s..11s, operation: read, key: lock, coordinator: n3 }
expect:
  - linearizable: { conditions: true }
