# Run with --seed 36788
name: two coordinators with fast disks compete for a key whose quorum needs a slow one
duration: 12s
realistic: false
cluster:
  nodes: 9
  preset: production
  replication:
    hints: none
    antiEntropy: none
    n: 5
    r: 4
    w: 4
    offerRetry: 115ms
    readRepair: none
    tombstoneGrace: 90s
  storage: { kind: lsm, snapshotEvery: 25 }
  later: [n9]
network:
  latency: { distribution: uniform, min: 1ms, max: 10ms }
  selfMessages: local
  refuseConnections: true
  maxMessageSize: 3289B
disk: { fsync: 2ms, copyOnWrite: true }
workload:
  clients: 4
  libraryClients: 1
  grpcClients: 1
  failover: spread
  keys: { count: 100 }
  mix: { read: 70%, put: 10%, lock: 10%, transaction: 10% }
  timeout: 10s
  retries: 2
  from: 1s
  to: 10s
  ratePerClient: 3/s
faults:
  - { at: 3s, start: n9 }
  - id: generated gray slow disk 1
    at: 3127ms
    disk: { nodes: [n6, n5], slowSync: 434ms }
expect: [healthyQuorumServes]
