# Run with --seed 85638
name: after an overload, calls to a dead node take up the client's whole limit
duration: 7s
realistic: false
cluster:
  nodes: 3
  preset: production
  replication: { n: 2, tombstoneGrace: 90s }
  cpu: { perMessage: 750us }
  ring: { tokens: 8 }
workload:
  clients: 3
  libraryClients: 1
  grpcClients: 0
  keys: { count: 19 }
  mix:
    read: 80%
    delete: 3.333333333333333%
    put: 3.333333333333333%
    setIfAbsent: 3.333333333333333%
    compareAndSet: 3.333333333333333%
    increment: 3.333333333333333%
    expire: 3.333333333333333%
  from: 1s
  ratePerClient: 1/48 ticks
faults:
  - id: 'generated rolling restart 1 #1 #1'
    at: 2s
    stop: { nodes: n3, restartAfter: 204ms }
  - { at: 2s, slow: { nodes: [n1, n2, n3], by: 47, for: 465ms } }
  - { at: 2s, surge: { by: 3, for: 494ms } }
  - { at: 2s, link: { latency: 52ms, from: n2, for: 10s } }
  - { at: 2810ms, stop: { nodes: n1, restartAfter: 204ms } }
expect: [healthyQuorumServes]
