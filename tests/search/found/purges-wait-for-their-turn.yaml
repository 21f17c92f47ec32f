# Run with --seed 1
name: tombstones wait on disk while others are purged
duration: 90s
realistic: false
cluster:
  nodes: 2
  preset: production
  replication: { n: 2, antiEntropy: none, atomic: false, offerRetry: 100ms, tombstoneGrace: 200ms }
  storage: { kind: lsm }
  knobs: { purgeWindowKeys: 2 }
workload:
  {
    clients: 1,
    keys: 40,
    mix: { put: 50%, delete: 50% },
    from: 1s,
    to: 3s,
    thinkTime: 10ms,
    stamp: coordinator,
  }
expect: [{ goesQuiet: { within: 8s } }]
