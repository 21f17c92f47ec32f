# Run with --seed 1
name: a node is still rebuilding after many restarts
duration: 16s
realistic: false
cluster:
  nodes: 3
  preset: production
  replication: { r: 3, w: 2 }
workload: { clients: 1, keys: 5, mix: { read: 100% }, retries: 0, from: 9s, thinkTime: 100ms }
faults:
  - { at: 2s, crash: { nodes: n1, restartAfter: 1ms, wipe: true } }
  - { every: 100ms, from: 3s, to: 8s, crash: { nodes: n1, restartAfter: 1ms } }
expect: [healthyQuorumServes]
