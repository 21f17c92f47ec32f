# yaml-language-server: $schema=../../scenario.schema.json
# n4 replaces n3 as a replica. n5 misses that change, and completes a write on n2 and n3. A read on
# the new ring then uses n1 and n4.
name: a coordinator writes with an outdated ring
duration: 30s
cluster:
  nodes: 5
  later: [n4, n5]
  replication: { n: 3, r: 2, w: 2, timeout: 2s }
  ring: { epochCheck: off }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 10s, start: [n4, n5] }
  - { at: 19s, link: { from: [n1, n2, n3, n4], to: n5, cut: true, for: 1200ms } }
  - { at: 19100ms, addOwner: { node: n4, by: n1 } }
  - { at: 20200ms, link: { from: [n1, n2, n3, n4], to: n5, latency: 1s, for: 2s } }
  - { at: 20200ms, link: { from: n5, to: n1, cut: true, for: 2s } }
  - { at: 20200ms, link: { from: [n2, n3], to: [n1, n4], latency: 1500ms, for: 2s } }
workload:
  operations:
    - { at: 8s..9s, operation: create, key: cart, value: v0, coordinator: n1 }
    - { at: 20250ms..20400ms, operation: put, key: cart, value: v1, coordinator: n5 }
    - { at: 21450ms..21650ms, operation: read, key: cart, coordinator: n4 }
expect:
  - quorumsMeet
