# Run with --seed 738
name: a write reports the dots of another attempt, which no quorum has
duration: 4s
realistic: false
cluster:
  nodes: 8
  preset: production
  replication:
    hints: { window: 3750ms }
    antiEntropy: { every: 284ms }
    n: 5
    r: 3
    w: 3
    timeout: 56ms
    offerRetry: 2s
    clock: vector
  storage: { kind: lsm }
  knobs:
    repairSmallRetryBytes: 8
    tableFreedBytes: 64
    tableRecoveryBatchBytes: 1
    walCommitBytes: 1
    watchIdleKeys: 16
  later: [n8]
  ring: { tokens: 8 }
network: { selfMessages: local, refuseConnections: true }
disk: { latency: 1ms, fsync: 12ms, copyOnWrite: true }
workload:
  clients: 2
  libraryClients: 2
  grpcClients: 0
  failover: spread
  keys: { count: 2 }
  mix: { read: 10%, update: 10%, delete: 40%, put: 40% }
  from: 1s
  thinkTime: 50ms
expect: [quorumsMeet]
