# Run with --seed 1
name: a replay of hints pauses while storage removes the delivered ones
duration: 30s
realistic: false
cluster:
  nodes: 3
  preset: production
  storage: { kind: lsm }
  replication: { antiEntropy: none }
  knobs: { hintsPerBatch: 1, storagePendingRemovals: 1 }
disk: { fsync: 2ms }
workload: { clients: 1, from: 2s, to: 4s, thinkTime: 20ms, keys: 100, mix: { put: 100% } }
faults: [{ at: 2s, crash: { nodes: n2, restartAfter: 3s } }]
expect: [{ goesQuiet: { within: 15s } }]
