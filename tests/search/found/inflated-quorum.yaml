# Run with --seed 26037
name: an inflated quorum needs the pending replica while another one is down
duration: 11s
realistic: false
cluster:
  nodes: 9
  preset: production
  replication:
    hints: none
    antiEntropy: none
    offerRetry: 335ms
    readRepair: none
    tombstoneGrace: 90s
  storage: { kind: lsm }
  later: [n8, n9]
  zones: { a: [n1, n2, n3, n4, n8], b: [n5, n6, n7, n9] }
  ring: { tokens: 68, pending: inflate }
network:
  latency: { distribution: tail, min: 1ms, max: 3ms, slowShare: 2%, slow: 15ms }
  zoneLatency: 15ms
  selfMessages: local
  refuseConnections: true
disk: { fsync: 3ms, copyOnWrite: true }
workload:
  clients: 1
  libraryClients: 0
  grpcClients: 1
  failover: spread
  keys: { count: 1 }
  mix: { read: 50%, delete: 10%, put: 10%, expire: 10%, persist: 10%, lock: 10% }
  retries: 0
  from: 1s
  to: 6s
  thinkTime: 12800ms
faults:
  - id: generated rebuild with a stale source 1 sources
    at: 2250ms
    link:
      loss: 100%
      from: n7
      to: [n3, n1, n2, n4, n5, n6]
      messages: [replicaReply, streamKeys]
      for: 3750ms
  - { id: generated permanent leave 1, at: 4959ms, leave: n3 }
  - { id: generated permanent leave 1 remove, at: 5200ms, removeOwner: { node: n3, by: n1 } }
  - id: generated rebuild with a stale source 1 reads
    at: 5750ms
    burst: { clients: [c1], keys: [stale15], operations: [read] }
expect: [healthyQuorumServes]
