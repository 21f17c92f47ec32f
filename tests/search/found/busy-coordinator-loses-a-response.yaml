# Run with --seed 1039
name: a coordinator keeps reporting that it is busy, but its response was lost
duration: 12s
realistic: false
cluster: { nodes: 5, preset: production, ring: { tokens: 27 } }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
disk: { fsync: 27ms }
workload:
  clients: 4
  libraryClients: 2
  grpcClients: 1
  keys: { count: 1 }
  from: 1s
  thinkTime: 25600ms
faults:
  - { at: 5s, link: { loss: 30%, from: n4 } }
  - at: 6s
    burst:
      clients: [c1, c2, c3, c4]
      keys: [hot3-3]
      operations: [increment]
      count: 34
      over: 10280ms
expect: [healthyQuorumServes]
