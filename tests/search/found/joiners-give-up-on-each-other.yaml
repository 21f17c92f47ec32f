# Run with --seed 1
name: two new nodes each take the other for gone, and never dial again
duration: 120s
realistic: false
cluster: { nodes: 5, later: [n4, n5], preset: production }
faults:
  - { at: 2s, start: [n4, n5] }
  - { at: 4s, partition: { groups: [[n4], [n5]], for: 61s } }
  - { at: 5s, crash: { nodes: n5, restartAfter: 100ms } }
  - { at: 15s, partition: { groups: [[n1, n2, n3], [n4], [n5]], for: 50s } }
  - { at: 90s, addOwner: n4 }
  - { at: 92s, addOwner: n5 }
  - { at: 100s, crash: n1 }
workload: { clients: 5, from: 102s, thinkTime: 100ms, keys: 30 }
expect: [healthyQuorumServes]
