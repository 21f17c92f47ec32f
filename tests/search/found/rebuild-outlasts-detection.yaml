# Run with --seed 1
name: a rebuild waits for two timeouts, which is longer than failure detection takes
duration: 16s
realistic: false
cluster:
  nodes: 3
  preset: production
  membership:
    {
      probeInterval: 50ms,
      probeTimeout: 25ms,
      awarenessMax: 1,
      joinRetry: 50ms,
      gossipInterval: 20ms,
    }
  replication: { antiEntropy: none, offerRetry: 3ms }
workload: { clients: 1, keys: { count: 2 }, mix: { put: 100% }, from: 1s, to: 2s, thinkTime: 100ms }
faults:
  - { at: 3s, crash: { nodes: n2, restartAfter: 1ms, wipe: true } }
expect: [stabilizes]
