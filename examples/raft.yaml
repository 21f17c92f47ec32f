# A workload for raft-store.ts. `search` adds the faults that the store tolerates.
name: raft
duration: 10s
cluster: { nodes: 3, membership: swim, replication: {} }
network: { latency: { distribution: uniform, min: 1ms, max: 10ms } }
disk: { fsync: 5ms }
workload:
  clients: 3
  from: 500ms
  ratePerClient: 5/s
  keys: 2
  mix: { read: 50%, put: 50% }
expect: [linearizable]
