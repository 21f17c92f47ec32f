# Run with --seed 59288
name: with vector clocks, the only reply to a write belongs to an earlier attempt
duration: 6s
realistic: false
cluster:
  nodes: 8
  membership:
    probeInterval: 59ms
    probeTimeout: 30ms
    awarenessMax: 6
    reliablePing: 12ms
    gossipInterval: 12ms
    gossipToTheDead: 1765ms
    pushPullInterval: 1765ms
    joinRetry: 59ms
    healInterval: 290ms
    healLimit: 5082353ms
  preset: production
  replication:
    hints: { window: 218694ms }
    antiEntropy: none
    n: 5
    r: 3
    w: 3
    timeout: 90ms
    readRepair: none
    clock: vector
  storage: { snapshotEvery: 5 }
  ring: { tokens: 94 }
network:
  latency: { distribution: exponential, floor: 1ms, mean: 2ms }
  selfMessages: local
  refuseConnections: true
disk: { latency: 1ms, fsync: 18ms }
workload:
  clients: 3
  libraryClients: 0
  grpcClients: 0
  failover: spread
  keys: { count: 2 }
  mix: { read: 10%, update: 10%, delete: 40%, put: 40% }
  retries: 0
  from: 1s
  thinkTime: 143ms
faults:
  - id: generated contention 1
    at: 2s
    burst:
      clients: [c1, c2, c3]
      keys: [hot1-11, hot2-4, hot3-6, hot4-4, hot5-10]
      operations: [put]
      count: 200
      over: 14s
  - { id: generated hold 1, at: 2478ms, link: { hold: true, to: n4, for: 8677ms } }
expect: [invariants]
