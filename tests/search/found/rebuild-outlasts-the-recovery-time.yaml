# Run with --seed 1
name: with W = N, writes need a replica whose rebuild begins only after the recovery time
duration: 24s
realistic: false
cluster:
  nodes: 3
  preset: production
  ring: { tokens: 1 }
  replication: { w: 3 }
  knobs: { streamingKeysPerPage: 1 }
network: { latency: 100ms }
workload:
  clients: 1
  from: 11s
  to: 16s
  ratePerClient: 10/s
  keys: { count: 200, preload: true }
  mix: { increment: 100% }
faults: [{ at: 2s, crash: { nodes: n2, wipe: true, restartAfter: 1ms } }]
expect: [healthyQuorumServes]
