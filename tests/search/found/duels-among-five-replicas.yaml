# With --seed 11, a restart of four nodes starts duels on slow disks, in which single refusals end most rounds.
duration: 19s
realistic: false
cluster:
  nodes: 9
  preset: production
  replication: { n: 5, r: 3, w: 3 }
network: { latency: { distribution: exponential, floor: 1ms, mean: 20ms } }
disk: { fsync: 177ms }
workload:
  { clients: 3, libraryClients: 1, grpcClients: 1, retries: 2, from: 1s, to: 1s, thinkTime: 500ms }
faults:
  - at: 2s
    burst:
      { clients: [c1, c2, c3], keys: [a, b, c, d, e], operations: [put], count: 240, over: 12s }
  - at: 5s
    crash: { nodes: [n9, n3, n7, n1], restartAfter: 100ms }
expect: [healthyQuorumServes]
