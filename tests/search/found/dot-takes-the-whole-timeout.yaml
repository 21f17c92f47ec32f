# Run with --seed 1
name: with vector clocks, a write times out just after it is sent, so no hint is owed
duration: 10s
realistic: false
cluster:
  nodes: 3
  preset: production
  replication: { atomic: false, clock: vector, timeout: 10ms, antiEntropy: none }
network: { latency: 1ms }
workload: { operations: [{ at: 3s, operation: put, key: k, value: v, coordinator: n1 }] }
faults:
  - { at: 2s, disk: { nodes: n1, slowSync: 6ms } }
  - { at: 2999ms, link: { loss: 100%, to: n3 } }
expect: [invariants]
