# yaml-language-server: $schema=../../scenario.schema.json
# n4 replaces n3 as a replica, with immediate effect. n2 and n3 acknowledge a write on the old ring,
# while a read on the new ring uses n1 and n4.
name: a ring change without a pending phase
duration: 30s
cluster:
  nodes: 4
  later: [n4]
  replication: { n: 3, r: 2, w: 2, timeout: 1s }
  ring: { streamFrom: replaced, pending: none }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 10s, start: n4 }
  - { at: 19s, link: { from: [n1, n4], to: [n2, n3], latency: 400ms, for: 6s } }
  - { at: 19s, link: { from: [n2, n3], to: [n1, n4], latency: 400ms, for: 6s } }
  - { at: 20s, addOwner: { node: n4, by: n1 } }
workload:
  operations:
    - { at: 8s..9s, operation: create, key: cart, value: v0, coordinator: n1 }
    - { at: 21610ms..21700ms, operation: update, key: cart, value: v1, coordinator: n2 }
    - { at: 21750ms..21950ms, operation: read, key: cart, coordinator: n4 }
expect:
  - quorumsMeet
