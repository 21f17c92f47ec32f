# Replay with --seed 65. n1 can store nothing, but each new key made it ask n2 to keep waiting.
duration: 31s
realistic: false
cluster: { nodes: 6, preset: production, later: [n6] }
workload:
  clients: 2
  keys: { count: 24 }
  from: 1s
  operations: [{ at: 25s, operation: read, key: k5, coordinator: n2 }]
  thinkTime: 200ms
faults: [{ at: 6s, start: n6 }, { at: 7s, disk: { nodes: [n5, n1], slowSync: 5000s } }]
expect: [healthyQuorumServes]
