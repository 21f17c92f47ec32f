# Run with --seed 4198
name: a new node refuses clients while it stores its identity on a slow disk
duration: 22s
realistic: false
cluster: { nodes: 4, preset: production, storage: { kind: lsm } }
network: { refuseConnections: true }
disk: { fsync: 188ms }
workload:
  clients: 3
  libraryClients: 1
  failover: spread
  keys: { count: 4 }
  retries: 0
  from: 1s
  thinkTime: 333ms
expect: [healthyQuorumServes]
