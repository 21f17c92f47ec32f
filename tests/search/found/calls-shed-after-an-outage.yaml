# Run with --seed 6163
name: the client library sheds calls while it works off the backlog of an outage
duration: 12s
realistic: false
cluster:
  nodes: 7
  preset: production
  replication:
    hints: none
    antiEntropy: none
    timeout: 8s
    offerRetry: 313ms
    readRepair: none
    tombstoneGrace: 90s
  storage: { snapshotEvery: 10 }
  later: [n6, n7]
  ring: { tokens: 49 }
network: { latency: { distribution: uniform, min: 1ms, max: 6ms } }
disk: { latency: 1ms, fsync: 11ms, copyOnWrite: true }
workload:
  clients: 1
  libraryClients: 1
  grpcClients: 0
  keys: { count: 1 }
  mix: { read: 40%, put: 5%, change: 5%, transaction: 50% }
  from: 1s
  ratePerClient: 1/25 ticks
faults:
  - id: generated pause 1
    at: 2703ms
    pause: { nodes: [n1, n4, n5, n3, n2], for: 8653ms }
expect: [healthyQuorumServes]
