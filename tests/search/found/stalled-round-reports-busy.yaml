# Run with --seed 36496
name: a coordinator whose round has stalled keeps reporting that it is busy
duration: 12s
realistic: false
cluster:
  nodes: 6
  preset: production
  replication:
    hints: { window: 28974ms }
    n: 4
    r: 3
    w: 3
    offerRetry: 121ms
    tombstoneGrace: 173222ms
  storage: { fsync: batch, snapshotEvery: 10 }
  later: [n5, n6]
network:
  latency: { distribution: tail, min: 1ms, max: 10ms, slowShare: 2%, slow: 50ms }
  selfMessages: local
  refuseConnections: true
  maxMessageSize: 1994B
disk: { fsync: 106ms, copyOnWrite: true }
workload:
  clients: 3
  libraryClients: 1
  grpcClients: 1
  failover: spread
  keys: { count: 1 }
  mix:
    read: 40%
    put: 20%
    compareAndSet: 10%
    expire: 10%
    persist: 10%
    transaction: 10%
  retries: 0
  from: 1s
  to: 10s
  thinkTime: 18176ms
faults:
  - id: generated contention 1
    at: 2s
    burst:
      clients: [c1, c2, c3]
      keys: [hot1-2, hot2-4, hot3-5, hot4-4]
      operations: [put]
      count: 200
      over: 10s
  - id: generated clock step on most nodes 1
    at: 3271ms
    clock: { nodes: [n4, n2], step: -41611ms }
  - id: generated clock step on most nodes 1 ends
    at: 4995ms
    clock: { nodes: [n4, n2], step: 41611ms }
  - { id: generated lasting loss 1, at: 6007ms, link: { loss: 60%, to: n1 } }
expect: [healthyQuorumServes]
