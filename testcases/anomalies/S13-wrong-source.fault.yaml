# yaml-language-server: $schema=../../scenario.schema.json
# n2 and n3 store a write that n1 misses. n4 then replaces n3 but streams its data from n1. After
# the ring change, n1 and n4 form a quorum without the write.
name: a new replica streams from a stale replica
duration: 30s
cluster:
  nodes: 4
  later: [n4]
  replication: { n: 3, r: 2, w: 2 }
  ring: { streamFrom: any }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 10s, start: n4 }
  - { at: 15s, link: { from: n2, to: n1, cut: true, for: 1s } }
  - at: 19s
    link:
      from: [n2, n3]
      to: [n1, n4]
      messages: [replicaReply, offer, copy]
      latency: 400ms
      for: 3s
  - { at: 20s, addOwner: { node: n4, by: n1 } }
workload:
  operations:
    - { at: 8s..9s, operation: create, key: cart, value: v0, coordinator: n1 }
    - { at: 15100ms..15900ms, operation: update, key: cart, value: v1, coordinator: n2 }
    - { at: 20450ms..20600ms, operation: read, key: cart, coordinator: n4 }
expect:
  - acknowledgedWritesSurvive
