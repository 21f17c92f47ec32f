# yaml-language-server: $schema=../scenario.schema.json
# One wall clock steps back, one steps forward and one runs fast. Timers use the monotonic clock, so
# no node is removed. Write timestamps use the wall clock, so after the step `ahead`, writes through
# n3 can supersede later writes.
name: clocks step and drift
duration: 60s
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 2 } }
workload: { clients: 3, ratePerClient: 20/s, keys: 20, mix: { read: 60%, update: 40% }, to: 50s }
faults:
  - { id: back, at: 15s, clock: { nodes: n2, step: -3s } }
  - { id: ahead, at: 20s, clock: { nodes: n3, step: 3s } }
  - { id: fast, at: 10s, clock: { nodes: n4, drift: 200ppm } }
expect:
  - viewsAgree
  - noFalseRemovals
